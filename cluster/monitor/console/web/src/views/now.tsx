import { className, duration, percent, timeLeft, unknown, visible } from "../format";
import { NodeLinks } from "../jobtable";
import { type Live, may, quorumText, whyUnknown } from "../live";
import { Card, Facts, JobLink, Mark } from "../parts";
import { keyed, Table } from "../table";
import { Findings } from "./findings";
import { LastHour } from "./history";
import { NewestJobs, RecentFailures } from "./recent";

const runningShown = 8, missingShown = 3;

export function Now({ live }: { live: Live }) {
  const { status, nodes, stale } = live, { nowMs } = status;
  const noQueue = whyUnknown(live, "queue"), noMembers = whyUnknown(live, "members");
  const queue = noQueue ? undefined : status.queue, capacity = whyUnknown(live, "capacity") ? undefined : status.capacity;
  const findings = stale ? [] : live.findings;
  const missing = nodes.filter((n) => n.liveness !== "alive").map((n) => n.name);
  const alive = (
    <>
      {nodes.length - missing.length} of {nodes.length}
      {missing.length > 0 && <div class="aside">Missing: <NodeLinks names={missing.join(" ")} most={missingShown} /></div>}
      <div class="aside">{quorumText(live)}</div>
    </>
  );
  const running = queue ? nodes.flatMap((n) => n.devices).filter((d) => d.state === "running") : [];
  return (
    <>
      <Facts large of={[
        ["Leader", stale ? unknown : status.leader || "none"],
        ["Nodes alive", noMembers ? unknown : alive],
        ["Jobs waiting", queue?.waiting ?? unknown],
        ["Oldest unproved job", !queue ? unknown : +queue.oldestUnprovenMs ? duration(+queue.oldestUnprovenMs) : "none"],
        ["Proofs per hour", capacity ? Math.round(capacity.proofsPerHour) : unknown],
        ["Utilisation", capacity ? percent(capacity.utilisation) : unknown],
      ]} />
      <Card title="Health" wide>
        {findings.length === 0 && (noMembers ? <p>{visible(noMembers)}</p> : <p><Mark is="healthy" /> No action is needed.</p>)}
        <Findings live={live} of={findings} />
      </Card>
      {may(live, "Job/List") && <RecentFailures live={live} />}
      {may(live, "Console/History") && <LastHour nowMs={nowMs} />}
      <Card title="Queue">
        <Table heads={["Priority class", "Waiting", "Median wait", "p95 wait"]} none={noQueue}
          rows={queue?.classes.map((c) => [className(c.class), c.waiting, ...[c.waitP50Ms, c.waitP95Ms].map((ms) => (c.waitP95Ms ? duration(ms) : "–"))]) ?? []} />
      </Card>
      <Card title="Running">
        <Table heads={["Device", "Job", "Time left"]} none={noQueue || "No job is running."}
          rows={running.slice(0, runningShown).map((d) => keyed(`${d.name} ${d.job}`, [d.name, d.job ? <JobLink id={d.job} /> : "not shown", d.leftMs ? timeLeft(d.leftMs) : unknown]))} />
        {running.length > runningShown && <p><a href="#fleet">{running.length - runningShown} more</a></p>}
      </Card>
      {may(live, "Job/List") && <NewestJobs live={live} />}
    </>
  );
}
