import type { HTMLAttributes, RefObject, VNode } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { type State, useText } from "./address";
import { tickSteps } from "./format";

/** A period in milliseconds. */
export type Range = [from: number, until: number];

/** The part of a time axis that is shown. Without an end, it follows the end of the axis. */
export interface Zoom {
  length: number;
  end?: number;
}

const zoomText = ({ length, end }: Zoom): string => `${length === Infinity ? "all" : Math.round(length)}${end === undefined ? "" : `-${Math.round(end)}`}`;

/** Keeps a zoom in the address, as "zoom=LENGTH" or "zoom=LENGTH-END" in milliseconds. */
export function useZoom(initial: Zoom, least: number): State<Zoom> {
  const [text, set] = useText("zoom", { initial: zoomText(initial) });
  return useMemo(() => {
    const [, length, end] = /^(all|\d{1,15})(?:-(\d{1,15}))?$/.exec(text) ?? [];
    const zoom = length ? { length: length === "all" ? Infinity : Math.max(+length, least), end: end ? +end : undefined } : initial;
    return [zoom, (next) => set(zoomText(next))];
  }, [text, set]);
}

export function rangeOf({ length, end }: Zoom, [first, last]: Range): Range {
  const shown = Math.min(length, last - first), until = Math.min(Math.max(end ?? last, first + shown), last);
  return [until - shown, until];
}

/** Round times in a range, at most so many. The end of the axis stays free for the last label. */
export function ticksOf([from, until]: Range, most: number): number[] {
  const length = until - from, step = tickSteps.find((ms) => most * ms >= length) ?? length / most;
  return Array.from({ length: most + 1 }, (_, i) => (Math.ceil(from / step) + i) * step).filter((ms) => ms < until - (0.6 * length) / most);
}

interface ZoomProps {
  range: Range;
  bounds: Range;
  /** The shortest range. */
  least: number;
  /** The axis grows, so a range at its end keeps following it. */
  growing: boolean;
  set: (zoom: Zoom) => void;
}

/** The buttons do by keyboard and by touch what a drag does with a mouse. */
export function ZoomButtons({ range: [from, until], bounds: [first, last], least, growing, set }: ZoomProps): VNode {
  const length = until - from, whole = length >= last - first;
  const show = (shown: number, end: number): void => set({ length: shown >= last - first ? Infinity : shown, end: end >= last ? undefined : end });
  const scale = (shown: number): void => show(shown, growing && until >= last ? last : (from + until + shown) / 2);
  return (
    <fieldset class="buttons" aria-label="Zoom">
      <button aria-label="Earlier" title="Earlier" disabled={from <= first} onClick={() => show(length, until - length / 2)}>←</button>
      <button aria-label="Zoom out" title="Zoom out" disabled={whole} onClick={() => scale(2 * length)}>−</button>
      <button aria-label="Zoom in" title="Zoom in" disabled={length <= least} onClick={() => scale(Math.max(length / 2, least))}>+</button>
      <button aria-label="Later" title="Later" disabled={until >= last} onClick={() => show(length, until + length / 2)}>→</button>
    </fieldset>
  );
}

/** A drag of fewer pixels is a click. */
const clickPx = 5;

interface Selection {
  /** The element whose width stands for the range. */
  track: RefObject<HTMLDivElement | null>;
  handlers: HTMLAttributes<HTMLDivElement>;
  band: VNode | undefined;
}

/** Lets a mouse select a part of a range. A finger scrolls the page instead. */
export function useSelection([from, until]: Range, least: number, set: (zoom: Zoom) => void, click?: (event: MouseEvent) => void): Selection {
  const track = useRef<HTMLDivElement>(null), start = useRef<number>(undefined), selected = useRef(false);
  const [drag, setDrag] = useState<Range>();
  const shareAt = (x: number): number => {
    const { left, width } = track.current!.getBoundingClientRect();
    return Math.min(Math.max((x - left) / width, 0), 1);
  };
  const dragTo = (x: number): Range | undefined =>
    start.current === undefined || Math.abs(x - start.current) < clickPx ? undefined : [shareAt(Math.min(x, start.current)), shareAt(Math.max(x, start.current))];
  const finish = (event: PointerEvent): void => {
    const shares = dragTo(event.clientX), length = until - from;
    start.current = undefined;
    selected.current = !!shares;
    setDrag(undefined);
    if (shares) set({ length: Math.max((shares[1] - shares[0]) * length, least), end: from + shares[1] * length });
  };
  return {
    track,
    handlers: {
      onPointerDown: (event) => (start.current = event.pointerType === "mouse" && event.button === 0 ? event.clientX : undefined),
      onPointerMove: (event) => setDrag(dragTo(event.clientX)),
      onPointerUp: finish,
      onPointerLeave: finish,
      onClick: (event) => !selected.current && click?.(event),
    },
    band: drag && <div class="band" style={{ left: `${100 * drag[0]}%`, width: `${100 * (drag[1] - drag[0])}%` }} />,
  };
}
