import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { useCall } from "../client";
import type { Curve } from "../contracts";
import { duration, percent } from "../format";
import { type Live, may } from "../live";
import { Card, Facts, Table, Trouble } from "../parts";

function Plot({ curve }: { curve: Curve }) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const at = box.current!, size = () => ({ width: at.clientWidth, height: 240 });
    const colour = (name: string) => () => getComputedStyle(at).getPropertyValue(name);
    const axis = { stroke: colour("--ink"), grid: { stroke: colour("--line"), width: 1 } };
    const plot = new uPlot({
      ...size(), legend: { show: false }, cursor: { show: false },
      scales: { x: { time: false }, y: { range: (_plot, _least, most) => [0, 1.1 * most] } },
      axes: [{ ...axis, label: "devices", incrs: [1, 2, 5, 10, 20, 50, 100] }, { ...axis, label: "p95, seconds" }],
      series: [{}, { stroke: colour("--good"), width: 2, points: { show: true, size: 8 } }],
    }, [curve.points.map((p) => p.count), curve.points.map((p) => p.p95Ms / 1e3)], at);
    const over = new AbortController();
    addEventListener("resize", () => plot.setSize(size()), over);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => plot.redraw(), over);
    return () => {
      over.abort();
      plot.destroy();
    };
  }, [curve]);
  return <div ref={box} aria-hidden="true" />;
}

function Forecast() {
  const [round, setRound] = useState(0);
  const { answer, problem, stamp } = useCall("Console/Forecast", {}, round);
  return (
    <Card title="What each further device gains" wide>
      <Trouble problem={problem} />
      {answer?.curves.map((c) => (
        <>
          <h3>{c.kind}: {c.knee < 0 ? "more devices still gain" : `little is gained beyond ${c.knee}`}</h3>
          <Plot curve={c} />
          <Table heads={["Devices", "p95", "Refused", "Busy", "Rates"]} none=""
            rows={c.points.map((p) => [p.count, duration(p.p95Ms), percent(p.refused), percent(p.busy), p.assumed ? "assumed" : "measured"])} />
        </>
      ))}
      {answer?.notes.map((note) => <p class="quiet">{note}</p>)}
      <p class="quiet">The last day's load, simulated. <code>rpp-node capacity simulate</code> adds intervals and prices.</p>
      <button disabled={stamp !== round} onClick={() => setRound(round + 1)}>{stamp === round ? "Simulate again" : "Simulating…"}</button>
    </Card>
  );
}

export function Capacity({ live }: { live: Live }) {
  const { capacity, nowMs } = live.status;
  // Means of a quarter of an hour: a table that changed every second could not be read.
  const workers = useMemo(() => (
    <Table heads={["Worker", "Busy", "Proofs per hour", "Another like it adds"]} none="No device takes work."
      rows={live.nodes.filter((n) => n.devices.length).map((n) => [n.name, `${n.busyPercent} %`, n.proofsPerHour, n.anotherPerHour || "?"])} />
  ), [Math.floor(+nowMs / 10e3)]);
  return (
    <>
      {capacity && <Facts large of={[
        ["Proofs per hour", Math.round(capacity.proofsPerHour)], ["With no device idle", Math.round(capacity.mostPerHour) || "?"],
        ["Utilisation", percent(capacity.utilisation)], ["Over the last", duration(+capacity.windowMs)],
      ]} />}
      {may(live, "Console/Forecast") && <Forecast />}
      <Card title="Workers" wide>{workers}</Card>
    </>
  );
}
