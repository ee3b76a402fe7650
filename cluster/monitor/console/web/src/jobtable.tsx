import type { VNode } from "preact";
import type { Job } from "./contracts";
import { brief, clock, hex, lasted, stateName, tenantsOf, unknown, visible } from "./format";
import { circuitOf, JobLink, Mark, NodeLink } from "./parts";
import { progressText } from "./progress";
import { keyed, type Sorting, Table } from "./table";

/** A list names this many workers of a split job, and counts the rest. */
const workersNamed = 2;

/** Links to nodes. The names are one string, separated by spaces, so that a table can tell that the cell has not changed. */
export function NodeLinks({ names, most = Infinity }: { names: string; most?: number }): VNode {
  const all = names.split(" ").filter(Boolean);
  return (
    <>
      {all.slice(0, most).map((name, i) => <>{i > 0 && ", "}<NodeLink name={name} /></>)}
      {all.length > most && <span class="whole"> and {all.length - most} more</span>}
    </>
  );
}

const Workers = ({ names, split }: { names: string; split: boolean }): VNode => (
  <>{split && <><span class="badge">split</span> </>}<NodeLinks names={names} most={workersNamed} /></>
);

function workersCell(job: Job): VNode {
  if (job.workersUnknown) return <span class="quiet" title={`Unknown: ${visible(job.workersUnknown)}.`}>{unknown}</span>;
  return <Workers names={job.workerNames.join(" ")} split={job.workers > 1} />;
}

/** The progress stands below the circuit, because only that cell has the whole width on a phone. */
function circuitAndProgress(job: Job): VNode {
  if (!job.progress) return circuitOf(job);
  return <>{circuitOf(job)}<div class="quiet">{progressText(job.progress)}</div></>;
}

/** The idempotency keys that callers have chosen. The default key, and the key of an aggregation's node, only repeat the job's ID. */
function chosenKeys(job: Job): string {
  const id = hex(job.id);
  return job.subscriptions.map((s) => s.idempotencyKey).filter((key) => key && !key.includes(id)).map(brief).join(", ");
}

const JobName = ({ id, keys }: { id: string; keys: string }): VNode => (
  <><JobLink id={id} />{keys && <div class="quiet clipped" title={`Idempotency key: ${visible(keys)}`}>{visible(keys)}</div>}</>
);

export const JobTable = ({ jobs, nowMs, none, sorting }: { jobs?: Job[]; nowMs: string; none: string; sorting?: Sorting }): VNode => (
  <Table layout="jobs" heads={["Job", "State", "Duration", "Circuit", "Workers", "Tenant", "Accepted"]} none={none} sorting={sorting}
    rows={jobs?.map((j) => keyed(j.id, [
      <JobName id={j.id} keys={chosenKeys(j)} />, <Mark is={stateName(j.state)} />, <div class="lasted">{lasted(j, nowMs)}</div>, circuitAndProgress(j),
      workersCell(j), tenantsOf(j), clock(j.acceptedMs, nowMs),
    ]))} />
);

interface JobPagesProps {
  /** The tokens of the pages that were opened after the first page. */
  pages: string[];
  next?: string;
  set: (pages: string[]) => void;
  /** The list is not in the order of time. */
  sorted?: boolean;
}

export const JobPages = ({ pages, next, set, sorted }: JobPagesProps): VNode => (
  <div class="row">
    <button disabled={!pages.length} onClick={() => set(pages.slice(0, -1))}>{sorted ? "Previous" : "Newer"}</button>
    <button disabled={!next} onClick={() => set([...pages, next!])}>{sorted ? "Next" : "Older"}</button>
  </div>
);
