import { useMemo, useState } from "preact/hooks";
import { Act } from "../act";
import { useCall } from "../client";
import type { Problem } from "../contracts";
import { Download, UncheckedLeaves } from "../download";
import { fromHex, hex, lasted, moment, progressOf, unfinished, visible } from "../format";
import { type Live, stateStamp } from "../live";
import { Card, Facts, JobLink, Mark, Trouble } from "../parts";
import { layOut } from "../tree";
import { Diagram } from "./diagram";

// A tree is fetched every second if it has up to this many inputs, and less often if it has more.
const inputsPerSecond = 256;

/** The ID is that of an aggregation. A slash and the place of the subtree to show at first may follow. */
export function Aggregation({ live, id: path }: { live: Live; id: string }) {
  const [text = "", start = "-1"] = path.split("/");
  const id = fromHex(text), { nowMs } = live.status;
  const { answer, problem } = useCall("Aggregate/Get", { id }, stateStamp(live));
  const a = answer?.aggregation, released = a?.state === "JOB_STATE_RELEASED";
  // The inputs of a failed or cancelled aggregation can still be running.
  const stamp = a && !released && Math.floor(+nowMs / 1e3 / Math.ceil(a.inputs / inputsPerSecond));
  const whole = useCall("Aggregate/Get", !!a && { id, tree: true }, stamp);
  const diagram = useMemo(() => whole.answer && (
    <Diagram all={layOut(whole.answer.tree, whole.answer.aggregation!)} start={parseInt(start)} nowMs={nowMs} />
  ), [whole.answer]);
  const [failed, setFailed] = useState<Problem>();
  if (!a) return <Trouble problem={problem} />;
  const file = `${text.slice(0, 12)}.aggregate`;
  return (
    <>
      <Facts large of={[
        ["State", <output><Mark is={progressOf(a)} /></output>],
        ["Inputs released", `${a.inputsReleased} of ${a.inputs}`],
        ["Nodes released", `${a.nodesReleased} of ${a.nodes}`],
        [unfinished(a.state) ? "Time so far" : "Duration", lasted(a, nowMs)],
      ]} />
      <Trouble problem={failed ?? problem ?? whole.problem ?? (a.code ? { code: a.code, message: a.reason, remedy: a.remedy } : undefined)} />
      {a.held && <p class="trouble wide">The aggregation is paused: {visible(a.held)}</p>}
      <div class="row wide">
        {released && <Download live={live} primary label="Download aggregate" name="Console/Proof" id={a.root} file={file} failed={setFailed} />}
        {unfinished(a.state) && (
          <Act live={live} label="Cancel aggregation" name="Aggregate/Cancel" request={{ id, tenant: a.tenant }}
            command={["validator", "aggregations", "cancel", text]}
            effect="This cancels the aggregation and its unfinished nodes, but not its inputs. If the same request is repeated, it continues from the finished nodes." />
        )}
      </div>
      {released && <UncheckedLeaves live={live} file={file} />}
      {diagram}
      <Card title="Request and result" wide>
        <Facts of={[
          ["Aggregation", text], ["Tenant", a.tenant], ["Accepted", moment(a.acceptedMs)], ["Proofs covered", a.leaves], ["History", a.history],
          ["Seal", a.seal ? `${a.seal} tree` : "none, so the result can be an input of another aggregation"], ["Set", hex(a.set)],
          ["Result", released ? <JobLink id={a.root} /> : ""], ["Job that failed", a.failedJob && <JobLink id={a.failedJob} />],
        ]} />
      </Card>
    </>
  );
}
