import { type ComponentChildren as Children, isValidElement, type VNode } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { useText } from "./address";
import { visible } from "./format";
import { Field } from "./parts";

/** Whether two cells are the same text, or the same element with the same properties. */
function same(a: Children, b: Children): boolean {
  if (a === b) return true;
  if (!isValidElement(a) || !isValidElement(b) || a.type !== b.type || a.key !== b.key) return false;
  const before = a.props as Record<string, unknown>, now = b.props as Record<string, unknown>;
  for (const name in before) if (before[name] !== now[name]) return false;
  for (const name in now) if (!(name in before)) return false;
  return true;
}

type Text = string | number | undefined;

/** A row that may have links or buttons. The key names its item, so that the row and the focus in it stay with that item. */
interface KeyedRow {
  key: string | number;
  cells: Children[];
}

/** Only a row of text may go without a key. */
type Row = KeyedRow | Text[];

export const keyed = (key: KeyedRow["key"], cells: Children[]): KeyedRow => ({ key, cells });

interface DrawnRow {
  row: Children[];
  cells: VNode[];
  element: VNode;
}

/** Most updates change few cells. An unchanged cell or row keeps its element, so that Preact skips it. */
function drawRow({ key, cells: row }: KeyedRow, heads: string[], before?: DrawnRow): DrawnRow {
  const cells = row.map((cell, i) =>
    before && i < before.row.length && same(before.row[i], cell) ? before.cells[i]! : <td data-head={heads[i]}>{typeof cell === "string" ? visible(cell) : cell}</td>);
  return before?.cells.length === cells.length && cells.every((cell, i) => cell === before.cells[i]) ? before : { row, cells, element: <tr key={key}>{cells}</tr> };
}

/** The order of a table. */
export interface Order {
  column: string;
  descending: boolean;
}

export interface Sorting {
  order: Order;
  /** The columns that can be sorted. The value is true if the first click sorts downwards. */
  columns: Record<string, boolean>;
  /** It must be the same function in every update. */
  set: (order: Order) => void;
}

const orderText = ({ column, descending }: Order): string => `${descending ? "-" : ""}${column.toLowerCase().replaceAll(" ", "-")}`;

/** Keeps the order of a table in a parameter of the address, as in "sort=-duration". A change removes the parameter of the page. */
export function useSorting(name: string, columns: Sorting["columns"], initial: Order, resets: string): Sorting {
  const [text, set] = useText(name, { initial: orderText(initial), resets });
  return useMemo(() => {
    const orders = Object.keys(columns).flatMap((column) => [{ column, descending: false }, { column, descending: true }]);
    return { order: orders.find((order) => orderText(order) === text) ?? initial, columns, set: (order) => set(orderText(order)) };
  }, [text, set]);
}

function Head({ name, sorting }: { name: string; sorting?: Sorting }): VNode {
  if (!sorting || !(name in sorting.columns)) return <th scope="col">{name}</th>;
  const { order, columns, set } = sorting, chosen = order.column === name;
  return (
    <th scope="col" aria-sort={!chosen ? "none" : order.descending ? "descending" : "ascending"}>
      <button onClick={() => set({ column: name, descending: chosen ? !order.descending : columns[name]! })}>{name}</button>
    </th>
  );
}

/** Replaces the heads of a sortable table on a phone, which does not show them. */
export function SortField({ order, columns, set }: Sorting): VNode {
  const options = Object.keys(columns).flatMap((name) => [`${name} ↑`, `${name} ↓`]);
  return (
    <div class="narrow">
      <Field label="Sort by" options={options} value={`${order.column} ${order.descending ? "↓" : "↑"}`}
        set={(text) => set({ column: text.slice(0, -2), descending: text.endsWith("↓") })} />
    </div>
  );
}

interface TableProps {
  heads: string[];
  rows?: Row[];
  none: string;
  layout?: "jobs" | "workers" | "audit" | "grid" | "tiled" | "steps" | "failures";
  sorting?: Sorting;
}

/** On a phone, a table of more than four columns stacks the cells of each row, unless it has a layout of its own. */
export function Table({ heads, rows, none, layout, sorting }: TableProps) {
  const kept = useRef<{ names: string; head: VNode; rows: Map<KeyedRow["key"], DrawnRow> }>(undefined);
  const names = [...heads, sorting?.order.column, sorting?.order.descending].join("\n");
  if (!rows?.length) {
    kept.current = undefined;
    return <p class="quiet">{rows ? visible(none) : "Unknown until the cluster responds."}</p>;
  }
  const before = kept.current?.names === names ? kept.current : undefined;
  const head = before?.head ?? <thead><tr>{heads.map((name) => <Head name={name} sorting={sorting} />)}</tr></thead>;
  const all = rows.map((row, i) => (Array.isArray(row) ? keyed(i, row) : row));
  const drawn = all.map((row) => drawRow(row, heads, before?.rows.get(row.key)));
  kept.current = { names, head, rows: new Map(all.map((row, i) => [row.key, drawn[i]!])) };
  return <table class={layout ?? (heads.length > 4 ? "stacked" : "")}>{head}<tbody>{drawn.map((row) => row.element)}</tbody></table>;
}
