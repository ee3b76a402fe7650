import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { useCall } from "../client";
import { brief, fromHex, hex, lasted, moment, stateName, stateOf, unfinished, visible } from "../format";
import { jobStamp, type Live, may } from "../live";
import { Card, Circuit, Field, JobLink, Mark, Program, Trouble } from "../parts";
import { Table } from "../table";
import { Submit } from "./submit";

const states = ["accepted", "running", "assembled", "released", "failed", "cancelled", "quarantined"];
const limit = 20;
// If this many rows arrive at once, the list moves too fast to read. It then stops adding rows, and only the job states are updated.
const rushing = 5;

/** The ID, if there is one, is the fingerprint of the circuit whose jobs are listed at first. */
export function Jobs({ live, id }: { live: Live; id: string }) {
  const [filter, setFilter] = useState({ search: "", state: "", family: "", tenant: "", circuit: id });
  const [pages, setPages] = useState<string[]>([]);
  const bind = (name: keyof typeof filter) => ({
    value: filter[name],
    set: (value: string) => {
      setFilter({ ...filter, [name]: value });
      setPages([]);
    },
  });
  const { answer, problem } = useCall("Job/List", {
    search: filter.search.trim(), family: filter.family, tenant: filter.tenant.trim().toLowerCase(), limit, page: pages.at(-1),
    circuitFingerprint: fromHex(filter.circuit), state: stateOf(filter.state),
  }, jobStamp(live));
  const before = useRef(answer);
  useEffect(() => {
    const known = before.current?.jobs.map((j) => j.id);
    if (known && answer?.page && !pages.length && answer.jobs.filter((j) => !known.includes(j.id)).length >= rushing) setPages([answer.page]);
    before.current = answer;
  }, [answer]);
  const submit = useMemo(() => may(live, "Job/Submit") && <Submit live={live} />, [live.viewer]);
  const circuits = useCall("Circuit/List", may(live, "Circuit/List") && {}).answer?.circuits;
  const labels = useMemo(() => {
    const all: Record<string, string> = id ? { [id]: id.slice(0, 12) } : {};
    for (const c of circuits ?? []) all[hex(c.fingerprint)] = `${hex(c.fingerprint).slice(0, 12)} ${visible(c.name)}`;
    return all;
  }, [circuits]);
  const filters = useMemo(() => (
    <search class="row filters">
      <Field label="Job or idempotency key" {...bind("search")} />
      <Field label="State" options={states} empty="any" {...bind("state")} />
      <Field label="Family" options={[...live.viewer.families, "aggregate"]} empty="any" {...bind("family")} />
      {Object.keys(labels).length > 0 && <Field label="Circuit" options={Object.keys(labels)} labels={labels} empty="any" {...bind("circuit")} />}
      {!live.viewer.tenant && <Field label="Tenant" {...bind("tenant")} />}
    </search>
  ), [filter, labels, live.viewer]);
  const table = useMemo(() => (
    <Table layout="jobs" heads={["Job", "State", "Duration", "Circuit", "Tenant", "Key", "Accepted"]} none={answer?.nextPage ? "No job on this page matches. Choose Older to search further." : "No job matches."}
      rows={answer?.jobs.map((j) => [
        <JobLink id={j.id} />, <Mark is={stateName(j.state)} />, <div class="lasted">{lasted(j, live.status.nowMs)}</div>,
        j.spec?.family === "registered" ? <Circuit of={j.spec} /> : <Program family={j.spec?.family} variant={j.spec?.variant} />,
        j.subscriptions.map((s) => s.tenant).join(", "), j.subscriptions.map((s) => brief(s.idempotencyKey)).join(", "), moment(j.acceptedMs),
      ])} />
  ), [answer, answer?.jobs.some((j) => unfinished(j.state)) && Math.floor(+live.status.nowMs / 5e3)]);
  return (
    <>
      {submit}
      <Card title={pages.length ? "Jobs, newest first (newer jobs exist)" : "Jobs, newest first"} wide>
        {filters}
        <Trouble problem={problem} />
        {table}
        <div class="row">
          <button disabled={!pages.length} onClick={() => setPages(pages.slice(0, -1))}>Newer</button>
          <button disabled={!answer?.nextPage} onClick={() => setPages([...pages, answer!.nextPage])}>Older</button>
        </div>
      </Card>
    </>
  );
}
