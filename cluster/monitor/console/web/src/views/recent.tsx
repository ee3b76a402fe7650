import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { useCall } from "../client";
import { clock, tenantsOf } from "../format";
import { JobTable } from "../jobtable";
import { type Live, slowJobStamp, whyUnknown } from "../live";
import { Card, circuitOf, JobLink, Trouble } from "../parts";
import { keyed, Table } from "../table";

const limit = 5;
const dayMs = 864e5;
// A job can fail for one tenant only, which the cluster does not count. The failures are therefore also read at this interval.
const failuresEveryMs = 30e3;

/** The newest jobs that have failed or were quarantined during the last day. */
export function RecentFailures({ live }: { live: Live }): VNode {
  const why = whyUnknown(live, "queue"), { nowMs, queue } = live.status;
  const stamp = `${queue?.failed} ${Math.floor(+nowMs / failuresEveryMs)}`;
  const failed = useCall("Job/List", !why && { state: "JOB_STATE_FAILED", limit }, stamp);
  const quarantined = useCall("Job/List", !why && { state: "JOB_STATE_QUARANTINED", limit }, stamp);
  const table = useMemo(() => {
    const all = failed.answer && quarantined.answer && [...failed.answer.jobs, ...quarantined.answer.jobs];
    const jobs = why ? [] : all?.filter((j) => +j.finishedMs > +nowMs - dayMs).sort((a, b) => +b.finishedMs - +a.finishedMs);
    return (
      <Table layout="failures" heads={["Job", "Circuit", "Tenant", "Ended", "Reason"]} none={why || "No recent job has failed."}
        rows={jobs?.slice(0, limit).map((j) => keyed(j.id, [
          <JobLink id={j.id} />, circuitOf(j), tenantsOf(j), clock(j.finishedMs, nowMs), `${j.reason} (${j.code})`,
        ]))} />
    );
  }, [why, failed.answer, quarantined.answer]);
  return <Card title="Recent failures" wide><Trouble problem={failed.problem ?? quarantined.problem} />{table}</Card>;
}

export function NewestJobs({ live }: { live: Live }): VNode {
  const why = whyUnknown(live, "queue");
  const { answer, problem } = useCall("Job/List", !why && { limit, withWorkers: true }, slowJobStamp(live));
  const table = useMemo(() => <JobTable jobs={why ? [] : answer?.jobs} nowMs={live.status.nowMs} none={why || "There is no job."} />, [why, answer]);
  return <Card title="Newest jobs" wide><Trouble problem={problem} />{table}</Card>;
}
