import type { Span } from "./contracts";
import { percent, unknown } from "./format";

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
  unfinished: boolean;
  plannedShards: number;
  joined: boolean;
}

export function activitiesOf(spans: Span[]): Activity[] {
  const first = spans.reduce((least, s) => Math.min(least, +s.startUs), Infinity);
  return spans.map(({ kind, name, device, shards, reason, outcome, unfinished, plannedShards, joined, startUs, durationUs }) => ({
    kind, name: name || kind, device, shards, reason, outcome, unfinished, plannedShards, joined, start: +startUs - first, took: +durationUs,
  }));
}

/** Lists shards in order, and three or more consecutive shards as a range. */
export function shardRanges(shards: number[]): string {
  const has = new Set(shards), sorted = [...has].sort((a, b) => a - b);
  const inner = (n: number) => has.has(n - 1) && has.has(n + 1);
  const text = sorted.filter((n) => !inner(n)).map((n) => (inner(n + 1) ? `${n}–` : `${n} `)).join("");
  return `${sorted.length > 1 ? "shards" : "shard"} ${text.trim()}`;
}

export const shardCount = (n: number): string => `${n} ${n === 1 ? "shard" : "shards"}`;

const inGroup = (lease?: Activity) => lease?.name === "conduct" || lease?.name === "help";
export const isPause = (a: Activity) => a.kind === "step" && (a.name === "coordinate" || a.name === "unreported");

/** Makes an activity also cover a later activity. */
function extend(run: Activity, a: Activity): void {
  run.took = Math.max(run.took, a.start + a.took - run.start);
  run.shards = [...new Set([...run.shards, ...a.shards])];
  run.unfinished = a.unfinished;
}

/**
 * Returns each device's share of the attempt that made the proof, or else of the latest attempt, as 'jobs show' does. A share
 * counts the finished steps of single shards. Until there is one, it is the number of shards that the scheduler has planned.
 */
export function sharesOf(all: Activity[]): Map<string, string> {
  const attempts = all.filter((a) => a.kind === "lease" && a.name !== "help");
  const attempt = attempts.findLast((a) => a.outcome.startsWith("proved")) ?? attempts.at(-1);
  if (!attempt || !inGroup(attempt)) return new Map();
  const during = all.filter((a) => (a.start >= attempt.start || a.start + a.took > attempt.start) && a.start <= attempt.start + attempt.took);
  const steps = during.filter((a) => a.kind === "step" && !a.unfinished && a.name !== "compare"); // A comparison repeats the shards of other devices.
  const count = (list: Activity[]): number => list.reduce((sum, a) => sum + a.shards.length, 0), total = count(steps);
  const shareOf = ({ device, plannedShards }: Activity): string =>
    total ? percent(count(steps.filter((a) => a.device === device)) / total) : plannedShards ? `${shardCount(plannedShards)} planned` : unknown;
  return new Map([attempt, ...during.filter((a) => a.kind === "lease" && a.name === "help")].map((lease) => [lease.device, shareOf(lease)]));
}

/**
 * Returns the leases with the shards of their devices, the shards that moved to each device in each step, and each step of a
 * proving group once, with the time of its slowest device. A running lease also has the stage that is under way.
 */
export function summarise(all: Activity[]): Activity[] {
  const rows: Activity[] = [], leases = new Map<string, Activity>(), steps = new Map<string, { row: Activity; spent: Map<string, number>; slowest: string; moved: Activity[] }>();
  for (const a of all) {
    if (a.kind === "lease") {
      if (a.name === "conduct") steps.clear();
      rows.push(leases.set(a.device, { ...a, shards: [] }).get(a.device)!);
    }
    if (a.kind === "step" && !a.shards.length && leases.get(a.device)?.outcome === "" && a.unfinished) rows.push(a);
    if (!a.shards.length) continue;
    const lease = leases.get(a.device), name = a.name.replace("commit-fold", "fold");
    if (inGroup(lease) && name !== "compare") lease!.shards.push(...a.shards); // A comparison repeats the shards of other devices.
    if (!steps.has(name)) rows.push(steps.set(name, { row: { ...a, name, took: 0, shards: [] }, spent: new Map(), slowest: "", moved: [] }).get(name)!.row);
    const step = steps.get(name)!, { row, spent } = step, took = (spent.get(a.device) ?? 0) + a.took;
    spent.set(a.device, took);
    row.shards.push(...a.shards);
    row.unfinished ||= a.unfinished;
    if (took >= row.took) [row.took, step.slowest] = [took, a.device];
    [row.device, row.reason] = spent.size > 1 ? [`${spent.size} devices`, `slowest: ${step.slowest}`] : [a.device, ""];
    if (!a.reason) continue;
    const run = step.moved.find((m) => m.device === a.device && m.reason === a.reason);
    if (run) {
      extend(run, a);
    } else {
      const first = { ...a };
      step.moved.push(first);
      rows.push(first);
    }
  }
  return rows;
}

/** Joins the neighbouring steps of one device that are alike or too short to see. Shards that moved are joined only with each other. */
export function merge(lane: Activity[], whole: number): Activity[] {
  const bars: Activity[] = [], short = whole / 100;
  const continues = (run: Activity, a: Activity) =>
    a.reason === run.reason && !a.unfinished && a.start - run.start - run.took < short / 2 && (a.name === run.name || (a.took < short && (run.took < short || run.name.includes(" + "))));
  let last: Activity | undefined;
  for (const a of lane) {
    if (last && isPause(a) && a.took < short / 2) continue;
    if (!a.shards.length) {
      bars.push(a);
      last = undefined;
    } else if (last && continues(last, a)) {
      if (!last.name.split(" + ").includes(a.name)) last.name += ` + ${a.name}`;
      extend(last, a);
    } else {
      bars.push((last = { ...a }));
    }
  }
  return bars;
}
