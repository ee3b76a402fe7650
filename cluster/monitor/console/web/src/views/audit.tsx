import { useState } from "preact/hooks";
import { Act } from "../act";
import { useFlag, useText } from "../address";
import { useCall } from "../client";
import { brief, moment } from "../format";
import { type Live, may, stateStamp } from "../live";
import { Card, Field, JobLink, Mark, Trouble } from "../parts";
import { keyed, Table } from "../table";
import { FamilyActions } from "./actions";

function Approvals({ live }: { live: Live }) {
  const { answer, problem } = useCall("Control/GetControl", {}, stateStamp(live));
  return (
    <Card title="Dual control" wide>
      <Trouble problem={problem} />
      <Table heads={["Request", "Requested by", "Approved by", "Expires", "Action"]}
        none={answer?.approvers.length ? `Dual control is on. Dangerous commands need two of these approvers: ${answer.approvers.join(", ")}. No request is waiting.` : "Dual control is off. Any operator can run dangerous commands without approval."}
        rows={answer?.requests.map(({ id, act, by, consents, untilMs, approved }) => keyed(id, [act, by, consents.join(", "), moment(untilMs), <>
          {approved ? "Approved. " : <Act live={live} label="Approve" name="Control/Approve" request={{ id }} command={["cluster", "dual-control", "approve", id]}
            effect={`You allow ${by} to run this command once: ${act}. Your approval does not run the command.`} />}
          <Act live={live} label="Reject" name="Control/Reject" request={{ id }} command={["cluster", "dual-control", "reject", id]} effect={`You reject this request: ${act}.`} />
        </>]))} />
    </Card>
  );
}

const links = (jobs: string[]) => jobs.map((job) => <> <JobLink id={job} /></>);

function Incidents({ live }: { live: Live }) {
  const { answer, problem } = useCall("Incident/ListIncidents", {}, stateStamp(live));
  return (
    <Card title="Incidents" wide>
      <Trouble problem={problem} />
      <Table heads={["Incident", "Family", "Reason", "Invalid proofs", "State"]} none="No incident has been recorded."
        rows={answer?.incidents.map(({ id, family, reason, suspects, aggregates, proofs, checkedMs, liftedMs }) => keyed(id, [
          id, family, reason, <div>
            {+checkedMs ? <>{suspects.length} of {proofs}{links(suspects)}</> : "not checked yet"}
            {aggregates.length > 0 && <details><summary>Aggregates in doubt: {aggregates.length}</summary>{links(aggregates)}</details>}
          </div>, +liftedMs ? `lifted ${moment(liftedMs)}` : <>
            <Mark is="frozen" /> <Act live={live} label="Lift" name="Incident/Lift" request={{ id }} command={["incident", "lift", id]} operand={id}
              effect={`The cluster resumes ${family} jobs, unless another incident also freezes this family. If dual control is on, this action needs approval.`} />
          </>]))} />
    </Card>
  );
}

function Log({ live: { status } }: { live: Live }) {
  const [search, setSearch] = useText("search");
  const [routine, setRoutine] = useFlag("routine");
  // Reading every voter's log is expensive, so it happens at most every five seconds. A record may appear shortly after its commit.
  const round = Math.floor(+status.nowMs / 5e3);
  const [seen] = useState({ index: "", round });
  if (seen.index !== status.commitIndex) Object.assign(seen, { index: status.commitIndex, round });
  const { answer, problem } = useCall("Console/Audit", { search: search.trim(), routine }, Math.min(round, seen.round + 1));
  if (answer?.missing.length) seen.round = round; // ask those voters again
  return (
    <Card title="Audit log" wide>
      <search class="row">
        <Field label="Search the voters' latest records" value={search} set={setSearch} />
        <button aria-pressed={routine} onClick={() => setRoutine(!routine)}>Include routine records</button>
      </search>
      <Trouble problem={problem} />
      {!!answer?.missing.length && <p>The newest records of {answer.missing.join(", ")} could not be read.</p>}
      <Table layout="audit" heads={["Time", "Action", "Subject", "Actor", "Detail", "Record"]} none="No recent record matches. Use 'rpp-node audit export' to get all records."
        rows={answer?.records.map((r) => [moment(r.atMs), r.action, brief(r.subject), brief(r.actor), brief(r.detail), `${r.node} #${r.sequence}`])} />
    </Card>
  );
}

export const Audit = ({ live }: { live: Live }) => (
  <>
    {may(live, "Console/Contain") && <FamilyActions live={live} />}
    <Approvals live={live} />
    <Incidents live={live} />
    <Log live={live} />
  </>
);
