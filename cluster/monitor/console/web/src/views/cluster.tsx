import { useMemo } from "preact/hooks";
import { duration, moment, unknown, visible } from "../format";
import { type Live, may, quorumText, whyUnknown } from "../live";
import { Card, Mark, pageRows, Pages, usePage } from "../parts";
import { keyed, Table } from "../table";
import { Voters } from "./nodes";
import { Quarantine } from "./quarantine";
import { Workers } from "./workers";

const certificatesShown = 5;
/** Where the work comes from, for the decisions that name no device as its source. */
const sources: Record<string, string> = { "split": "the queue", "steal-shards": "its group", "hedge-shards": "its group" };

function Keys({ live }: { live: Live }) {
  const why = whyUnknown(live, "keys"), { viewer } = live, count = why ? 0 : live.nodes.length;
  const [first, setFirst] = usePage("key-row", count);
  const nodes = why ? [] : live.nodes.slice(first, first + pageRows);
  return useMemo(() => (
    <>
      <Table heads={["Node", ...viewer.families]} none={why || "No node is known."}
        rows={nodes.map((n) => keyed(n.name, [n.name, ...n.keys.map((state) => (state ? <Mark is={state} /> : "–"))]))} />
      <Pages first={first} count={count} set={setFirst} />
    </>
  ), [why, count, first, nodes.map((n) => n.name + n.keys.join()).join()]);
}

export function Cluster({ live }: { live: Live }) {
  const { nodes, status } = live;
  const noMembers = whyUnknown(live, "members"), noDecisions = whyUnknown(live, "decisions");
  const quorum = quorumText(live), elected = moment(status.leaderSinceMs);
  const ending = nodes.filter((n) => +n.certificateEndMs).sort((a, b) => +a.certificateEndMs - +b.certificateEndMs);
  return (
    <>
      <Card title="Voters" wide>
        {noMembers && <p>{visible(noMembers)} The lists below may be incomplete or out of date.</p>}
        {quorum && <p>{quorum}.</p>}
        <Voters live={live} />
      </Card>
      <Workers live={live} rows={pageRows} />
      <Card title="Steals, hedges and splits">
        <Table heads={["Time", "Decision", "From", "To"]} none={noDecisions || "This leader has no recent steal, hedge or split."}
          rows={status.decisions.map((d) => [moment(d.atMs).slice(11), d.kind, d.from || (sources[d.kind] ?? unknown), d.device || "the queue"])} />
        {!noDecisions && <p class="quiet">The decisions before the leader's election{elected && ` at ${elected}`} are unknown, because only a leader keeps them.</p>}
      </Card>
      <Card title="Certificates that expire first">
        <Table heads={["Node", "Expires in"]} none={noMembers || "No node has reported its certificate."}
          rows={ending.slice(0, certificatesShown).map((n) => [n.name, duration(Math.max(+n.certificateEndMs - +status.nowMs, 0))])} />
        <p class="quiet">Nodes renew their own certificates. The Now page reports a failed renewal.</p>
      </Card>
      {may(live, "Cluster/ListQuarantine") && <Quarantine live={live} />}
      <Card title="Circuit keys" wide>
        <Keys live={live} />
        <p class="quiet">A stored key is on the node's disk. A ready key is also in the memory of all its devices.</p>
      </Card>
    </>
  );
}
