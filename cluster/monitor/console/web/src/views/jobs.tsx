import type { VNode } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { usePageTokens, useText } from "../address";
import { useCall } from "../client";
import { fromHex, hex, stateOf, unfinished, visible } from "../format";
import { JobPages, JobTable } from "../jobtable";
import { jobStamp, type Live, may, slowJobStamp } from "../live";
import { Card, Field, pageRows, Trouble } from "../parts";
import { SortField, useSorting } from "../table";
import { Submit } from "./submit";

const states = ["accepted", "running", "assembled", "released", "failed", "cancelled", "quarantined"];
const sortable = { State: false, Duration: true, Circuit: false, Tenant: false, Accepted: true };
/** The cluster's records do not tell these states apart, so only a sorted list has full pages of them. */
const liveStates = states.slice(0, 3);
// If this many rows arrive at once, the list moves too fast to read. It then stops adding rows, and only the job states are updated.
const rushing = 5;

const periodsMs: Record<string, number> = { "in the last hour": 36e5, "in the last day": 864e5, "in the last week": 7 * 864e5 };
const between = "between two times";
const periods = [...Object.keys(periodsMs), between];

/** Reads the value of a time field as UTC. An empty field gives 0, which sets no limit. */
const timeOf = (text: string): number => Math.max(Date.parse(`${text}Z`) || 0, 0);

interface JobListProps {
  live: Live;
  /** The fingerprint of the circuit whose jobs are listed at first, or an empty string. */
  id: string;
  /** The list is a part of another view. It is then short, is read less often, and always has the newest jobs. */
  brief?: boolean;
}

export function JobList({ live, id, brief }: JobListProps): VNode {
  const limit = brief ? pageRows / 2 : pageRows;
  const families = [...live.viewer.families, "aggregate"], resets = "page";
  const fields = {
    search: useText("search", { resets }),
    state: useText("state", { resets, among: states }),
    family: useText("family", { resets, among: families }),
    tenant: useText("tenant", { resets }),
    circuit: useText("circuit", { resets, initial: id }),
    period: useText("period", { resets, among: periods }),
    from: useText("from", { resets }),
    to: useText("to", { resets }),
  };
  const filter = Object.fromEntries(Object.entries(fields).map(([name, [value]]) => [name, value])) as Record<keyof typeof fields, string>;
  const bind = (name: keyof typeof fields) => ({ value: fields[name][0], set: fields[name][1] });
  const [pages, setPages] = usePageTokens();
  const sorting = useSorting("sort", sortable, { column: "Accepted", descending: true }, resets), { order } = sorting;
  const newestFirst = order.column === "Accepted" && order.descending, sorted = !newestFirst || liveStates.includes(filter.state);
  // The start of a period is fixed when the period is chosen, so that the pages stay the same.
  const [since, until] = useMemo((): [number, number] => {
    if (filter.period === between) return [timeOf(filter.from), timeOf(filter.to)];
    return [filter.period ? +live.status.nowMs - periodsMs[filter.period]! : 0, 0];
  }, [filter.period, filter.from, filter.to]);
  const { answer, problem } = useCall("Job/List", {
    search: filter.search.trim(), family: filter.family, tenant: filter.tenant.trim().toLowerCase(), limit, page: pages.at(-1),
    circuitFingerprint: fromHex(filter.circuit), state: stateOf(filter.state), sinceMs: String(since), untilMs: String(until), withWorkers: true,
    sortBy: sorted ? order.column.toLowerCase() : "", descending: order.descending,
  }, sorted || brief ? slowJobStamp(live) : jobStamp(live));
  // The table stays while another order or page is read, so that its head keeps the focus.
  const latest = useRef(answer);
  const shown = (latest.current = problem ? undefined : (answer ?? latest.current));
  const before = useRef(answer);
  useEffect(() => {
    const known = before.current?.jobs.map((j) => j.id);
    if (!brief && known && answer?.page && !pages.length && answer.jobs.filter((j) => !known.includes(j.id)).length >= rushing) setPages([answer.page]);
    before.current = answer;
  }, [answer]);
  const circuits = useCall("Circuit/List", may(live, "Circuit/List") && {}).answer?.circuits;
  const labels = useMemo(() => {
    const all: Record<string, string> = filter.circuit ? { [filter.circuit]: visible(filter.circuit.slice(0, 12)) } : {};
    for (const c of circuits ?? []) all[hex(c.fingerprint)] = `${visible(c.name)} ${hex(c.fingerprint).slice(0, 12)}`.trim();
    return all;
  }, [circuits, filter.circuit]);
  const filters = useMemo(() => (
    <search class="row filters">
      <Field label="Job or idempotency key" {...bind("search")} />
      <Field label="State" options={states} empty="any" {...bind("state")} />
      <Field label="Family" options={families} empty="any" {...bind("family")} />
      {Object.keys(labels).length > 0 && <Field label="Circuit" options={Object.keys(labels)} labels={labels} empty="any" {...bind("circuit")} />}
      {!live.viewer.tenant && <Field label="Tenant" {...bind("tenant")} />}
      <Field label="Accepted" options={periods} empty="at any time" {...bind("period")} />
      {filter.period === between && <><Field label="From (UTC)" time {...bind("from")} /><Field label="Before (UTC)" time {...bind("to")} /></>}
      <SortField {...sorting} />
    </search>
  ), [JSON.stringify(filter), labels, sorting, live.viewer]);
  const table = useMemo(() => (
    <JobTable jobs={shown?.jobs} nowMs={live.status.nowMs} sorting={sorting}
      none={shown?.nextPage ? "No job on this page matches. Choose Older to search further." : "No job matches."} />
  ), [shown, sorting, shown?.jobs.some((j) => unfinished(j.state)) && Math.floor(+live.status.nowMs / 5e3)]);
  const title = !newestFirst ? `Jobs by ${order.column.toLowerCase()}` : pages.length ? "Jobs, newest first (newer jobs exist)" : "Jobs, newest first";
  return (
    <Card title={title} wide>
      {filters}
      <Trouble problem={problem} />
      {answer?.olderLeftOut && <p>Only the newest {answer.sorted.toLocaleString("en")} matching jobs are sorted. Use the filters to reach older jobs.</p>}
      {table}
      <JobPages pages={pages} next={answer?.nextPage} set={setPages} sorted={!newestFirst} />
    </Card>
  );
}

/** The ID, if there is one, is the fingerprint of the circuit whose jobs are listed at first. */
export function Jobs({ live, id }: { live: Live; id: string }): VNode {
  const submit = useMemo(() => may(live, "Job/Submit") && <Submit live={live} />, [live.viewer]);
  return <><JobList live={live} id={id} />{submit}</>;
}
