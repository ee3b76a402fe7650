import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { Act } from "../act";
import { usePageTokens } from "../address";
import { useCall } from "../client";
import type { ListResponse, NodeUpdate } from "../contracts";
import { moment, size, timeLeft, unknown, visible } from "../format";
import { JobPages, JobTable } from "../jobtable";
import { type Live, may, slowJobStamp, whyUnknown } from "../live";
import { Card, Facts, JobLink, Mark, Trouble } from "../parts";
import { keyed, Table } from "../table";
import { Findings } from "./findings";
import { contactOf, outdated, stateOf } from "./nodes";
import { isProver } from "./workers";

const limit = 10;

interface NodeProps {
  live: Live;
  of: NodeUpdate;
}

function Devices({ live, of: n }: NodeProps): VNode {
  const queueKnown = !whyUnknown(live, "queue") && n.liveness === "alive";
  return (
    <Card title="Devices" wide>
      <Table layout="tiled" heads={["Device", "Kind", "State", "Threads", "Memory limit", "Running job", "Time left", "Jobs waiting"]} none="This node has reported no device."
        rows={n.devices.map((d) => {
          const running = d.state === "running";
          return keyed(d.name, [
            d.name, d.kind, d.state, d.threads || unknown, d.memoryBytes ? size(d.memoryBytes) : "none reported",
            !running ? "–" : d.job ? <JobLink id={d.job} /> : "not shown", running && d.leftMs ? timeLeft(d.leftMs) : "–", queueKnown ? d.queued : unknown,
          ]);
        })} />
    </Card>
  );
}

function whyNoJobs(list?: ListResponse): string {
  const found = list?.workersUnknownCount ? "is known to have run here" : "has run here";
  return list?.nextPage ? `No job on this page ${found}. Choose Older to search further.` : `No job that you may see ${found}.`;
}

function RecentJobs({ live, of: { name } }: NodeProps): VNode {
  const [pages, setPages] = usePageTokens();
  const { answer, problem } = useCall("Job/List", { worker: name, limit, page: pages.at(-1) }, slowJobStamp(live));
  const table = useMemo(() => <JobTable jobs={answer?.jobs} nowMs={live.status.nowMs} none={whyNoJobs(answer)} />, [answer]);
  const unknownCount = answer?.workersUnknownCount;
  return (
    <Card title="Recent jobs" wide>
      <Trouble problem={problem} />
      {table}
      {!!unknownCount && (
        <p>It is unknown whether {unknownCount === 1 ? "1 job" : `${unknownCount} jobs`} ran here: {visible(answer.workersUnknown)}.</p>
      )}
      <JobPages pages={pages} next={answer?.nextPage} set={setPages} />
    </Card>
  );
}

function Maintenance({ live, of: { name: node, draining: undo, role, devices } }: NodeProps): VNode {
  const voter = role !== "worker";
  return (
    <Card title="Maintenance" wide>
      <div class="row">
        {(!voter || undo || devices.length > 0) && (
          <Act live={live} label={undo ? "Undo drain" : "Drain"} name="Cluster/Drain" request={{ node, undo }}
            command={["cluster", "drain", node, ...(undo ? ["--undo"] : [])]}
            effect={undo ? `${node} will receive jobs again.` : `${node} finishes its running jobs and receives no new jobs. Its waiting jobs move to other nodes.`} />
        )}
        <Act live={live} label="Remove" destroys={node} name="Cluster/Remove" request={{ node }} command={["cluster", "remove", node]}
          effect={`The certificate of ${node} is revoked, and the machine can only join again as a new node.${
            voter ? " The cluster will have one voter fewer. If dual control is on, this action needs approval." : ""}`} />
      </div>
      {devices.length > 0 && <p class="quiet">To keep work off a faulty device, add it to the quarantine on the page <a href="#cluster">Cluster</a>.</p>}
    </Card>
  );
}

/** One node. The ID is its name. */
export function Node({ live, id }: { live: Live; id: string }): VNode {
  const noMembers = whyUnknown(live, "members"), noKeys = whyUnknown(live, "keys");
  const found = live.nodes.find(({ name }) => name === id);
  if (!found) return <p class="card wide">{visible(noMembers) || "The cluster has no node of this name. The node may have been removed."}</p>;
  const n = live.stale ? outdated(found) : found, proves = isProver(n);
  const findings = live.stale ? [] : live.findings.filter((f) => f.node === id);
  return (
    <>
      <Facts large of={[
        ["State", <output><Mark is={stateOf(n)} /></output>], ["Role", n.role],
        ["Busy", !proves ? "" : n.measured ? `${n.busyPercent} %` : unknown],
        ["Proofs per hour", !proves ? "" : n.measured ? n.proofsPerHour : unknown],
        ["Memory in use", !proves ? "" : n.residentBytes ? size(n.residentBytes) : unknown],
      ]} />
      {findings.length > 0 && <Card title="Health" wide><Findings live={live} of={findings} /></Card>}
      {proves && <Devices live={live} of={n} />}
      {proves && may(live, "Job/List") && <RecentJobs live={live} of={n} />}
      <Card title="Machine">
        <Facts of={[
          ["Address", n.address || unknown], ["Version", n.version || unknown], ["Cores", n.cores || ""],
          ["GPUs", n.gpuReason ? `${n.gpus.join(", ") || "none"} (${n.gpuReason})` : n.gpus.join(", ")], ["Disk", n.diskFreeBytes ? `${size(n.diskFreeBytes)} free` : unknown],
          ["Pool", n.pool], ["Splits", n.outboundOnly ? "none, because the leader cannot connect to this worker" : ""],
          ["Certificate", +n.certificateEndMs ? `expires at ${moment(n.certificateEndMs)}` : unknown], ["Last contact", contactOf(n, live.status.nowMs)],
        ]} />
      </Card>
      {(noKeys || n.keys.some(Boolean)) && (
        <Card title="Circuit keys">
          {noKeys ? <p class="quiet">{visible(noKeys)}</p> : <Facts of={live.viewer.families.map((family, i) => [family, n.keys[i] ? <Mark is={n.keys[i]} /> : ""])} />}
        </Card>
      )}
      {may(live, "Cluster/Drain") && <Maintenance live={live} of={n} />}
    </>
  );
}
