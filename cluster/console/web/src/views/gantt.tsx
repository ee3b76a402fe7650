import { useState } from "preact/hooks";
import type { Span } from "../contracts";
import { duration } from "../format";
import { Table } from "../parts";

const what = (s: Span) => (s.name || s.kind) + (s.shards.length ? `, shards ${s.shards.join(" ")}` : "");
const why = (s: Span) => [s.reason, s.outcome].filter(Boolean).join(" → ");

/** A pattern and a label highlight each lease without a result, and shards that moved to another device. */
function look(s: Span): [style: string, label: string] {
  if (s.kind === "lease" && !/^(proved|helped|not reported|$)/.test(s.outcome)) return ["lost", `✕ ${s.outcome}`];
  if (s.kind === "step" ? s.reason : s.reason.startsWith("stolen")) return ["moved", `${s.reason}: ${what(s)}`];
  return [s.kind === "step" && /^(network|fetch|wait|coordinate|unreported)$/.test(s.name) ? "waiting" : s.kind, what(s)];
}

export function Gantt({ spans }: { spans: Span[] }) {
  const [all, setAll] = useState(false);
  if (!spans.length) return <p class="quiet">The job has no timeline yet, or the voter that stores the timeline is unreachable.</p>;
  const start = Math.min(...spans.map((s) => +s.startUs));
  const whole = Math.max(...spans.map((s) => +s.startUs + +s.durationUs - start), 1);
  const share = (us: number) => `${(100 * us) / whole}%`;
  return (
    <>
      <div class="gantt" aria-hidden="true">
        {[...new Set(spans.map((s) => s.device))].map((device) => (
          <>
            <span>{device || "voters"}</span>
            <div class={device ? "lane two" : "lane"}>
              {spans.filter((s) => s.device === device).map((s) => {
                const [style, label] = look(s);
                return (
                  <i class={`${s.kind} ${style}`} style={{ left: share(+s.startUs - start), width: share(+s.durationUs) }}
                    title={`${what(s)}: ${duration(+s.durationUs / 1e3)} ${why(s)}`}>{+s.durationUs > whole / 25 && label}</i>
                );
              })}
            </div>
          </>
        ))}
        <div class="axis">{[0, 1, 2, 3, 4].map((i) => <span>{duration((i * whole) / 4e3)}</span>)}</div>
      </div>
      <Table heads={["Activity", "Device", "Start", "Duration", "Reason and outcome"]} none="The job has not been assigned to a device yet."
        rows={spans.filter((s) => all || s.kind === "lease").map((s) => [what(s), s.device, duration((+s.startUs - start) / 1e3), duration(+s.durationUs / 1e3), why(s)])} />
      <button aria-pressed={all} onClick={() => setAll(!all)}>List every step</button>
    </>
  );
}
