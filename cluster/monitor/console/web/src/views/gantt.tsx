import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { useFlag, useText } from "../address";
import type { Timeline } from "../contracts";
import { exact, size, visible } from "../format";
import { Field } from "../parts";
import { kindOf, Legend, wordFor } from "../steps";
import { Table } from "../table";
import { activitiesOf, type Activity, hasTransfer, isGap, kindOfBar, merge, shardCount, shardRanges, sharesOf, summarise, transfersOf } from "../timeline";
import { type Range, rangeOf, ticksOf, useSelection, useZoom, type Zoom, ZoomButtons } from "../zoom";

/** With more devices than this, the lanes are narrow, and the steps are listed for one device at a time. */
const roomyDevices = 4;
const leastMs = 5;
const wholeJob: Zoom = { length: Infinity };

const what = (a: Activity): string => wordFor(a.name) + (a.shards.length ? `, ${shardRanges(a.shards)}` : "");
function why(a: Activity): string {
  const outcome = a.unneeded ? a.outcome.replace(/^revoked:/, "no longer needed:") : a.outcome;
  const end = a.unfinished ? "unfinished" : outcome.replace(/^given back unstarted$/, "handed over before it began");
  return [a.reason, end].filter(Boolean).join(" → ");
}

const isSteal = (a: Activity): boolean => a.reason.startsWith("stolen");

/** The styles of bars that the legend explains. */
const styles: Record<string, string> = {
  bytes: "transfer", unfinished: "unfinished", stolen: "stolen from a busier device", moved: "taken over from a late or lost device",
  paused: "paused for an urgent job", relieved: "no longer needed", lost: "ended without a result",
};

/** A pattern or a symbol marks each steal, other shards that moved to another device, and each lease without a result. */
function look(a: Activity, dense: boolean): [style: string, label: string] {
  if (a.kind === "pause") return ["paused", "paused"];
  if (a.unneeded) return ["relieved", dense ? "" : "no longer needed"];
  if (a.kind === "lease" && !/^(proved|helped|not reported|$)/.test(a.outcome)) return ["lost", `✕ ${a.outcome}`];
  if (isSteal(a) && a.kind === "lease") return ["stolen", dense ? "✓ stolen" : "✓ stole the job"];
  if (isSteal(a) && a.shards.length) return ["stolen", dense ? "✓ stolen" : `✓ stole ${shardRanges(a.shards)}`];
  if (a.kind === "step" && a.reason) return ["moved", dense ? a.reason : `${a.reason}: ${what(a)}`];
  if (dense && a.kind === "lease" || a.name === "coordinate") return ["", ""];
  return ["", dense ? wordFor(a.name) : what(a)];
}

/** Says what each device has stolen. Until a joiner has ended a step, only the number of its planned shards is known. */
function stealsOf(all: Activity[]): string[] {
  const stolen = new Map<string, number[]>();
  const thieves = all.filter((a) => a.kind === "lease" && (isSteal(a) || a.stolenShards.length));
  for (const a of thieves) stolen.set(a.device, [...(stolen.get(a.device) ?? []), ...a.stolenShards]);
  const joiners = all.filter((a) => a.joined && !a.outcome && a.plannedShards && !stolen.has(a.device));
  return [
    ...[...stolen].map(([device, shards]) => `${device} stole ${shards.length ? shardRanges(shards) : "the job"}`),
    ...joiners.map((a) => `${a.device} has joined to steal ${shardCount(a.plannedShards)}`),
  ];
}

/** A browser would break a line after the hyphen of a range. */
const keepRangesWhole = (text: string): (string | VNode)[] => text.split(/(\d+-\d+)/).map((part, i) => (i % 2 ? <span class="whole">{part}</span> : part));

function Caption({ all, dense, shares }: { all: Activity[]; dense: boolean; shares: Map<string, string> }): VNode {
  const steals = stealsOf(all);
  const shown = new Set(all.flatMap((a) => [look(a, dense)[0], a.kind === "step" ? kindOf(a.name) : "", a.unfinished ? "unfinished" : ""]));
  if (all.some(hasTransfer)) shown.add("bytes");
  return (
    <>
      <Legend shown={shown} styles={styles} />
      {steals.length > 0 && <p><b class="success">✓ Work stealing:</b> {keepRangesWhole(visible(steals.join("; ")))}.</p>}
      {/* The lanes show the same figures, but are hidden from screen readers. */}
      {shares.size > 0 && <p class="unseen">Shares of the work: {visible([...shares].map((share) => share.join(" ")).join("; "))}.</p>}
    </>
  );
}

interface LanesProps {
  all: Activity[];
  devices: string[];
  dense: boolean;
  shares: Map<string, string>;
  range: Range;
  zoom: (zoom: Zoom) => void;
}

