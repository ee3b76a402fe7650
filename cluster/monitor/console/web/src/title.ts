import { createContext } from "preact";
import { useContext, useEffect } from "preact/hooks";

/** Receives the name of the item that a detail view shows. */
export const ItemName = createContext<(name: string) => void>(() => {});

/** Puts a name into the heading and the browser's tab, in place of the name that the address gives. An empty name changes nothing. */
export function useItemName(name?: string): void {
  const setName = useContext(ItemName);
  useEffect(() => {
    if (name) setName(name);
  }, [name, setName]);
}
