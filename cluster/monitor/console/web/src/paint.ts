import type { ActivityLane, GetActivityResponse } from "./contracts";
import { visible } from "./format";
import { kindOf, stepKinds } from "./steps";

/** A canvas that is ready to be painted, in CSS pixels. */
interface Surface {
  pen: CanvasRenderingContext2D;
  width: number;
  height: number;
  colours: Record<string, string>;
  /** Converts a time in a lane to a position. */
  x: (ms: number) => number;
}

const colourNames = ["page", "card", "ink", "line", "wash", "good", "warn", "bad", "series-3", "busy", ...stepKinds.map((kind) => `kind-${kind}`)];

/** Reads the style sheet's colours. They change only with the colour scheme. */
export function readColours(): Record<string, string> {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(colourNames.map((name) => [name, style.getPropertyValue(`--${name}`)]));
}

export function surfaceOf(canvas: HTMLCanvasElement, width: number, height: number, colours: Record<string, string>, of: GetActivityResponse): Surface {
  const pen = canvas.getContext("2d")!, across = Math.round(width * devicePixelRatio), down = Math.round(height * devicePixelRatio);
  if (canvas.width !== across || canvas.height !== down) [canvas.width, canvas.height] = [across, down];
  pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  pen.clearRect(0, 0, width, height);
  const scale = width / (+of.untilMs - +of.fromMs);
  return { pen, width, height, colours, x: (ms) => Math.min(Math.max(Math.round(ms * scale), -2), width + 2) };
}

function bar({ pen, x }: Surface, fromMs: number, untilMs: number, y: number, height: number): void {
  pen.fillRect(x(fromMs), y, Math.max(x(untilMs) - x(fromMs), 1), height);
}

const markColours: Record<string, string> = { stolen: "series-3", moved: "warn", lost: "bad" };

/** The corners of each mark around its centre: a triangle, a diamond and a square. The legend has the same shapes. */
const markShapes: Record<string, number[][]> = {
  stolen: [[-1.2, -1], [1.2, -1], [0, 1.1]],
  moved: [[0, -1.2], [1.2, 0], [0, 1.2], [-1.2, 0]],
  lost: [[-1, -1], [1, -1], [1, 1], [-1, 1]],
};

function paintMarks(s: Surface, lane: ActivityLane, y: number, radius: number): void {
  const { pen, colours } = s;
  pen.strokeStyle = colours.card!;
  pen.lineWidth = radius / 2;
  const latest = new Map<string, number>();
  for (const { kind, atMs } of lane.marks) {
    if (s.x(atMs) - (latest.get(kind) ?? -Infinity) < 2 * radius) continue; // It would cover the previous mark of its kind.
    latest.set(kind, s.x(atMs));
    pen.fillStyle = colours[markColours[kind] ?? "ink"]!;
    pen.beginPath();
    for (const [dx, dy] of markShapes[kind] ?? []) pen.lineTo(s.x(atMs) + radius * dx!, y + radius * dy!);
    pen.closePath();
    pen.stroke();
    pen.fill();
  }
}

const transferPx = 3;

/** Paints downloads and requests along the lower edge of a lane. */
function paintTransfers({ pen, colours, x }: Surface, lane: ActivityLane, bottom: number): void {
  pen.fillStyle = colours.ink!;
  for (const { startMs, endMs } of lane.transfers) pen.fillRect(x(startMs), bottom - transferPx, Math.max(x(endMs) - x(startMs), transferPx), transferPx);
}

/** A label needs this many pixels, and keeps a distance from the start of its bar and from marks. */
const labelPx = 30, indentPx = 8;

/** Writes the circuit of each run that is wide enough, on a plate that keeps it readable on any colour. */
function paintLabels({ pen, colours, width, x }: Surface, lane: ActivityLane, middle: number): void {
  pen.font = "11px system-ui, sans-serif";
  pen.textBaseline = "middle";
  for (const run of lane.runs) {
    const right = Math.min(x(run.endMs), width) - 6;
    let left = Math.max(x(run.startMs), 0) + indentPx, text = visible(run.circuit);
    if (right - left < labelPx || !text) continue;
    const letters = [...text], length = pen.measureText(text).width;
    for (const at of lane.marks.map((mark) => x(mark.atMs))) {
      const covers = left < at + indentPx && at - indentPx < Math.min(left + length, right);
      if (covers) left = at + indentPx;
    }
    const free = right - left;
    if (free < Math.min(labelPx, length)) continue;
    while (pen.measureText(text).width > free && letters.pop()) text = `${letters.join("")}…`;
    pen.globalAlpha = 0.8;
    pen.fillStyle = colours.card!;
    pen.fillRect(left - 2, middle - 6.5, pen.measureText(text).width + 4, 13);
    pen.globalAlpha = 1;
    pen.fillStyle = colours.ink!;
    pen.fillText(text, left, middle);
  }
}

/** Paints lanes with their runs and steps. While a job is pointed at, the other jobs are paler. */
export function paintLanes(s: Surface, lanes: (ActivityLane | undefined)[], job: string | undefined): void {
  const { pen, colours, width } = s, pitch = s.height / lanes.length, height = pitch - 3;
  for (const [row, lane] of lanes.entries()) {
    const y = row * pitch + 1;
    pen.fillStyle = colours.page!;
    pen.fillRect(0, y, width, height);
    if (!lane) continue;
    pen.fillStyle = colours["kind-waiting"]!;
    for (const run of lane.runs) if (s.x(run.startMs) > s.x(run.grantedMs)) bar(s, run.grantedMs, run.startMs, y + height / 2 - 1.5, 3);
    pen.fillStyle = colours.busy!;
    for (const run of lane.runs) if (run.endMs > run.startMs) bar(s, run.startMs, run.endMs, y, height);
    for (const step of lane.steps) {
      pen.fillStyle = colours[`kind-${kindOf(step.name)}`]!;
      bar(s, step.startMs, step.endMs, y, height);
    }
    pen.fillStyle = colours.card!;
    for (const run of lane.runs) {
      const length = s.x(run.endMs) - s.x(run.startMs);
      if (length > 4) pen.fillRect(s.x(run.startMs) - 1, y, length > 30 ? 2 : 1, height);
    }
    paintTransfers(s, lane, y + height);
    paintLabels(s, lane, y + height / 2 - 1);
    pen.fillStyle = colours.card!;
    pen.globalAlpha = 0.6;
    for (const run of lane.runs) if (job && run.job !== job) bar(s, run.startMs, run.endMs, y, height);
    pen.globalAlpha = 1;
    paintMarks(s, lane, y + height / 2, 4.5);
  }
}

/** Paints the busy times and the marks of all lanes. */
export function paintOverview(s: Surface, lanes: (ActivityLane | undefined)[]): void {
  const { pen, colours } = s, pitch = s.height / lanes.length;
  pen.fillStyle = colours.page!;
  pen.fillRect(0, 0, s.width, s.height);
  pen.fillStyle = colours.busy!;
  for (const [row, lane] of lanes.entries()) {
    for (let i = 0; lane && i < lane.busyMs.length; i += 2) bar(s, lane.busyMs[i]!, lane.busyMs[i + 1]!, row * pitch, pitch);
  }
  for (const [row, lane] of lanes.entries()) {
    for (const { kind, atMs } of lane?.marks ?? []) {
      pen.fillStyle = colours[markColours[kind] ?? "ink"]!;
      pen.fillRect(s.x(atMs) - 1, row * pitch - 1, 3, pitch + 2);
    }
  }
}