function Lanes({ all, devices, dense, shares, range, zoom }: LanesProps): VNode {
  const { track, handlers, band } = useSelection(range, leastMs, zoom);
  const from = 1e3 * range[0], until = 1e3 * range[1], length = until - from;
  const share = (us: number): string => `${(100 * us) / length}%`;
  const transfers = (device: string): VNode[] =>
    transfersOf(all.filter((a) => a.device === device && a.start >= from && a.start < until), length / 20).map(({ start, bytes }, i, list) => (
      <b class="bytes" style={{ left: share(start - from), width: share((list[i + 1]?.start ?? until) - start) }} title={`${size(bytes)} transferred`}>
        <span>{size(bytes)}</span>
      </b>
    ));
  const lanes = useMemo(() => devices.map((device) => (
    <>
      <span>{device || "voters"} {shares.has(device) && <small>{shares.get(device)}</small>}</span>
      <div class={device ? "lane two" : "lane"}>
        {merge(all.filter((a) => a.device === device && a.start <= until && a.start + a.took >= from && !(dense && isGap(a))), length).map((a) => {
          const [style, label] = look(a, dense), start = Math.max(a.start, from), took = Math.min(a.start + a.took, until) - start;
          const paint = a.kind === "step" ? `kind-${kindOfBar(a)}${a.unfinished ? " unfinished" : ""}` : "";
          return (
            <i class={`${a.kind} ${paint} ${style}`} style={{ left: share(start - from), width: share(took) }}
              title={`${what(a)}: ${exact(a.took / 1e3)} ${why(a)}`}>{took > length / 25 && <span>{label}</span>}</i>
          );
        })}
        {transfers(device)}
      </div>
    </>
  )), [all, from, until]);
  return (
    <div class={dense ? "gantt dense" : "gantt"} aria-hidden="true" {...handlers}>
      {lanes}
      <div class="axis">{ticksOf(range, 4).map((ms) => <span style={{ left: share(1e3 * ms - from) }}>{ms ? precise(ms, length / 1e3) : "0"}</span>)}</div>
      <div class="track" ref={track}>{band}</div>
    </div>
  );
}

/** Writes a tick of an axis. A short range needs milliseconds. */
const precise = (ms: number, rangeMs: number): string => (rangeMs < 400 && ms >= 1e3 ? `${(ms / 1e3).toFixed(3)} s` : exact(ms));

interface GanttProps {
  of?: Timeline | null;
  running: boolean;
  /** Says why there are no spans. */
  none: string;
}

export function Gantt({ of, running, none }: GanttProps): VNode {
  const [every, setEvery] = useFlag("steps");
  const [chosen, choose] = useText("device");
  const [zoom, setZoom] = useZoom(wholeJob, leastMs);
  const all = useMemo(() => activitiesOf(of?.spans ?? []), [of]);
  return useMemo(() => {
    if (!of?.spans.length) return <p class="quiet">{none}</p>;
    const lanes = [...new Set(all.map((a) => a.device))], shares = sharesOf(of.participants);
    const devices = lanes.filter(Boolean), dense = devices.length > roomyDevices, device = devices.includes(chosen) ? chosen : devices[0]!;
    const rows = every ? all.filter((a) => !dense || a.device === device) : summarise(all);
    const bounds: Range = [0, all.reduce((most, a) => Math.max(most, a.start + a.took), 1) / 1e3], range = rangeOf(zoom, bounds);
    return (
      <>
        <div class="tools">
          <span class="quiet hint">Drag over the lanes to zoom.</span>
          <ZoomButtons range={range} bounds={bounds} least={leastMs} growing={running} set={setZoom} />
          <button disabled={zoom.length === Infinity} onClick={() => setZoom(wholeJob)}>Whole job</button>
        </div>
        <Lanes all={all} devices={lanes} dense={dense} shares={shares} range={range} zoom={setZoom} />
        <Caption all={all} dense={dense} shares={shares} />
        {of.dropped > 0 && <p class="quiet">The timeline is full, so {of.dropped} spans are missing.</p>}
        <div class="row">
          <button aria-pressed={every} onClick={() => setEvery(!every)}>List every step</button>
          {every && dense && <Field label="Steps of" options={devices} value={device} set={choose} />}
        </div>
        <Table layout="steps" heads={["Activity", "Device", "Start", "Duration", "Transferred", "Reason and outcome"]} none=""
          rows={rows.map((a) => [what(a), a.device, exact(a.start / 1e3), exact(a.took / 1e3), a.bytes ? size(a.bytes) : "", why(a)])} />
      </>
    );
  }, [of, every, chosen, zoom, running, none]);
}
