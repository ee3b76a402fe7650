import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { Act } from "../act";
import { useCall } from "../client";
import type { NodeUpdate } from "../contracts";
import { brief, duration, moment } from "../format";
import { type Live, may } from "../live";
import { Card, Mark, Table, Trouble } from "../parts";

const certificatesShown = 5;

const stateOf = (n: NodeUpdate) => (n.liveness === "alive" ? n.state : n.liveness);

const tile = (n: NodeUpdate) => (
  <li key={n.name} class={`node ${n.role}`}>
    <div><b>{n.name}</b> <span class="quiet">{n.role}</span> <Mark is={stateOf(n)} /></div>
    {n.devices.map((d) => <div class={`device ${d.state}`}>{`${d.kind}: ${d.state}`}</div>)}
    {n.devices.length > 0 && <div class="gauge" style={{ backgroundSize: `${n.busyPercent}% 4px` }}>{`${n.busyPercent} % busy`}</div>}
  </li>
);

/** A tile that is the same object is not compared again. */
function Tiles({ nodes }: { nodes: NodeUpdate[] }) {
  const drawn = useMemo(() => new Map<string, { look: string; tile: VNode }>(), []);
  const tiles = nodes.map((n) => {
    const look = n.devices.reduce((all, d) => all + d.kind + d.state, stateOf(n) + n.role + n.busyPercent);
    if (drawn.get(n.name)?.look !== look) drawn.set(n.name, { look, tile: tile(n) });
    return drawn.get(n.name)!.tile;
  });
  return <ul class="nodes">{tiles}</ul>;
}

function Keys({ live: { nodes, viewer } }: { live: Live }) {
  return useMemo(() => (
    <Table heads={["Node", ...viewer.families]} none="No node is known."
      rows={nodes.map((n) => [n.name, ...n.keys.map((state) => (state ? <Mark is={state} /> : "–"))])} />
  ), [nodes.map((n) => n.name + n.keys.join()).join()]);
}

function Quarantine({ live }: { live: Live }) {
  const { answer, problem } = useCall("Cluster/ListQuarantine", {}, live.status.commitIndex);
  return (
    <Card title="Quarantine" wide>
      <Trouble problem={problem} />
      <Table heads={["What", "Evidence", "By", "From", "Action"]} none="Nothing is in quarantine."
        rows={answer?.entries.map(({ kind, subject, tenant, reason, by, atMs }) => [`${kind} ${subject} ${tenant}`, reason, brief(by), moment(atMs),
          <Act live={live} label="Lift" name="Cluster/LiftQuarantine" request={{ kind, subject, tenant }}
            effect={`The ${kind} ${subject} is used again. Mend the cause first. Under dual control this needs approval.`}
            command={["cluster", "quarantine", "lift", kind, subject, ...(tenant ? [`--tenant=${tenant}`] : [])]} />])} />
    </Card>
  );
}

export function Cluster({ live }: { live: Live }) {
  const { nodes, status } = live;
  const ending = nodes.filter((n) => +n.certificateEndMs).sort((a, b) => +a.certificateEndMs - +b.certificateEndMs);
  return (
    <>
      <Card title="Nodes and devices" wide><Tiles nodes={nodes} /></Card>
      <Card title="Steals, hedges and splits">
        <Table heads={["When", "What", "From", "To"]} none="None of late."
          rows={status.decisions.map((d) => [moment(d.atMs).slice(11), d.kind, d.from, d.device || "the queue"])} />
      </Card>
      <Card title="Certificates that end first">
        <Table heads={["Node", "Ends in"]} none="No node has said."
          rows={ending.slice(0, certificatesShown).map((n) => [n.name, duration(Math.max(+n.certificateEndMs - +status.nowMs, 0))])} />
        <p class="quiet">Nodes renew their own; one that can't is reported under Now.</p>
      </Card>
      {may(live, "Cluster/ListQuarantine") && <Quarantine live={live} />}
      <Card title="Keys" wide><Keys live={live} /></Card>
    </>
  );
}
