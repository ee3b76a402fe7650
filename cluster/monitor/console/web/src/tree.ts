import type { Aggregation, TreeEntry } from "./contracts";
import { stateName, unfinished } from "./format";

/** An input or a node of an aggregation, together with its position in the tree. */
export interface Branch {
  entry: TreeEntry;
  /** The index of the entry in the API's list. An input's number is its place plus 1. */
  place: number;
  parent?: Branch;
  children: Branch[];
  /** The places of the first and the last input below the entry. */
  first: number;
  last: number;
  /** The row in the overview: 0 for an input, 1 for a lift or an adopt, and more for joins and seals. */
  level: number;
  state: string;
  /** The number of entries in the subtree, and how many of them have been proved. */
  size: number;
  proved: number;
}

/** An entry has no state if its job has not been submitted, or if the cluster no longer keeps the job. */
function describe({ entry, parent }: Branch, of: Aggregation): string {
  if (entry.state !== "JOB_STATE_UNSPECIFIED") return stateName(entry.state);
  if (entry.kind === "input" || of.state === "JOB_STATE_RELEASED" || (parent && isProved(parent))) return "expired";
  if (unfinished(of.state)) return "waiting";
  return parent && entry.job ? "expired" : "unstarted";
}

const isProved = (b: Branch) => b.state === "released" || b.state === "expired";

/** Returns one branch for each entry. Children come before their parents, so the last branch is the root. */
export function layOut(entries: TreeEntry[], of: Aggregation): Branch[] {
  const all: Branch[] = [];
  for (let place = 0; place < entries.length; place++) {
    const entry = entries[place]!;
    const b: Branch = { entry, place, parent: undefined, children: [], first: place, last: place, level: 0, state: "", size: 1, proved: 0 };
    for (let i = 0; i < entry.children.length; i++) {
      const child = (b.children[i] = all[entry.children[i]!]!);
      if (!i) b.first = child.first;
      b.last = child.last;
      child.parent = b;
      b.level = Math.max(b.level, child.level + 1, entry.kind === "join" ? 2 : 1);
      b.size += child.size;
    }
    all.push(b);
  }
  for (let i = all.length - 1; i >= 0; i--) all[i]!.state = describe(all[i]!, of);
  for (const b of all) {
    b.proved += +isProved(b);
    if (b.parent) b.parent.proved += b.proved;
  }
  return all;
}

export const inputsBelow = (b: Branch) => b.last - b.first + 1;
export const range = (b: Branch) => (b.first === b.last ? `input ${b.first + 1}` : `inputs ${b.first + 1} to ${b.last + 1}`);
export const nameOf = (b: Branch) => (b.entry.kind === "input" ? range(b) : `${b.entry.kind} of ${range(b)}`);

/** The diagram draws this many levels of joins at once, which is a whole tree of 16 inputs. */
export const drawnJoins = 4;
export const drawnInputs = 2 ** drawnJoins;

/** Returns the largest subtree around a branch that the diagram can draw completely, or else the branch itself. */
export function surrounding(b: Branch): Branch {
  return b.parent && inputsBelow(b.parent) <= drawnInputs ? surrounding(b.parent) : b;
}
