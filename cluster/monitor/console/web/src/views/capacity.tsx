import { useMemo, useState } from "preact/hooks";
import type uPlot from "uplot";
import { useCall } from "../client";
import type { Curve } from "../contracts";
import { duration, percent, unknown } from "../format";
import { type Live, may, whyUnknown } from "../live";
import { Card, Facts, Trouble } from "../parts";
import { keyed, Table } from "../table";
import { axis, colour, Plot } from "../plot";

function CurvePlot({ curve: { points } }: { curve: Curve }) {
  const data = useMemo((): uPlot.AlignedData => [points.map((p) => p.count), points.map((p) => p.p95Ms / 1e3 || null)], [points]);
  return (
    <Plot data={data} options={{
      height: 240, cursor: { show: false },
      scales: { x: { time: false }, y: { range: (_plot, _least, most) => [0, 1.1 * most] } },
      axes: [{ ...axis, label: "devices", incrs: [1, 2, 5, 10, 20, 50, 100] }, { ...axis, label: "simulated p95, seconds" }],
      series: [{}, { stroke: colour("--good"), width: 2, points: { show: true, size: 8 } }],
    }} />
  );
}

function Forecast() {
  const [round, setRound] = useState(0);
  const { answer, problem, stamp } = useCall("Console/Forecast", {}, round);
  return (
    <Card title="Gain from each added device" wide>
      <Trouble problem={problem} />
      {answer?.modelError && <p><b>Error of the model:</b> {answer.modelError}</p>}
      {answer?.curves.map((c) => (
        <>
          <h3>{c.kind}: {c.knee < 0 ? "each added device still lowers the latency" : `more than ${c.knee} ${c.knee === 1 ? "device" : "devices"} would hardly lower the latency`}</h3>
          <CurvePlot curve={c} />
          <Table layout="grid" heads={["Devices", "Simulated p95", "Refused", "Busy", "Proving times"]} none=""
            rows={c.points.map((p) => keyed(p.count, [
              p.count === c.present ? <b>{p.count} (now)</b> : p.count,
              p.p95Ms ? duration(p.p95Ms) : "–", percent(p.refused), percent(p.busy), p.assumed ? "assumed" : "measured",
            ]))} />
        </>
      ))}
      {answer?.notes.map((note) => <p class="quiet">{note}</p>)}
      <p class="quiet">These figures come from a simulation of the last day's load. <code>rpp-node capacity simulate</code> also gives uncertainty intervals and prices, and accepts your own proving times and network speeds.</p>
      <button disabled={stamp !== round} onClick={() => setRound(round + 1)}>{stamp === round ? "Simulate again" : "Simulating…"}</button>
    </Card>
  );
}

export function Capacity({ live }: { live: Live }) {
  const why = whyUnknown(live, "capacity"), { nowMs } = live.status, capacity = why ? undefined : live.status.capacity;
  // The figures are 15-minute averages. The table is redrawn every ten seconds, so that it stays readable.
  const workers = useMemo(() => (
    <Table heads={["Worker", "Busy", "Proofs per hour", "Gain from one more such worker"]} none={why || "No device is available for jobs."}
      rows={live.nodes.filter((n) => !why && n.devices.length).map((n) => [
        n.name, ...(n.measured ? [`${n.busyPercent} %`, n.proofsPerHour, n.gain || unknown] : ["–", "–", "–"]),
      ])} />
  ), [Math.floor(+nowMs / 10e3), !capacity, why]);
  return (
    <>
      <Facts large of={[
        ["Proofs per hour", capacity ? Math.round(capacity.proofsPerHour) : unknown], ["Maximum per hour", Math.round(capacity?.mostPerHour ?? 0) || unknown],
        ["Utilisation", capacity ? percent(capacity.utilisation) : unknown], ["Measured over", capacity ? duration(+capacity.windowMs) : unknown],
      ]} />
      {may(live, "Console/Forecast") && <Forecast />}
      <Card title="Workers" wide>{workers}</Card>
    </>
  );
}
