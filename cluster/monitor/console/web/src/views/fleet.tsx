import type { VNode } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { useIndex, useText } from "../address";
import { useCall } from "../client";
import type { GetActivityResponse } from "../contracts";
import { byName, clock, percent, timeLeft, unknown, visible } from "../format";
import { type Live, may, whyUnknown } from "../live";
import { Card, Facts, firstWithin, Pages, Trouble } from "../parts";
import { kindOf, Legend } from "../steps";
import { type Range, rangeOf, useZoom, type Zoom, ZoomButtons } from "../zoom";
import { JobList } from "./jobs";
import { Lanes, leastWindowMs, markWords } from "./lanes";
import { isProver, Workers } from "./workers";

const laneRows = 20, tableRows = 10;
/** The leader keeps the work of this period. */
const keptMs = 15 * 6e4;
/** A phone begins with a shorter period, so that a bar is wide enough to touch. */
const initial: Zoom = { length: (innerWidth < 736 ? 1 : 4) * 6e4 };
/** A fleet with more devices than laneRows is read at this interval. */
const largeEveryMs = 3e3;

const styles = { busy: "busy", bytes: "transfer", ...Object.fromEntries(Object.entries(markWords).map(([kind, text]) => [`mark-${kind}`, text])), unknown: "not recorded by this leader" };

/** The styles that the lanes use. */
function stylesOf(of: GetActivityResponse): Set<string> {
  const shown = new Set(+of.knownSinceMs > +of.fromMs ? ["busy", "unknown"] : ["busy"]);
  for (const lane of of.lanes) {
    for (const step of lane.steps) shown.add(kindOf(step.name));
    if (lane.transfers.length) shown.add("bytes");
    for (const mark of lane.marks) shown.add(`mark-${mark.kind}`);
  }
  return shown;
}

/** The names of the cluster's devices and of removed devices that still have a lane. The list changes only with its contents. */
function useDevices(live: Live, of: GetActivityResponse | undefined, search: string): string[] {
  const names = new Set<string>();
  for (const n of live.nodes) for (const d of n.devices) names.add(d.name);
  for (const lane of of?.lanes ?? []) names.add(lane.device);
  return useMemo(() => [...names].filter((name) => name.toLowerCase().includes(search)).sort(byName), [[...names].join(), search]);
}

function Activity({ live }: { live: Live }): VNode {
  const [zoom, setZoom] = useZoom(initial, leastWindowMs);
  const [search, setSearch] = useText("device", { resets: "lane" });
  const [wanted, setFirst] = useIndex("lane");
  const latest = useRef<GetActivityResponse>(undefined);
  const devices = useDevices(live, latest.current, search.trim().toLowerCase()), first = firstWithin(wanted, devices.length, laneRows);
  const nowMs = +live.status.nowMs, bounds: Range = [nowMs - keptMs, nowMs], range = rangeOf(zoom, bounds), following = zoom.end === undefined;
  const why = whyUnknown(live, "queue");
  const { answer, problem } = useCall("Job/GetActivity", !why && {
    windowMs: String(Math.round(range[1] - range[0])), untilMs: String(following ? 0 : Math.round(range[1])), devices: devices.slice(first, first + laneRows),
  }, !following ? 0 : devices.length > laneRows ? Math.floor(nowMs / largeEveryMs) : nowMs);
  // The lanes stay while another period or page is read.
  const shown = (latest.current = why || problem ? undefined : (answer ?? latest.current));
  const tools = useMemo(() => (
    <div class="tools">
      <input aria-label="Device name" placeholder="Device name" value={search} maxLength={128} autocapitalize="off" onInput={(e) => setSearch(e.currentTarget.value)} />
      <span class="quiet period">{following ? `The last ${timeLeft(range[1] - range[0])}` : `${timeLeft(range[1] - range[0])} until ${clock(range[1], live.status.nowMs)}`}</span>
      <ZoomButtons range={range} bounds={bounds} least={leastWindowMs} growing set={setZoom} />
      <button onClick={() => setZoom(following ? { ...zoom, end: +(latest.current?.untilMs ?? nowMs) } : initial)}>{following ? "Pause" : "Go live"}</button>
    </div>
  ), [search, zoom, shown, !following && nowMs]);
  const picture = useMemo(() => shown && devices.length > 0 && (
    <>
      <Lanes of={shown} devices={devices} first={first} rows={laneRows} show={setFirst} zoom={setZoom} />
      <Legend shown={stylesOf(shown)} styles={styles} />
    </>
  ), [shown, devices, first]);
  const pages = useMemo(() => <Pages first={first} count={devices.length} rows={laneRows} set={setFirst} />, [first, devices.length]);
  return (
    <Card title="Activity" wide>
      {tools}
      <Trouble problem={problem} />
      {why ? <p class="quiet">{visible(why)}</p> : !devices.length && <p class="quiet">{search ? "No device matches." : "The cluster has no device."}</p>}
      {picture}
      <div class="spread">
        {pages}
        <p class="quiet">
          {live.viewer.tenant && `Only the jobs of ${visible(live.viewer.tenant)} are shown. `}
          Select a bar to open its job. <span class="hint">Drag over the lanes to zoom.</span> Times are in UTC.
        </p>
      </div>
    </Card>
  );
}

export function Fleet({ live }: { live: Live }): VNode {
  const { status, nodes } = live, queue = whyUnknown(live, "queue") ? undefined : status.queue, capacity = whyUnknown(live, "capacity") ? undefined : status.capacity;
  let workers = 0, alive = 0, devices = 0, running = 0;
  for (const n of nodes.filter(isProver)) {
    workers++;
    alive += +(n.liveness === "alive");
    devices += n.devices.length;
    for (const d of n.devices) running += +(d.state === "running");
  }
  return (
    <>
      <Facts large of={[
        ["Workers alive", whyUnknown(live, "members") ? unknown : `${alive} of ${workers}`],
        ["Devices running", queue ? `${running} of ${devices}` : unknown],
        ["Jobs running", queue?.running ?? unknown],
        ["Jobs waiting", queue?.waiting ?? unknown],
        ["Proofs per hour", capacity ? Math.round(capacity.proofsPerHour) : unknown],
        ["Utilisation", capacity ? percent(capacity.utilisation) : unknown],
      ]} />
      {may(live, "Job/GetActivity") && <Activity live={live} />}
      <Workers live={live} rows={tableRows} />
      {may(live, "Job/List") && <JobList live={live} id="" brief />}
    </>
  );
}
