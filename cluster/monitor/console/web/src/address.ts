import { createContext } from "preact";
import { useContext, useEffect, useMemo, useState } from "preact/hooks";

/** New values of the address's parameters. An undefined value removes its parameter. */
export type Changes = Record<string, string | string[] | undefined>;

/** The part of the address after "#", as in "jobs?state=failed" or "job/29e7d551ee2f". */
export interface Address {
  path: string;
  id: string;
  query: URLSearchParams;
  /** Changes the parameters without a new entry in the history. It is the same function while the path and the ID stay. */
  change: (changes: Changes) => void;
  /** Replaces the ID in the same way. */
  replaceId: (id: string) => void;
}

export const CurrentAddress = createContext<Address>(undefined!);

function split(hash: string): [place: string, query: URLSearchParams] {
  const [place = "", query] = hash.slice(1).split(/\?(.*)/);
  return [place, new URLSearchParams(query)];
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // A person has typed a percent sign.
  }
}

/** Follows the browser's address. */
export function useAddress(): Address {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    addEventListener("hashchange", () => {
      setHash(location.hash);
      document.querySelector("h1")?.focus({ preventScroll: true });
    });
  }, []);
  const [place, query] = split(hash), [path = "", id = ""] = place.split(/\/(.*)/);
  const writers = useMemo(() => {
    const write = (newPlace: string, changes: Changes): void => {
      const [shownPlace, next] = split(location.hash);
      if (shownPlace !== place) return; // The user has left the view.
      for (const [name, value] of Object.entries(changes)) {
        next.delete(name);
        for (const one of [value ?? []].flat()) next.append(name, one);
      }
      const text = `#${newPlace}${next.size ? `?${next}` : ""}`;
      setHash(text);
      history.replaceState(history.state, "", text);
    };
    return { change: (changes: Changes) => write(place, changes), replaceId: (whole: string) => write(`${path}/${whole}`, {}) };
  }, [place]);
  return useMemo(() => ({ path, id: decode(id), query, ...writers }), [hash]);
}

export type State<T> = [value: T, set: (value: T) => void];

interface TextOptions {
  /** The value that the address leaves out. */
  initial?: string;
  /** Any other value in the address counts as the initial value. */
  among?: string[];
  /** The parameters that a change removes, such as the page of a list. Spaces separate them. */
  resets?: string;
}

/** Like useState, but the value is a parameter of the address, so it survives Back and a reload, and can be shared. */
export function useText(name: string, { initial = "", among, resets }: TextOptions = {}): State<string> {
  const { query, change } = useContext(CurrentAddress), text = query.get(name) ?? initial;
  const set = useMemo(() => (value: string) => {
    const removed = Object.fromEntries(resets?.split(" ").map((other) => [other, undefined]) ?? []);
    change({ ...removed, [name]: value === initial ? undefined : value });
  }, [change, name, initial, resets]);
  return [!among || among.includes(text) ? text : initial, set];
}

export function useFlag(name: string): State<boolean> {
  const [text, set] = useText(name);
  return [text === "yes", (on) => set(on ? "yes" : "")];
}

/** A whole number that is not negative, such as the first row of a page. */
export function useIndex(name: string, initial = 0): State<number> {
  const [text, set] = useText(name, { initial: String(initial) });
  return [/^\d{1,9}$/.test(text) ? +text : initial, (index) => set(String(index))];
}

/** The tokens of the pages of a list that were opened after the first page. */
export function usePageTokens(): State<string[]> {
  const { query, change } = useContext(CurrentAddress);
  return [query.getAll("page"), (page) => change({ page })];
}
