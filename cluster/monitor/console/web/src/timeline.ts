import type { Participant, Span } from "./contracts";
import { percent, unknown } from "./format";
import { kindOf, wordFor } from "./steps";

/** A span, or several that are shown as one. Times are in microseconds from the start of the timeline. */
export interface Activity {
  kind: string;
  name: string;
  device: string;
  start: number;
  took: number;
  /** The shards of a step, or those that a lease has computed. */
  shards: number[];
  /** It is a step of a split. Some such steps work on no shard. */
  request: boolean;
  /** The bytes that the coordinator has sent to the device and received from it. */
  bytes: number;
  reason: string;
  outcome: string;
  unfinished: boolean;
  plannedShards: number;
  joined: boolean;
  /** The server derives the remaining fields of a lease, as for 'jobs show'. */
  stolenShards: number[];
  unneeded: boolean;
}

export function activitiesOf(spans: Span[]): Activity[] {
  const first = spans.reduce((least, s) => Math.min(least, +s.startUs), Infinity);
  return spans.map((s) => {
    const { kind, device, reason, outcome, unfinished, plannedShards, joined, stolenShards, unneeded } = s;
    const request = s.shards.length > 0;
    return {
      kind, device, request, reason, outcome, unfinished, plannedShards, joined, stolenShards, unneeded,
      name: request ? wordFor(s.name) : s.name || kind, // Steps that share a word are joined.
      shards: kind === "lease" ? s.computedShards : s.notShards ? [] : s.shards,
      start: +s.startUs - first, took: +s.durationUs, bytes: +s.sentBytes + +s.receivedBytes,
    };
  });
}

/** Lists shards in order, and consecutive shards as a range, as in "shards 0-14, 16, 18-19". The commands have the same rule. */
export function shardRanges(shards: number[]): string {
  const has = new Set(shards), sorted = [...has].sort((a, b) => a - b);
  const firsts = sorted.filter((n) => !has.has(n - 1)), lasts = sorted.filter((n) => !has.has(n + 1));
  const ranges = firsts.map((first, i) => (first === lasts[i] ? first : `${first}-${lasts[i]}`));
  return `${sorted.length > 1 ? "shards" : "shard"} ${ranges.join(", ")}`;
}

export const shardCount = (n: number): string => `${n} ${n === 1 ? "shard" : "shards"}`;

const inGroup = (lease?: Activity) => lease?.name === "conduct" || lease?.name === "help";
export const isGap = (a: Activity) => a.kind === "step" && (a.name === "coordinate" || a.name === "unreported");

/** Makes an activity also cover a later activity. */
function extend(run: Activity, a: Activity): void {
  run.took = Math.max(run.took, a.start + a.took - run.start);
  run.shards = [...new Set([...run.shards, ...a.shards])];
  run.bytes += a.bytes;
  run.unfinished = a.unfinished;
}

function shareOf({ share, plannedShards }: Participant): string {
  if (typeof share === "number") return percent(share);
  return plannedShards ? `${shardCount(plannedShards)} planned` : unknown;
}

/** Returns the text of each device's share of a split. The server computes the shares, as for 'jobs show'. */
export const sharesOf = (participants: Participant[]): Map<string, string> => new Map(participants.map((p) => [p.device, shareOf(p)]));

/**
 * Returns the leases with the bytes of their devices, the shards that moved to each device in each step, and each step of a
 * proving group once, with the time of its slowest device. A running lease also has the stage that is under way.
 */
export function summarise(all: Activity[]): Activity[] {
  const rows: Activity[] = [], leases = new Map<string, Activity>(), steps = new Map<string, { row: Activity; spent: Map<string, number>; slowest: string; moved: Activity[] }>();
  const starts = new Map<string, number>();
  for (const a of all) {
    if (a.kind === "lease") {
      if (a.name === "conduct") steps.clear();
      rows.push(leases.set(a.device, { ...a }).get(a.device)!);
    }
    const underWay = a.unfinished && leases.get(a.device)?.outcome === "";
    if (a.kind === "pause" || (a.kind === "step" && !a.request && (underWay || a.name === "warm-up"))) rows.push(a);
    if (!a.request) continue;
    const lease = leases.get(a.device), { name } = a;
    if (inGroup(lease) && name !== "compare") lease!.bytes += a.bytes; // A comparison is no part of the proof.
    if (!steps.has(name)) rows.push(steps.set(name, { row: { ...a, took: 0, shards: [], bytes: 0 }, spent: new Map(), slowest: "", moved: [] }).get(name)!.row);
    const step = steps.get(name)!, { row, spent } = step;
    // A request whose shards have moved for different reasons has several spans with the same time.
    const repeats = starts.get(a.device) === a.start, took = (spent.get(a.device) ?? 0) + (repeats ? 0 : a.took);
    starts.set(a.device, a.start);
    spent.set(a.device, took);
    row.shards.push(...a.shards);
    row.bytes += a.bytes;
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

/** Requests that move fewer bytes are not drawn. The fleet has the same limit. */
const smallBytes = 64 << 10;
export const hasTransfer = (a: Activity): boolean => a.bytes >= smallBytes;

/** Returns the transfers of one device. Requests that begin closer together than the distance are added up. */
export function transfersOf(lane: Activity[], distance: number): { start: number; bytes: number }[] {
  const transfers: { start: number; bytes: number }[] = [];
  for (const { start, bytes } of lane.filter(hasTransfer)) {
    const last = transfers.at(-1);
    if (last && start - last.start < distance) last.bytes += bytes;
    else transfers.push({ start, bytes });
  }
  return transfers;
}

/** An activity in a lane. */
interface Bar extends Activity {
  /** The time that the bar's steps of each kind have taken. */
  kinds: Map<string, number>;
}

/** A bar has the colour of the kind that has taken most of its time. */
export const kindOfBar = (bar: Bar): string => [...bar.kinds].reduce((most, next) => (next[1] > most[1] ? next : most))[0];

/**
 * Joins the neighbouring steps of one device that are alike or too short to see. Steps of different kinds share a bar only
 * while that bar is a few pixels wide. Shards that moved are joined only with each other.
 */
export function merge(lane: Activity[], whole: number): Bar[] {
  const bars: Bar[] = [], short = whole / 100;
  const continues = (run: Bar, a: Activity): boolean => {
    const follows = a.reason === run.reason && !a.unfinished && a.start - run.start - run.took < short / 2;
    if (run.kinds.size > 1 || !run.kinds.has(kindOf(a.name))) return follows && a.start + a.took - run.start < short / 2;
    return follows && (a.name === run.name || (a.took < short && (run.took < short || run.name.includes(" + "))));
  };
  let last: Bar | undefined;
  for (const a of lane) {
    if (last && isGap(a) && a.took < short / 2) continue;
    const kind = kindOf(a.name);
    if (last && a.request && continues(last, a)) {
      if (!last.name.split(" + ").includes(a.name)) last.name += ` + ${a.name}`;
      last.kinds.set(kind, (last.kinds.get(kind) ?? 0) + a.took);
      extend(last, a);
    } else {
      bars.push({ ...a, kinds: new Map([[kind, a.took]]) });
      last = a.request ? bars.at(-1) : undefined;
    }
  }
  return bars;
}
