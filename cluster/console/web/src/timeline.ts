import type { Span } from "./contracts";

/** A span, or several that are shown as one. Times are in microseconds from the start of the timeline. */
export interface Activity {
  kind: string;
  name: string;
  device: string;
  start: number;
  took: number;
  shards: number[];
  reason: string;
  outcome: string;
}

export function activitiesOf(spans: Span[]): Activity[] {
  const first = spans.reduce((least, s) => Math.min(least, +s.startUs), Infinity);
  return spans.map(({ kind, name, device, shards, reason, outcome, startUs, durationUs }) => ({
    kind, name: name || kind, device, shards, reason, outcome, start: +startUs - first, took: +durationUs,
  }));
}

/** Lists shards in order, and three or more consecutive shards as a range. */
export function shardRanges(shards: number[]): string {
  const has = new Set(shards), sorted = [...has].sort((a, b) => a - b);
  const inner = (n: number) => has.has(n - 1) && has.has(n + 1);
  const text = sorted.filter((n) => !inner(n)).map((n) => (inner(n + 1) ? `${n}–` : `${n} `)).join("");
  return `${sorted.length > 1 ? "shards" : "shard"} ${text.trim()}`;
}

const inGroup = (lease?: Activity) => lease?.name === "conduct" || lease?.name === "help";
export const isPause = (a: Activity) => a.kind === "step" && (a.name === "coordinate" || a.name === "unreported");

/**
 * Returns the leases with the shards of their devices, the shards that moved, and each step of a proving group once,
 * with the time of its slowest device.
 */
export function summarise(all: Activity[]): Activity[] {
  const rows: Activity[] = [], leases = new Map<string, Activity>(), steps = new Map<string, { row: Activity; spent: Map<string, number>; slowest: string }>();
  for (const a of all) {
    if (a.kind === "lease") {
      if (a.name === "conduct") steps.clear();
      rows.push(leases.set(a.device, { ...a, shards: [] }).get(a.device)!);
    }
    if (!a.shards.length) continue;
    const lease = leases.get(a.device), name = a.name.replace("commit-fold", "fold");
    if (inGroup(lease) && name !== "compare") lease!.shards.push(...a.shards); // A comparison repeats the shards of other devices.
    if (!steps.has(name)) rows.push(steps.set(name, { row: { ...a, name, took: 0, shards: [] }, spent: new Map(), slowest: "" }).get(name)!.row);
    const step = steps.get(name)!, { row, spent } = step, took = (spent.get(a.device) ?? 0) + a.took;
    spent.set(a.device, took);
    row.shards.push(...a.shards);
    if (took >= row.took) [row.took, step.slowest] = [took, a.device];
    [row.device, row.reason] = spent.size > 1 ? [`${spent.size} devices`, `slowest: ${step.slowest}`] : [a.device, ""];
    if (a.reason) rows.push(a);
  }
  return rows;
}

/** Joins the neighbouring steps of one device that are alike or too short to see. Shards that moved stay apart. */
export function merge(lane: Activity[], whole: number): Activity[] {
  const bars: Activity[] = [], short = whole / 100;
  let last: Activity | undefined;
  for (const a of lane) {
    if (!a.shards.length || a.reason) {
      bars.push(a);
      last = undefined;
    } else if (last && a.start - last.start - last.took < short / 2 && (a.name === last.name || (a.took < short && (last.took < short || last.name.includes(" + "))))) {
      if (!last.name.split(" + ").includes(a.name)) last.name += ` + ${a.name}`;
      last.took = Math.max(last.took, a.start + a.took - last.start);
      last.shards = [...new Set([...last.shards, ...a.shards])];
    } else {
      bars.push((last = { ...a }));
    }
  }
  return bars;
}
