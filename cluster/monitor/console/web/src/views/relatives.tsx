import { useCall } from "../client";
import type { Job } from "../contracts";
import { lasted, stateName } from "../format";
import { type Live, may, stateStamp } from "../live";
import { isMissing } from "../lookup";
import { Card, circuitOf, JobLink, Mark, pageRows } from "../parts";
import { keyed, Table } from "../table";
import { AggregationTable } from "./aggregations";

/** The one or two jobs whose proofs a node of an aggregation verifies. */
export function Children({ live, ids }: { live: Live; ids: string[] }) {
  const answers = [useCall("Job/Get", { id: ids[0] }), useCall("Job/Get", ids.length > 1 && { id: ids[1] })];
  return (
    <Card title="Children" wide>
      <Table heads={["Job", "State", "Circuit", "Device", "Duration"]} none=""
        rows={ids.map((id, i) => {
          const { answer, problem } = answers[i]!, job = answer?.job;
          if (!job) return keyed(i, [<JobLink id={id} />, isMissing(problem) ? <Mark is="expired" /> : problem?.message, "", "", ""]);
          return keyed(i, [<JobLink id={id} />, <Mark is={stateName(job.state)} />, circuitOf(job), job.device, lasted(job, live.status.nowMs)]);
        })} />
    </Card>
  );
}

/** The newest aggregations that have a job as an input or as a node. */
export function Uses({ live, job }: { live: Live; job: Job }) {
  const found = useCall("Aggregate/List", may(live, "Aggregate/List") && { job: job.id, limit: pageRows }, stateStamp(live)).answer?.aggregations;
  return found?.length ? <Card title="Aggregations that contain this job" wide><AggregationTable of={found} nowMs={live.status.nowMs} none="" /></Card> : null;
}
