import { useEffect, useMemo, useState } from "preact/hooks";
import { Act } from "../act";
import { useText } from "../address";
import { useCall } from "../client";
import type { Tenant as TenantState, User } from "../contracts";
import { moment, person, size, visible } from "../format";
import { jobStamp, type Live, may } from "../live";
import { Card, Facts, Field, Mark, Pages, pageRows, TenantLink, Trouble, usePage } from "../parts";
import { keyed, Table } from "../table";
import { Usage } from "./usage";

/** Shows how much of a limit is used. A limit of 0 means that there is no limit. */
const Use = ({ used, limit = 0, unit = String }: { used: number; limit?: number; unit?: (value: number) => string }) => (
  <div class={unit === String ? "use count" : "use"}>
    <span class="whole">{unit(used)}</span> <span class="quiet whole">{limit ? `of ${unit(limit)}` : "(no limit)"}</span> {limit > 0 && used >= limit && <Mark is="full" />}
    {limit > 0 && <i style={{ backgroundSize: `${Math.min((100 * used) / limit, 100)}% 100%` }} />}
  </div>
);

const figureNames = ["State", "Weight", "Unfinished jobs", "Devices", "Stored"];
const figuresOf = (t: TenantState) => [
  <Mark is={t.suspended ? "suspended" : "active"} />, t.limits?.weight, <Use used={t.unfinishedJobs} limit={t.limits?.jobs} />,
  <Use used={t.devices} limit={t.limits?.devices} />, <Use used={+t.storedBytes} limit={+(t.limits?.storedBytes ?? 0)} unit={size} />,
];

function Users({ title, users }: { title: string; users: User[] }) {
  const [first, setFirst] = usePage("user-row", users.length);
  return (
    <Card title={title} wide>
      <Table heads={["User", "Role", "Joined"]} none="There are no users."
        rows={users.slice(first, first + pageRows).map((u) => keyed(`${u.name} ${u.joinedMs}`, [u.name, <span class="whole">{u.role}</span>, moment(u.joinedMs)]))} />
      <Pages first={first} count={users.length} set={setFirst} />
    </Card>
  );
}

function Actions({ live, of: { name: tenant, suspended } }: { live: Live; of: TenantState }) {
  const [typed, setTyped] = useState("");
  useEffect(() => setTyped(""), [suspended]); // A reason belongs to one suspension.
  const reason = typed.trim();
  return (
    <div class="row wide">
      {!suspended && may(live, "Tenant/Suspend") && <Field label="Reason for a suspension" value={typed} set={setTyped} />}
      {suspended ? (
        <Act live={live} label="Resume" name="Tenant/Suspend" request={{ tenant, resume: true }} command={["tenants", "resume", tenant]} operand={tenant}
          effect={`The cluster will accept new work from ${tenant} again. If dual control is on, this action needs approval.`} />
      ) : (
        <Act live={live} label="Suspend" disabled={!reason} name="Tenant/Suspend" request={{ tenant, reason }} command={["tenants", "suspend", tenant, `--reason=${reason}`]} operand={tenant}
          effect={`The cluster will refuse new jobs, aggregations and circuits of ${tenant}, and give your reason in each refusal. Accepted jobs continue.`} />
      )}
      <Act live={live} label="Cancel all jobs" title={`Cancel all jobs of ${tenant}`} destroys={tenant} name="Tenant/CancelJobs" request={{ tenant }} command={["tenants", "cancel", tenant]} operand={tenant}
        effect={`This cancels all unfinished jobs and aggregations of ${tenant}. A job that another tenant has also requested continues for that tenant.`}
        said={({ cancelled }) => `Jobs cancelled: ${cancelled}.`} />
    </div>
  );
}

/** One tenant. The ID is its name. */
export function Tenant({ live, id }: { live: Live; id: string }) {
  const { answer, problem } = useCall("Tenant/List", { tenant: id }, jobStamp(live));
  const t = answer?.tenants.find((one) => one.name === id);
  if (!answer || !t) return <Trouble problem={problem} />;
  const bytes = { Witnesses: t.witnessBytes, Proofs: t.proofBytes, Circuits: t.circuitBytes, Reserved: t.reservedBytes };
  return (
    <>
      <Facts large of={[["Name", t.name], ...figuresOf(t).map((figure, i): [string, typeof figure] => [figureNames[i]!, figure])]} />
      <Trouble problem={problem} />
      {t.suspended && <p class="trouble wide">Suspended at {moment(t.suspendedMs)} by {visible(person(t.suspendedBy))}. The reason is: {visible(t.suspendedReason)}</p>}
      <Actions live={live} of={t} />
      <Usage tenant={id} nowMs={live.status.nowMs} />
      <Users title="Users" users={answer.users} />
      <Card title="Stored on each voter" wide><Facts of={Object.entries(bytes).map(([name, value]) => [name, size(+value)])} /></Card>
    </>
  );
}

function AllTenants({ live }: { live: Live }) {
  const [search, setSearch] = useText("search", { resets: "row" });
  const { answer, problem } = useCall("Tenant/List", {}, jobStamp(live));
  const words = search.trim().toLowerCase();
  const found = useMemo(() => answer?.tenants.filter((t) => t.name.includes(words)), [answer, words]);
  const [first, setFirst] = usePage("row", found?.length ?? 0);
  const table = useMemo(() => (
    <Table layout="tiled" heads={["Tenant", ...figureNames, "Users"]} none={words ? "No tenant matches." : "There is no tenant. A tenant exists as soon as a validator joins under its name."}
      rows={found?.slice(first, first + pageRows).map((t) => keyed(t.name, [<TenantLink name={t.name} />, ...figuresOf(t), t.users]))} />
  ), [found, first]);
  const users = useMemo(() => answer && <Users title="Operators and auditors" users={answer.users.filter((u) => !u.tenant)} />, [answer]);
  return (
    <>
      <Card title="Tenants and their limits" wide>
        {(search || (answer?.tenants.length ?? 0) > pageRows) && (
          <search class="row">
            <Field label="Name" value={search} set={setSearch} />
          </search>
        )}
        <Trouble problem={problem} />
        {table}
        <Pages first={first} count={found?.length ?? 0} set={setFirst} />
        <p class="quiet">A tenant's page has its users and actions. <code>rpp-node tenants set</code> changes weights and limits.</p>
      </Card>
      <Usage tenant="" nowMs={live.status.nowMs} />
      {users}
    </>
  );
}

/** A validator sees its own tenant in place of the list. */
export const Tenants = ({ live }: { live: Live }) => (live.viewer.tenant ? <Tenant live={live} id={live.viewer.tenant} /> : <AllTenants live={live} />);
