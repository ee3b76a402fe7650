import type { VNode } from "preact";
import type { Finding } from "../contracts";
import { age, clock, visible } from "../format";
import type { Live } from "../live";
import { Mark, Remedy } from "../parts";

/** Shows each problem with its remedy. */
export function Findings({ live: { viewer, status: { nowMs } }, of }: { live: Live; of: Finding[] }): VNode {
  return (
    <>
      {of.map((f) => (
        <div class="finding">
          <p>
            <Mark is={f.level === "healthy" ? "note" : f.level} /> <b>{visible(f.reason)}</b>{" "}
            {+f.sinceMs > 0 && <span class="quiet whole">since {clock(f.sinceMs, nowMs)}, for {age(f.sinceMs, nowMs)}</span>}
          </p>
          {viewer.name && viewer.name !== "operator" ? <Remedy text={`ask an operator: ${f.remedy}`} /> : <Remedy text={f.remedy} flags={viewer.flags} />}
        </div>
      ))}
    </>
  );
}
