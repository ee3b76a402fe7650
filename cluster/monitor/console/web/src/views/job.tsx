import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { Act } from "../act";
import { useCall } from "../client";
import type { Job as JobMessage, Problem } from "../contracts";
import { Download, UncheckedLeaves } from "../download";
import { bits, bothMoments, fromHex, hasProof, lasted, moment, size, stateName, unfinished, unknown, visible } from "../format";
import { NodeLinks } from "../jobtable";
import { jobStamp, led, type Live, may } from "../live";
import { isMissing, jobFinder, Lookup } from "../lookup";
import { Card, circuitOf, Facts, Mark, Trouble } from "../parts";
import { ProgressBar } from "../progress";
import { useItemName } from "../title";
import { Gantt } from "./gantt";
import { Children, Uses } from "./relatives";

const withdrawal = "This withdraws your request. The job is cancelled unless another tenant has requested the same proof.";
const cancellation = "This cancels the job for every tenant that has requested it.";
const manySpans = 500, endedMs = 15e3;

function workersFigure(job: JobMessage): [name: string, value: ComponentChildren] {
  if (job.workersUnknown) return ["Workers", unknown];
  if (job.workers > 1) return ["Workers", `split over ${job.workers}`];
  if (job.workers) return ["Worker", <NodeLinks names={job.workerNames[0]!} />];
  return ["Worker", unfinished(job.state) ? "none yet" : job.neverRan ? "none" : "none recorded"];
}

function whyNoTimeline(job: JobMessage): string {
  if (job.neverRan) return "The job never ran.";
  if (job.workersUnknown) return "The timeline is unknown.";
  return unfinished(job.state) ? "The job has not been assigned to a device yet." : "No attempt at the job is recorded.";
}

