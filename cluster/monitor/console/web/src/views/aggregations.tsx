import { useState } from "preact/hooks";
import { Act } from "../act";
import { useIndex, useText } from "../address";
import { useCall } from "../client";
import type { AggregateHistory, Aggregation, Problem } from "../contracts";
import { Download, UncheckedLeaves } from "../download";
import { clock, hex, lasted, progressOf, stateOf } from "../format";
import { type Live, stateStamp } from "../live";
import { AggregationLink, Card, Field, firstWithin, JobLink, Mark, Pages, pageRows, Trouble, usePage } from "../parts";
import { keyed, Table } from "../table";

// The API lists at most this many aggregations.
const mostListed = 1000;
const states = ["running", "released", "failed", "cancelled"];

export const AggregationTable = ({ of, nowMs, none }: { of?: Aggregation[]; nowMs: string; none: string }) => (
  <Table heads={["Aggregation", "State", "Inputs released", "Nodes released", "Duration", "History", "Tenant", "Accepted"]} none={none}
    rows={of?.map((a) => keyed(`${a.tenant}/${a.id}`, [
      <><AggregationLink id={a.id} />{a.seal && <span class="quiet"> sealed</span>}</>, <Mark is={progressOf(a)} />,
      `${a.inputsReleased} of ${a.inputs}`, `${a.nodesReleased} of ${a.nodes}`, lasted(a, nowMs), a.history, a.tenant, clock(a.acceptedMs, nowMs),
    ]))} />
);

/** The heads are read only while the list is open. */
function EarlierHeads({ live, of: { tenant, name } }: { live: Live; of: AggregateHistory }) {
  const [open, setOpen] = useState(false);
  const { answer, problem } = useCall("Aggregate/GetHistory", open && { tenant, name }, stateStamp(live));
  const earlier = answer?.history?.heads.slice(1);
  return (
    <details onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>Earlier heads</summary>
      <Trouble problem={problem} />
      {earlier?.length === 0 && <p class="quiet">The cluster keeps no earlier head.</p>}
      <ul>{earlier?.map((h) => <li><JobLink id={h.job} /><p>{h.leaves} {h.leaves === 1 ? "proof" : "proofs"}, {clock(h.appendedMs, live.status.nowMs)}</p></li>)}</ul>
    </details>
  );
}

function Histories({ live, tenant }: { live: Live; tenant: string }) {
  const [failed, setFailed] = useState<Problem>();
  const { answer, problem } = useCall("Aggregate/ListHistories", { tenant }, stateStamp(live));
  const [first, setFirst] = usePage("history-row", answer?.histories.length ?? 0);
  return (
    <Card title="Histories" wide>
      <Trouble problem={failed ?? problem} />
      <Table heads={["History", "Tenant", "Proofs covered", "Head", "Updated", "Actions"]} none="There is no history. A history is a named aggregate that grows with each aggregation."
        rows={answer?.histories.slice(first, first + pageRows).map((h) => keyed(`${h.tenant}/${h.name}`, [
          h.name, h.tenant, h.leaves,
          <div>
            {h.head ? <JobLink id={h.head.id} /> : "none yet"}
            {h.appending && <p>appending <AggregationLink id={h.appending} /></p>}
            {h.head && <EarlierHeads live={live} of={h} />}
          </div>,
          clock(h.updatedMs, live.status.nowMs),
          <div class="row">
            {h.head && <Download live={live} label="Download" name="Console/Proof" id={h.head.id} file={`${hex(h.head.id).slice(0, 12)}.aggregate`} failed={setFailed} />}
            <Act live={live} label="Remove" destroys={h.name} name="Aggregate/RemoveHistory" request={{ tenant: h.tenant, name: h.name }}
              command={["validator", "histories", "remove", h.name, ...(live.viewer.tenant ? [] : [`--tenant=${h.tenant}`])]} operand={h.name}
              effect="The head of the history will then expire like any other job. Download the head first if you want to keep it." />
          </div>,
        ]))} />
      <Pages first={first} count={answer?.histories.length ?? 0} set={setFirst} />
      {answer?.histories.some((h) => h.head) && <UncheckedLeaves live={live} file="FILE" />}
    </Card>
  );
}

export function Aggregations({ live }: { live: Live }) {
  const [state, setState] = useText("state", { among: states, resets: "row" });
  const [typed, setTyped] = useText("tenant", { resets: "row history-row" });
  const [wanted, setFirst] = useIndex("row");
  const tenant = typed.trim().toLowerCase(), requested = Math.min(wanted, mostListed - pageRows);
  const { answer, problem } = useCall("Aggregate/List", { tenant, state: stateOf(state), limit: requested + pageRows }, stateStamp(live));
  const first = answer ? firstWithin(requested, answer.total, pageRows) : requested;
  return (
    <>
      <Card title="Aggregations, newest first" wide>
        <search class="row filters">
          <Field label="State" options={states} empty="any" value={state} set={setState} />
          {!live.viewer.tenant && <Field label="Tenant" value={typed} set={setTyped} />}
        </search>
        <Trouble problem={problem} />
        <AggregationTable of={answer?.aggregations.slice(first)} nowMs={live.status.nowMs}
          none={state || tenant ? "No aggregation matches." : "There is no aggregation. An aggregation turns the proofs of many jobs into one proof."} />
        <Pages first={first} count={answer ? Math.min(answer.total, mostListed) : first && mostListed} set={setFirst} />
      </Card>
      <Histories key={tenant} live={live} tenant={tenant} />
    </>
  );
}
