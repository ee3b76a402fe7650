import { useMemo, useState } from "preact/hooks";
import uPlot from "uplot";
import { useCall } from "../client";
import type { History, HistorySample } from "../contracts";
import { duration, exact, moment, tickSteps } from "../format";
import { Card, Trouble } from "../parts";
import { axis, colour, Plot } from "../plot";

const askEveryMs = 10e3;
// In seconds, like the time axis. A new cluster's plots show at least the shortest span.
const hour = 3600, shortestSpan = 300;
const counts = [1, 10, 100, 1e3, 1e4, 1e5, 1e6].flatMap((power) => [power, 2 * power, 5 * power]);

type Column = (number | null)[];

interface Chart {
  title: string;
  summary: string;
  series: { name: string; tone: "good" | "warn" | "bad"; shape: "line" | "bars" }[];
  unit: (value: number) => string;
  data: [number[], ...Column[]];
}

/** The values without a neighbour, which no line would show. */
const isolated = ({ data }: uPlot, series: number) =>
  [...data[series]!].flatMap((value, i, all) => (value != null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function seriesOf({ tone, shape }: Chart["series"][number]): uPlot.Series {
  const stroke = colour(`--${tone}`);
  if (shape === "bars") return { fill: stroke, width: 0, points: { show: false }, paths: uPlot.paths.bars!({ size: [0.8, 24], align: 1 }) };
  return { stroke, width: 1.5, dash: tone === "warn" ? [4, 3] : [], points: { show: true, filter: isolated, size: 4, fill: stroke } };
}

/** Under the pointer, the caption has the values of that moment in place of the summary. */
function Figure({ chart: { title, summary, series, unit, data } }: { chart: Chart }) {
  const [at, setAt] = useState<number | null>();
  const isTime = unit === exact;
  const pointed = at != null && data.slice(1).every((column) => column[at] != null);
  return (
    <figure>
      <figcaption>
        <h3>{title} {series.length > 1 && series.map((s) => <span class={`key key-${s.tone}`}>{s.name}</span>)}</h3>
        <p class="quiet">{pointed ? `${moment(1e3 * data[0][at]!).slice(11)}: ${series.map((s, i) => `${s.name} ${unit(data[i + 1]![at]!)}`).join(", ")}` : summary}</p>
      </figcaption>
      <Plot data={data} options={{
        height: 140, padding: [8, 20, 0, 0], cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
        scales: { x: { time: false }, y: { range: (_plot, _least, most) => [0, Math.max(1.15 * most, 2.3)] } },
        axes: [
          { ...axis, size: 26, incrs: [60, 120, 300, 600, 900, 1800], values: (_plot, ticks) => ticks.map((t) => moment(1e3 * t).slice(11, 16)) },
          { ...axis, size: isTime ? 80 : 54, space: 26, incrs: isTime ? tickSteps : counts, values: (_plot, ticks) => ticks.map((t) => (t ? unit(t) : "0")) },
        ],
        series: [{}, ...series.map(seriesOf)],
        hooks: { setCursor: [(plot) => setAt(plot.cursor.idx)] },
      }} />
    </figure>
  );
}

function chartsOf({ samples, everyMs }: History, now: number): Chart[] {
  const time = (s: HistorySample) => +s.atMs / 1e3;
  const from = Math.max(now - hour, Math.min(time(samples[0]!) - 60, now - shortestSpan));
  // Rows without a sample fix both ends of the axis, and break the lines where there was no leader.
  const rows: [number, HistorySample?][] = [[from]];
  for (const s of samples) {
    const before = rows.at(-1)![0];
    if (time(s) - before > 2.5e-3 * +everyMs) rows.push([before + 1]);
    if (time(s) > from) rows.push([time(s), s]);
  }
  const end = Math.max(now, rows.at(-1)![0] + 1);
  rows.push([end]);
  const times = rows.map(([t]) => t), column = (of: (s: HistorySample) => number | null) => rows.map(([, s]) => (s ? of(s) : null));
  const peak = (of: (s: HistorySample) => number) => Math.max(...samples.map(of));
  const sum = (of: (s: HistorySample) => number) => samples.reduce((all, s) => all + of(s), 0);
  const perMinute = (of: (s: HistorySample) => number): Chart["data"] => {
    const minutes = new Map<number, number>(), minuteOf = (t: number) => 60 * Math.floor(t / 60);
    for (const [t, s] of [...rows, [end + 60] as const]) minutes.set(minuteOf(t), (minutes.get(minuteOf(t)) ?? 0) + (s ? of(s) : 0));
    return [[...minutes.keys()], [...minutes.values()].map((count) => count || null)];
  };
  const released = sum((s) => s.released), refused = sum((s) => s.refused);
  return [
    {
      title: "Proofs per minute", summary: released ? `Proofs released: ${released}.` : "No proof was released.", unit: String,
      series: [{ name: "released", tone: "good", shape: "bars" }],
      data: perMinute((s) => s.released),
    },
    {
      title: "Queue", summary: `The longest queue was ${peak((s) => s.waiting)}.`, unit: String,
      series: [{ name: "waiting", tone: "good", shape: "line" }, { name: "running", tone: "warn", shape: "line" }],
      data: [times, column((s) => s.waiting), column((s) => s.running)],
    },
    {
      title: "Latency", summary: released ? `The highest p95 was ${duration(peak((s) => s.latencyP95Ms))}.` : "No proof was released.", unit: exact,
      series: [{ name: "p95", tone: "good", shape: "line" }, { name: "median", tone: "warn", shape: "line" }],
      data: [times, column((s) => (s.released ? s.latencyP95Ms : null)), column((s) => (s.released ? s.latencyP50Ms : null))],
    },
    {
      title: "Refusals per minute", summary: refused ? `Submissions refused: ${refused}.` : "No submission was refused.", unit: String,
      series: [{ name: "refused", tone: "bad", shape: "bars" }],
      data: perMinute((s) => s.refused),
    },
  ];
}

/** Plots of throughput, the queue, latency and refusals, from the samples that the voters keep. */
export function LastHour({ nowMs }: { nowMs: string }) {
  const { answer, problem } = useCall("Console/History", {}, Math.floor(+nowMs / askEveryMs));
  const plots = useMemo(() => {
    if (!answer) return <p class="quiet">Unknown until the cluster responds.</p>;
    if (!answer.samples.length) return <p class="quiet">There is no data yet. The leader records a sample every {+answer.everyMs / 1e3} seconds.</p>;
    return <div class="plots">{chartsOf(answer, +nowMs / 1e3).map((chart) => <Figure chart={chart} />)}</div>;
  }, [answer]);
  return <Card title="The last hour" wide><Trouble problem={problem} />{plots}</Card>;
}