export function Job({ live, id: text }: { live: Live; id: string }) {
  const id = fromHex(text);
  // The timeline of a large group has a megabyte, so a job that has ended is fetched again only now and then.
  const ended = useRef(false);
  const { answer, problem } = useCall("Job/Get", { id, timeline: true }, ended.current && led(live.status) ? Math.floor(+live.status.nowMs / endedMs) : jobStamp(live));
  const job = answer?.job;
  ended.current = !!job && !unfinished(job.state) && (answer.timeline?.spans.length ?? 0) > manySpans;
  const statement = useCall("Console/Statement", !!job && { id }, job?.state);
  const [failed, setFailed] = useState<Problem>();
  const registered = job?.spec?.family === "registered", node = job?.spec?.family === "aggregate", stem = text.slice(0, 12);
  const circuitName = registered ? job.circuitName : job?.spec?.family;
  useItemName(circuitName && `${stem} (${circuitName})`);
  if (isMissing(problem)) return <Lookup live={live} finder={jobFinder} />; // A key may look like an ID.
  if (!job) return <Trouble problem={problem} />;
  const proved = hasProof(job), weakness = job.spec?.weakness && `Circuit version ${job.spec.version} is superseded: ${job.spec.weakness}`;
  const saved = { live, id, failed: setFailed }, workers = job.workerNames, file = stem + (node ? ".aggregate" : ".proof");
  const verify = registered ? "--circuit FILE --statement FILE" : `--chain-id ${live.status.chainId}`;
  return (
    <>
      <Facts large of={[
        ["State", <output><Mark is={stateName(job.state)} /></output>],
        ["Circuit", circuitOf(job)],
        [unfinished(job.state) ? "Time so far" : "Duration", lasted(job, live.status.nowMs)],
        workersFigure(job),
      ]} />
      {job.workersUnknown && <p class="wide">It is unknown which workers have taken part: {visible(job.workersUnknown)}.</p>}
      {job.cancelledBy && <p class="wide">The job was cancelled by {visible(job.cancelledBy)} at {moment(job.finishedMs)}.</p>}
      {job.progress && <ProgressBar of={job.progress} />}
      <Trouble problem={failed ?? (job.code ? { code: job.code, message: job.reason, remedy: job.remedy } : undefined)} />
      <div class="row wide">
        {proved && !weakness && <Download {...saved} primary label={node ? "Download aggregate" : "Verify and download proof"} name="Console/Proof" file={file} />}
        {unfinished(job.state) && (
          <Act live={live} label="Cancel job" name="Job/Cancel" request={{ id }} command={["jobs", "cancel", text]}
            effect={`${live.viewer.tenant ? withdrawal : cancellation} An aggregation fails if one of its jobs is cancelled.`} />
        )}
      </div>
      {proved && node && <UncheckedLeaves live={live} file={file} />}
      {proved && weakness && (
        <p class="wide">
          Verifiers refuse this proof, because its circuit version is superseded. If you trust its prover, fetch it with:{" "}
          <code>rpp-node jobs fetch {stem} --min-version {job.spec?.version} -o {file}</code>
        </p>
      )}
      <Card title="Timeline" wide>
        <Gantt of={answer.timeline} running={unfinished(job.state)} none={whyNoTimeline(job)} />
        {!!answer.timeline?.spans.length && may(live, "Console/Trace") && (
          <div class="row">
            <Download {...saved} label="Download timeline" name="Console/Trace" file={`${stem}.timeline.json`} />
            <p class="quiet">The file opens in Perfetto or in Chrome's trace viewer.</p>
          </div>
        )}
      </Card>
      {!!job.spec?.children.length && <Children live={live} ids={job.spec.children} />}
      <Uses live={live} job={job} />
      <Card title={proved ? "What the proof states" : "Requested statement"}>
        {!proved && <p>This job has no proof{unfinished(job.state) && " yet"}, so nothing shows that the statement is true.</p>}
        <Trouble problem={statement.problem} />
        <Facts of={statement.answer?.values.map((v) => [v.name, v.value]) ?? []} />
      </Card>
      <Card title={proved ? "Request and soundness" : "Request"}>
        <Facts of={[
          ["Job", text], ["Accepted", bothMoments(job.acceptedMs)], ["Deadline", bothMoments(job.deadlineMs)], ["Priority", job.priority || ""],
          ["Scheduler", job.decision], ["Device", unfinished(job.state) ? job.device : ""], ["Completed by", proved && job.workersUnknown ? job.device : ""],
          [job.workersUnknown ? "Known workers" : "Workers", workers.length > (job.workersUnknown ? 0 : 1) ? <NodeLinks names={workers.join(" ")} /> : ""], [node ? "Voters that checked its proof" : "Voters that verified it", job.receipts.length || ""],
          ...job.subscriptions.map((s): [string, string] => [`Idempotency key of ${s.tenant}`, s.idempotencyKey]),
          node ? ["Merkle hash", job.spec?.hash] : ["Profile", `${job.spec?.profile}, ${job.spec?.hash} tree`],
          ["Traces", registered ? `${size(+job.witnessBytes)}, ${job.spec?.attached ? "attached: the caller sends them to the worker, and no voter stores them" : "stored by the voters"}` : ""],
          ["Bits", registered && proved ? bits(job) : ""], ["Warning", job.securityWarning || weakness || ""],
        ]} />
        {proved && !node && !weakness && <p>Anyone can check the downloaded file with: <code>rpp-node verify {file} {verify}</code></p>}
        {proved && !!statement.answer?.provenBits && !job.securityWarning && !weakness && (
          <p>
            The proof has at least <b>{Math.floor(statement.answer.provenBits)} bits</b> of proven security: an attempt to prove a false statement succeeds with a probability of at most 1 in
            2<sup>{Math.floor(statement.answer.provenBits)}</sup>. {registered ? "The page of the circuit says whether the proof hides its witness." : "The proof does not hide its witness."}
          </p>
        )}
      </Card>
    </>
  );
}
