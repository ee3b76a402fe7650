import { useText } from "../address";
import { useCall } from "../client";
import type { CircuitSettings } from "../contracts";
import { bits, hasProof, hex, moment, typicalDuration } from "../format";
import { jobStamp, type Live, stateStamp } from "../live";
import { Card, CircuitLink, Field, Pages, pageRows, Remedy, Trouble, usePage } from "../parts";
import { keyed, Table } from "../table";

// The tables, bits and durations come from this many of the newest jobs.
const recentJobs = 100;

function policy({ enabled, floorConjecturedBits, floorProvenBits }: CircuitSettings): string {
  if (!enabled) return "This cluster does not accept users' circuits.";
  return `A job needs at least ${floorConjecturedBits} conjectured and ${floorProvenBits} proven bits of security.`;
}

function howToRegister(settings?: CircuitSettings | null): string {
  const register = "register a circuit with 'rpp-node circuits register FILE'";
  return settings?.enabled ? register : `have an operator run 'rpp-node circuits enable', and then ${register}`;
}

export function Circuits({ live }: { live: Live }) {
  const [search, setSearch] = useText("search", { resets: "row" });
  const { answer, problem } = useCall("Circuit/List", {}, stateStamp(live));
  const recent = useCall("Job/List", { family: "registered", limit: recentJobs }, jobStamp(live));
  const jobs = recent.answer?.jobs ?? [];
  const words = search.trim().toLowerCase();
  const found = answer?.circuits
    .filter((c) => hex(c.fingerprint).startsWith(words) || c.name.toLowerCase().includes(words) || c.tenant === words)
    .sort((a, b) => +b.lastUsedMs - +a.lastUsedMs);
  const [first, setFirst] = usePage("row", found?.length ?? 0);
  return (
    <Card title="Registered circuits, last used first" wide>
      <search class="row">
        <Field label={live.viewer.tenant ? "Name or fingerprint" : "Name, fingerprint or tenant"} value={search} set={setSearch} />
      </search>
      <Trouble problem={problem ?? recent.problem} />
      <Table heads={["Circuit", "Tenant", "Tables", "Bits", "Jobs", "Median duration", "Last used"]} none={words ? "No circuit matches." : "No circuit is registered."}
        rows={found?.slice(first, first + pageRows).map((c) => {
          const own = jobs.filter((j) => j.spec?.keyFingerprint === c.fingerprint && j.spec.tenant === c.tenant);
          const proved = own.find(hasProof);
          return keyed(`${c.tenant}/${c.fingerprint}`, [
            <CircuitLink tenant={c.tenant} fingerprint={c.fingerprint} name={c.name} />, c.tenant, own[0]?.spec?.logHeights.length, proved && bits(proved),
            `${c.liveJobs} unfinished, ${c.finishedJobs} ended`, typicalDuration(own), moment(c.lastUsedMs),
          ]);
        })} />
      {answer?.circuits.length === 0 && <Remedy text={howToRegister(answer.settings)} flags={live.viewer.flags} />}
      <Pages first={first} count={found?.length ?? 0} set={setFirst} />
      <p class="quiet">Tables, bits and durations come from the {recentJobs} newest jobs of all listed circuits. {answer?.settings && policy(answer.settings)}</p>
    </Card>
  );
}
