import { useMemo } from "preact/hooks";
import { Act } from "../act";
import { useCall } from "../client";
import { duration, moment, person, unknown } from "../format";
import { led, type Live, may } from "../live";
import { Card, Mark, Trouble } from "../parts";
import { Table } from "../table";
import { Nodes } from "./nodes";

const certificatesShown = 5;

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
      <Table heads={["Subject", "Evidence", "Added by", "Since", "Action"]} none="Nothing is in quarantine."
        rows={answer?.entries.map(({ kind, subject, tenant, reason, by, atMs }) => [`${kind} ${subject} ${tenant}`, reason, person(by), moment(atMs),
          <Act live={live} label="Lift" name="Cluster/LiftQuarantine" request={{ kind, subject, tenant }}
            effect={`The cluster will use the ${kind} ${subject} again. Fix the cause first. If dual control is on, this action needs approval.`}
            command={["cluster", "quarantine", "lift", kind, subject, ...(tenant ? [`--tenant=${tenant}`] : [])]} />])} />
    </Card>
  );
}

export function Cluster({ live }: { live: Live }) {
  const { nodes, status } = live;
  const ending = nodes.filter((n) => +n.certificateEndMs).sort((a, b) => +a.certificateEndMs - +b.certificateEndMs);
  return (
    <>
      <Card title="Nodes and devices" wide><Nodes live={live} /></Card>
      <Card title="Steals, hedges and splits">
        <Table heads={["Time", "Decision", "From", "To"]} none={led(status) ? "No job was stolen, hedged or split recently." : "Unknown, because no leader responds."}
          rows={status.decisions.map((d) => [moment(d.atMs).slice(11), d.kind, d.from || (d.kind === "split" ? "the queue" : unknown), d.device || "the queue"])} />
      </Card>
      <Card title="Certificates that expire first">
        <Table heads={["Node", "Expires in"]} none="No node has reported its certificate."
          rows={ending.slice(0, certificatesShown).map((n) => [n.name, duration(Math.max(+n.certificateEndMs - +status.nowMs, 0))])} />
        <p class="quiet">Nodes renew their own certificates. The Now page reports a failed renewal.</p>
      </Card>
      {may(live, "Cluster/ListQuarantine") && <Quarantine live={live} />}
      <Card title="Circuit keys" wide><Keys live={live} /></Card>
    </>
  );
}
