import type { RefObject, VNode } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { ActivityLane, ActivityRun, GetActivityResponse } from "../contracts";
import { exact, hex, moment, size, visible } from "../format";
import { paintLanes, paintOverview, readColours, surfaceOf } from "../paint";
import { wordFor } from "../steps";
import { type Range, ticksOf, useSelection, type Zoom } from "../zoom";

export const leastWindowMs = 2e3;
/** A pointer this near to a short run still hits it. */
const reachPx = 4;

/** Follows the width of an element, and the colour scheme. */
function useLook(of: RefObject<HTMLElement | null>): { width: number; colours: Record<string, string> } {
  const [width, setWidth] = useState(0);
  const [colours, setColours] = useState(readColours);
  useEffect(() => {
    const sizes = new ResizeObserver(([entry]) => setWidth(entry!.contentRect.width)), over = new AbortController();
    sizes.observe(of.current!);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => setColours(readColours()), over);
    return () => {
      sizes.disconnect();
      over.abort();
    };
  }, []);
  return { width, colours };
}

/** What the pointer is at. */
interface Hit {
  lane: ActivityLane;
  run: ActivityRun;
  atMs: number;
  x: number;
  y: number;
}

function Tip({ hit: { lane, run, atMs, x, y }, width }: { hit: Hit; width: number }): VNode {
  const step = lane.steps.findLast((s) => s.startMs <= atMs && atMs <= s.endMs);
  const marks = new Set(lane.marks.filter((m) => run.startMs <= m.atMs && m.atMs <= run.endMs).map((m) => markWords[m.kind]));
  const bytes = lane.transfers.reduce((sum, t) => sum + (run.startMs <= t.startMs && t.startMs <= run.endMs ? +t.bytes : 0), 0);
  const fetching = lane.transfers.find((t) => t.startMs < atMs && atMs < t.endMs && !+t.bytes);
  return (
    <div class="tip" style={{ top: `${y + 16}px`, ...(x < width / 2 ? { left: `${x}px` } : { right: `${width - x}px` }) }}>
      <b>Job <span class="id">{hex(run.job).slice(0, 12)}</span></b>{run.leases > 1 && ` and ${run.leases - 1} more`}
      {run.circuit && <div>{visible(`${run.circuit}, for ${run.tenants.join(", ")}`)}</div>}
      <div>{visible(`${lane.device}, ${wordFor(run.role)}: ${exact(run.endMs - run.startMs)}`)}</div>
      {step && <div>{visible(wordFor(step.name))}: {exact(step.endMs - step.startMs)}</div>}
      {fetching && <div>fetch: {exact(fetching.endMs - fetching.startMs)}</div>}
      {bytes > 0 && <div>{size(bytes)} transferred in this period</div>}
      {[...marks].map((text) => <div>{text}</div>)}
    </div>
  );
}

export const markWords: Record<string, string> = { stolen: "stole work", moved: "took shards over", lost: "ended without a result" };

interface LanesProps {
  of: GetActivityResponse;
  /** All devices that match the filter, and those of them that get a full lane. */
  devices: string[];
  first: number;
  rows: number;
  show: (first: number) => void;
  zoom: (zoom: Zoom) => void;
}

/** The canvases are hidden from screen readers. The tables below them, and the pages of the nodes, lead to the same jobs. */
export function Lanes({ of, devices, first, rows, show, zoom }: LanesProps): VNode {
  const range: Range = [+of.fromMs, +of.untilMs], length = range[1] - range[0];
  const lanes = useMemo(() => {
    const byDevice = new Map(of.lanes.map((lane) => [lane.device, lane]));
    return devices.map((device) => byDevice.get(device));
  }, [of, devices]);
  const detail = useRef<HTMLCanvasElement>(null), overview = useRef<HTMLCanvasElement>(null);
  const [hit, setHit] = useState<Hit>();
  const count = Math.min(rows, devices.length - first), many = devices.length > rows;
  const pitch = devices.length > 8 ? 20 : 30, height = pitch * count, overviewHeight = devices.length > 100 ? 200 : 2 * devices.length;

  const hitAt = (event: MouseEvent): Hit | undefined => {
    const box = detail.current!.getBoundingClientRect(), x = event.clientX - box.left, y = event.clientY - box.top;
    const lane = y >= 0 && y < height ? lanes[first + Math.floor(y / pitch)] : undefined, atMs = (x / box.width) * length;
    const within = (px: number) => (r: ActivityRun): boolean => r.startMs - (px * length) / box.width <= atMs && atMs <= r.endMs + (px * length) / box.width;
    const run = lane?.runs.findLast(within(0)) ?? lane?.runs.findLast(within(reachPx)) ?? lane?.runs.find((r) => r.grantedMs <= atMs && atMs <= r.startMs);
    return lane && run && { lane, run, atMs, x, y };
  };
  const { track, handlers, band } = useSelection(range, leastWindowMs, zoom, (event) => {
    const job = hitAt(event)?.run.job;
    if (job) location.hash = `job/${hex(job)}`;
  });
  const choose = (event: MouseEvent): void => {
    const row = ((event.clientY - overview.current!.getBoundingClientRect().top) / overviewHeight) * devices.length;
    show(Math.max(Math.floor(row / rows), 0) * rows);
  };

  const { width, colours } = useLook(track);
  useLayoutEffect(() => {
    if (width) paintLanes(surfaceOf(detail.current!, width, height, colours, of), lanes.slice(first, first + count), hit?.run.job);
  }, [lanes, first, width, colours, hit?.run.job]);
  useLayoutEffect(() => {
    if (width && many) paintOverview(surfaceOf(overview.current!, width, overviewHeight, colours, of), lanes);
  }, [lanes, width, colours]);

  const names = useMemo(() => (
    <ul class="names" style={{ lineHeight: `${pitch}px` }}>
      {devices.slice(first, first + count).map((device) => <li title={visible(device)}>{visible(device)}</li>)}
    </ul>
  ), [devices, first]);
  const share = (ms: number): string => `${(100 * ms) / length}%`, unknownMs = Math.min(+of.knownSinceMs - range[0], length);
  const rowShare = (n: number): string => `${(100 * n) / devices.length}%`;
  return (
    <div class="stream" aria-hidden="true">
      {many && <span class="quiet">All {devices.length} devices<span class="hint"><br />Click to choose the lanes below.</span></span>}
      {many && (
        <div class="all" style={{ height: `${overviewHeight}px` }} onClick={choose} aria-hidden="true">
          <canvas ref={overview} />
          <div class="frame" style={{ top: rowShare(first), height: rowShare(count) }} />
        </div>
      )}
      {names}
      <div class={hit ? "lanes pointing" : "lanes"} ref={track} style={{ height: `${height}px` }} {...handlers}
        onMouseMove={(event) => setHit(hitAt(event))} onMouseLeave={() => setHit(undefined)}>
        {unknownMs > 0 && <div class="unknown" style={{ width: share(unknownMs) }} />}
        <canvas ref={detail} />
        {band}
        {hit && !band && <Tip hit={hit} width={width} />}
      </div>
      <div class="axis">
        {ticksOf(range, width > 600 ? 8 : 4).map((ms) => <span style={{ left: share(ms - range[0]) }}>{moment(ms).slice(11, -1)}{ms % 1e3 > 0 && `.${(ms % 1e3) / 100}`}</span>)}
      </div>
    </div>
  );
}
