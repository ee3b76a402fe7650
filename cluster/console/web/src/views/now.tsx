import { duration, percent, visible } from "../format";
import type { Live } from "../live";
import { Card, Facts, JobLink, Mark, Remedy, Table } from "../parts";

const runningShown = 8;

export function Now({ live: { status, findings, nodes, viewer } }: { live: Live }) {
  const { queue, capacity } = status;
  const running = nodes.flatMap((n) => n.devices).filter((d) => d.state === "running");
  return (
    <>
      <Facts large of={[
        ["Leader", status.leader || "nobody"],
        ["Nodes alive", `${nodes.filter((n) => n.liveness === "alive").length} of ${nodes.length}`],
        ["Jobs waiting", queue?.waiting ?? "?"],
        ["Oldest unproven", !queue?.classes.length ? "?" : +queue.oldestUnprovenMs ? duration(+queue.oldestUnprovenMs) : "none"],
        ["Proofs per hour", capacity ? Math.round(capacity.proofsPerHour) : "?"],
        ["Utilisation", capacity ? percent(capacity.utilisation) : "?"],
      ]} />
      <Card title="Health" wide>
        {findings.length === 0 && <p><Mark is="healthy" /> Nothing needs you.</p>}
        {findings.map((f) => (
          <div class="finding">
            <p><Mark is={f.level} /> <b>{visible(f.reason)}</b></p>
            {viewer.name && viewer.name !== "operator" ? <Remedy text={`ask an operator: ${f.remedy}`} /> : <Remedy text={f.remedy} flags={viewer.flags} />}
          </div>
        ))}
      </Card>
      <Card title="Queue">
        <Table heads={["Class", "Waiting", "Wait, median", "Wait, p95"]} none="Only a leader knows it."
          rows={queue?.classes.map((c) => [c.class, c.waiting, duration(c.waitP50Ms), duration(c.waitP95Ms)]) ?? []} />
      </Card>
      <Card title="Running">
        <Table heads={["Device", "Job", "Time left"]} none={queue?.classes.length ? "Nothing runs." : "Only a leader knows it."}
          rows={running.slice(0, runningShown).map((d) => [d.name, d.job ? <JobLink id={d.job} /> : "not shown", d.leftMs ? duration(d.leftMs) : "?"])} />
        {running.length > runningShown && <p><a href="#cluster">{running.length - runningShown} more</a></p>}
      </Card>
    </>
  );
}
