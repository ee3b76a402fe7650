import { useMemo, useRef } from "preact/hooks";
import { useIndex } from "../address";
import { hex, lasted, visible } from "../format";
import { Card, Mark, Program } from "../parts";
import { keyed, Table } from "../table";
import { type Branch, drawnInputs, drawnJoins, inputsBelow, nameOf, range, surrounding } from "../tree";
import { Overview } from "./overview";

const listedJobs = 10;
const broken = (b: Branch) => b.state === "failed" || b.state === "quarantined" || b.state === "cancelled";
const hasJob = (b: Branch) => b.entry.state !== "JOB_STATE_UNSPECIFIED";

interface SubtreeProps {
  b: Branch;
  /** The number of levels of joins that are still drawn. */
  joins: number;
  nowMs: string;
  show: (b: Branch) => void;
}

/** A list item with the entry's box and a list of its children. A screen reader reads the nesting, and the style draws the edges. */
function Subtree({ b, joins, nowMs, show }: SubtreeProps) {
  const { entry } = b, input = entry.kind === "input", join = entry.kind === "join";
  const time = hasJob(b) && lasted(entry, nowMs), folded = join && !joins;
  // The kind and the inputs at a place never change, and an update changes few boxes.
  const box = useMemo(() => {
    const name = <>{input ? range(b) : entry.kind}{!input && <span class="unseen"> of {range(b)}</span>}</>;
    return (
      <div class={input ? "entry input" : "entry"} data-state={b.state}>
        <div>{hasJob(b) ? <a href={`#job/${hex(entry.job)}`}>{name}</a> : <span>{name}</span>} <Mark is={b.state} /></div>
        {time && (
          <div class="quiet">
            <span>{visible(entry.device)}</span> <span class="whole">{entry.attempts > 1 && `${entry.attempts} attempts, `}{time}</span>
          </div>
        )}
        {entry.family && <p class="quiet"><Program family={entry.family} variant={entry.variant} />{entry.loose && ", loose"}</p>}
      </div>
    );
  }, [b.state, time, entry.job, entry.device, entry.attempts, entry.family, entry.variant, entry.loose]);
  const button = useMemo(() => folded && (
    <ul>
      <li>
        <button class="entry folded" onClick={() => show(b)}>
          <span>Show {range(b)}</span> <span class="quiet">{b.proved} of {b.size} jobs proved</span>
          <progress aria-hidden="true" max={b.size} value={b.proved} />
        </button>
      </li>
    </ul>
  ), [folded, b.proved]);
  return (
    <li>
      {box}
      {button || (b.children.length > 0 && <ul>{b.children.map((child) => <Subtree key={child.place} b={child} joins={joins - +join} nowMs={nowMs} show={show} />)}</ul>)}
    </li>
  );
}

/** Draws the subtree at a place, or the whole tree. A tree that is too large for that also gets an overview and a list of its active jobs. */
export function Diagram({ all, start, nowMs }: { all: Branch[]; start: number; nowMs: string }) {
  const [place, setPlace] = useIndex("subtree", start);
  const heading = useRef<HTMLHeadingElement>(null);
  const root = all.at(-1)!, top = all[place] ?? root, large = inputsBelow(root) > drawnInputs;
  const show = (b: Branch) => {
    setPlace(b.place);
    heading.current?.focus();
  };
  const active = large ? [...all.filter(broken), ...all.filter((b) => b.state === "running")] : [];
  return (
    <>
      <Card title="Tree" wide>
        {large && (
          <>
            <Overview all={all} top={top} show={show} />
            <div class="row">
              <h3 ref={heading} tabIndex={-1}>{top === root ? "Tree" : "Subtree"} of {range(top)}</h3>
              <button disabled={top === root} onClick={() => show(top.parent!)}>Up one level</button>
              <button disabled={top === root} onClick={() => show(root)}>Whole tree</button>
            </div>
          </>
        )}
        <ul class="tree" aria-label={`Tree of ${range(top)}`}><Subtree key={top.place} b={top} joins={drawnJoins} nowMs={nowMs} show={show} /></ul>
        <p class="quiet">
          A lift verifies one input, a join verifies two nodes, an adopt verifies an aggregate of an earlier release, and a seal makes the result small.
          Each link opens a job with its timeline. A time lasts from the acceptance of the job to its end.
        </p>
      </Card>
      {active.length > 0 && (
        <Card title="Failed, cancelled and running jobs" wide>
          <Table heads={["Job", "State", "Device", "Time", "Position"]} none=""
            rows={active.slice(0, listedJobs).map((b) => keyed(b.place, [
              <a href={`#job/${hex(b.entry.job)}`}>{nameOf(b)}</a>, <Mark is={b.state} />, b.entry.device, lasted(b.entry, nowMs),
              <button class="small" aria-label={`Show in the tree: ${nameOf(b)}`} onClick={() => show(surrounding(b))}>Show in the tree</button>,
            ]))} />
          {active.length > listedJobs && <p class="quiet">{active.length - listedJobs} more are not listed.</p>}
        </Card>
      )}
    </>
  );
}
