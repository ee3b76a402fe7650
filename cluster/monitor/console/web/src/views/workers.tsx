import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { useIndex, useText } from "../address";
import type { NodeUpdate } from "../contracts";
import { byName, size, unknown, visible } from "../format";
import { type Live, whyUnknown } from "../live";
import { Card, Field, firstWithin, JobLink, Mark, NodeLink, Pages } from "../parts";
import { keyed, type Order, SortField, Table, useSorting } from "../table";
import { outdated, stateOf } from "./nodes";

/** A voter with devices proves like a worker. */
export const isProver = (n: NodeUpdate): boolean => n.role === "worker" || n.devices.length > 0;

function devicesOf(n: NodeUpdate): string {
  const kinds = [...new Set(n.devices.map((d) => d.kind))];
  return kinds.map((kind) => `${n.devices.filter((d) => d.kind === kind).length} × ${kind}`).join(", ");
}

/** Says what the devices do, such as "running" or "2 running, 1 idle". */
function activityOf(n: NodeUpdate): string {
  const states = [...new Set(n.devices.map((d) => d.state))];
  return states.length > 1 ? states.map((state) => `${n.devices.filter((d) => d.state === state).length} ${state}`).join(", ") : (states[0] ?? unknown);
}

/** The value by which each column is sorted. Figures that are not known come before 0. */
const values: Record<string, (n: NodeUpdate) => string | number> = {
  "Worker": (n) => n.name,
  "State": stateOf,
  "Devices": devicesOf,
  "Activity": activityOf,
  "Busy": (n) => (n.measured ? n.busyPercent : -1),
  "Proofs per hour": (n) => (n.measured ? n.proofsPerHour : -1),
  "Memory in use": (n) => n.residentBytes,
  "Version": (n) => n.version,
};
const heads = Object.keys(values);
const columns = Object.fromEntries(heads.map((name) => [name, /^(Busy|Proofs|Memory)/.test(name)]));

/** The cluster lists its nodes by name, so a stable sort keeps workers with equal values in that order. */
function sorted(nodes: NodeUpdate[], { column, descending }: Order): NodeUpdate[] {
  if (column === "Worker") return descending ? nodes.toReversed() : nodes;
  const keyed = nodes.map((n) => ({ n, value: values[column]!(n) })), sign = descending ? -1 : 1;
  keyed.sort((a, b) => sign * (typeof a.value === "number" ? a.value - (b.value as number) : byName(a.value, b.value as string)));
  return keyed.map(({ n }) => n);
}

const Doing = ({ text, job }: { text: string; job: string }): VNode => <div class="cell">{visible(text)} {job && <JobLink id={job} />}</div>;
const Busy = ({ percent }: { percent: number }): VNode => <div class="cell gauge" style={{ backgroundSize: `${percent}% 3px` }}>{`${percent} %`}</div>;
const Figure = ({ text }: { text: string | number }): VNode => <div class="cell">{text}</div>;

export function Workers({ live, rows }: { live: Live; rows: number }): VNode {
  const resets = "worker-row";
  const [search, setSearch] = useText("worker", { resets });
  const [state, setState] = useText("worker-state", { resets });
  const [wanted, setFirst] = useIndex(resets);
  const sorting = useSorting("worker-sort", columns, { column: "Worker", descending: false }, resets), { order } = sorting;
  const all = (live.stale ? live.nodes.map(outdated) : live.nodes).filter(isProver), text = search.trim().toLowerCase();
  const found = (n: NodeUpdate): boolean => `${n.name} ${n.pool} ${n.version} ${devicesOf(n)} ${n.gpus.join(" ")}`.toLowerCase().includes(text);
  const hasState = (n: NodeUpdate): boolean => stateOf(n) === state || n.devices.some((d) => d.state === state);
  const matching = sorted(all.filter((n) => (!text || found(n)) && (!state || hasState(n))), order), first = firstWithin(wanted, matching.length, rows);
  const states = new Set(state ? [state] : []);
  for (const n of all) {
    states.add(stateOf(n));
    for (const d of n.devices) states.add(d.state);
  }
  const options = [...states].sort();
  const filters = useMemo(() => (
    <search class="row filters">
      <Field label="Name, pool or kind" value={search} set={setSearch} />
      <Field label="State or activity" options={options} empty="any" value={state} set={setState} />
      <SortField {...sorting} />
    </search>
  ), [search, state, sorting, options.join()]);
  const pages = useMemo(() => <Pages first={first} count={matching.length} rows={rows} set={setFirst} />, [first, matching.length]);
  return (
    <Card title="Workers" wide>
      {filters}
      <Table layout="workers" heads={heads} sorting={sorting} none={all.length ? "No worker matches." : whyUnknown(live, "members") || "The cluster has no worker."}
        rows={matching.slice(first, first + rows).map((n) => keyed(n.name, [
          <NodeLink name={n.name} />, <Mark is={stateOf(n)} />, devicesOf(n) || "none",
          <Doing text={activityOf(n)} job={n.devices.length === 1 && n.devices[0]!.state === "running" ? n.devices[0]!.job : ""} />,
          n.measured ? <Busy percent={n.busyPercent} /> : unknown, <Figure text={n.measured ? n.proofsPerHour : unknown} />,
          <Figure text={n.residentBytes ? size(n.residentBytes) : unknown} />, n.version || unknown,
        ]))} />
      {pages}
    </Card>
  );
}
