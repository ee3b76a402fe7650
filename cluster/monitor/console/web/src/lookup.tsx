import type { VNode } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { CurrentAddress } from "./address";
import { call, problemOf } from "./client";
import type { Job, Problem } from "./contracts";
import { hex, tenantsOf, visible } from "./format";
import type { Live } from "./live";
import { Card, pageRows, Trouble } from "./parts";
import { keyed, Table } from "./table";

/** An item that a short ID, a key or a name may stand for. */
interface Match {
  id: string;
  tenant: string;
}

/** Says how the ID in a view's address may be shortened. */
export interface Finder {
  /** Matches an ID that needs no search. */
  whole: RegExp;
  find: (text: string, live: Live) => Promise<Match[]>;
  /** The problem if nothing matches. */
  none: Problem;
}

export const isMissing = (problem?: Problem): boolean => !!problem?.code.startsWith("C401");
const isPrefix = (text: string): boolean => /^[0-9a-f]{8,64}$/i.test(text);
const begins = (id: string, text: string): boolean => isPrefix(text) && hex(id).startsWith(text.toLowerCase());

async function jobOfKey(idempotencyKey: string): Promise<Job[]> {
  try {
    return [(await call("Job/Get", { idempotencyKey })).job!];
  } catch (error) {
    if (isMissing(problemOf(error))) return [];
    throw error;
  }
}

/** A page of a search may be empty although more pages follow. */
async function searchJobs(search: string): Promise<Job[]> {
  const found: Job[] = [];
  let page = "";
  do {
    const { jobs, nextPage } = await call("Job/List", { search, page, limit: 1000 });
    found.push(...jobs.filter((j) => begins(j.id, search) || j.subscriptions.some((s) => s.idempotencyKey === search)));
    page = nextPage;
  } while (page && found.length < pageRows);
  return found;
}

export const jobFinder: Finder = {
  whole: /^[0-9a-f]{64}$/i,
  // A key belongs to a tenant, so a viewer of all tenants must search for it.
  find: async (text, { viewer }) => {
    const jobs = await (viewer.tenant && !isPrefix(text) ? jobOfKey(text) : searchJobs(text));
    return jobs.map((j) => ({ id: hex(j.id), tenant: tenantsOf(j) }));
  },
  none: { code: "C401-no-such-job", message: "No job that you may see has this ID or key.", remedy: "give at least 8 digits of the ID, or the whole key, or search the list of jobs" },
};

export const aggregationFinder: Finder = {
  whole: /^[0-9a-f]{64}(\/|$)/i,
  find: async (text) => {
    const listed = isPrefix(text) ? (await call("Aggregate/List", { idPrefix: text.toLowerCase(), limit: 1000 })).aggregations : [];
    return listed.filter((a) => begins(a.id, text)).map((a) => ({ id: hex(a.id), tenant: a.tenant }));
  },
  none: { code: "C401-no-such-job", message: "No aggregation that you may see has this ID.", remedy: "give at least 8 digits of the ID, or open the list of aggregations" },
};

/** The text is a circuit's name or the start of its fingerprint. A tenant and a slash may precede it. */
async function findCircuits(text: string): Promise<Match[]> {
  const { circuits } = await call("Circuit/List", {});
  return circuits
    .filter((c) => [text, text.replace(`${c.tenant}/`, "")].some((rest) => c.name === rest || begins(c.fingerprint, rest)))
    .map((c) => ({ id: `${c.tenant}/${hex(c.fingerprint)}`, tenant: c.tenant }));
}

export const circuitFinder: Finder = {
  whole: /\/[0-9a-f]{64}$/i,
  find: findCircuits,
  none: { code: "C412-no-such-circuit", message: "No circuit that you may see has this fingerprint or name.", remedy: "give at least 8 digits of the fingerprint, or open the list of circuits" },
};

/** The list of jobs takes a fingerprint without a tenant, or no ID at all. */
export const fingerprintFinder: Finder = {
  whole: /^([0-9a-f]{64})?$/i,
  find: async (text) => {
    const found = (await findCircuits(text)).map(({ id, tenant }) => ({ id: id.slice(-64), tenant }));
    return found.filter(({ id }, i) => found.findIndex((other) => other.id === id) === i);
  },
  none: circuitFinder.none,
};

const againMs = 3000;

/** Opens the only item that the address may stand for, or lets the user choose among several. */
export function Lookup({ live, finder }: { live: Live; finder: Finder }): VNode | null {
  const { path, id: text, replaceId } = useContext(CurrentAddress);
  const [{ matches, problem }, set] = useState<{ matches?: Match[]; problem?: Problem }>({});
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const failed = (error: unknown): void => {
      set({ problem: problemOf(error) });
      setTimeout(() => setAttempt(attempt + 1), againMs);
    };
    (text ? finder.find(text, live) : Promise.resolve([])).then((found) => (found.length === 1 ? replaceId(found[0]!.id) : set({ matches: found })), failed);
  }, [attempt]);
  if (!matches?.length) return <Trouble problem={matches ? finder.none : problem} />;
  return (
    <Card title={`Several items match ${visible(text)}`} wide>
      <Table heads={["ID", "Tenant"]} none="" rows={matches.map(({ id, tenant }) => keyed(id, [<a class="id" href={`#${path}/${id}`}>{id.slice(-64, -40)}</a>, tenant]))} />
    </Card>
  );
}
