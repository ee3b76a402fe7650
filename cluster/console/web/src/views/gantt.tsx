import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Timeline } from "../contracts";
import { exact, tickSteps } from "../format";
import { Field } from "../parts";
import { Table } from "../table";
import { activitiesOf, type Activity, isPause, merge, shardRanges, summarise } from "../timeline";

/** With more devices than this, the lanes are narrow, and the steps are listed for one device at a time. */
const roomyDevices = 4;

/** The words for those names of spans that do not explain themselves. */
const words: Record<string, string> = { conduct: "coordinator", help: "helper", prove: "whole proof", unreported: "no report", coordinate: "between steps" };
const wordFor = (a: Activity): string => words[a.name] ?? a.name;

const what = (a: Activity) => wordFor(a) + (a.shards.length ? `, ${shardRanges(a.shards)}` : "");
const why = (a: Activity) => [a.reason, a.outcome.replace(/^given back unstarted$/, "handed over before it began")].filter(Boolean).join(" → ");

/** The outcomes of a lease that the job no longer needed. They are not failures. */
const relieved = /^(given back unstarted|revoked: (another attempt has proved the job|the comparison is done))/;
const isSteal = (a: Activity): boolean => a.reason.startsWith("stolen");

/** The styles of bars that the legend explains. */
const legend: Record<string, string> = {
  step: "computing", waiting: "waiting or not reported", stolen: "stolen from a busier device", moved: "taken over from a late or lost device",
  relieved: "no longer needed", lost: "ended without a result",
};

/** A pattern or a symbol marks each steal, other shards that moved to another device, and each lease without a result. */
function look(a: Activity, dense: boolean): [style: string, label: string] {
  if (a.kind === "lease" && relieved.test(a.outcome)) return ["relieved", dense ? "" : "no longer needed"];
  if (a.kind === "lease" && !/^(proved|helped|not reported|$)/.test(a.outcome)) return ["lost", `✕ ${a.outcome}`];
  if (isSteal(a)) return ["stolen", dense ? "✓ stolen" : `✓ stole ${a.shards.length ? shardRanges(a.shards) : "the job"}`];
  if (a.kind === "step" && a.reason) return ["moved", dense ? a.reason : `${a.reason}: ${what(a)}`];
  if (dense && a.kind === "lease") return [a.kind, ""];
  if (a.kind === "step" && a.name === "coordinate") return ["waiting", ""];
  return [a.kind === "step" && /^(network|fetch|wait|unreported)$/.test(a.name) ? "waiting" : a.kind, dense ? wordFor(a) : what(a)];
}

/** Says what each device has stolen, and explains the styles that the lanes use. */
function Caption({ all, dense }: { all: Activity[]; dense: boolean }): VNode {
  const stolen = new Map<string, number[]>(), styles = new Set(all.map((a) => look(a, dense)[0]));
  for (const a of all.filter(isSteal)) stolen.set(a.device, [...(stolen.get(a.device) ?? []), ...a.shards]);
  const steals = [...stolen].map(([device, shards]) => `${device} stole ${shards.length ? shardRanges(shards) : "the job"}`);
  return (
    <>
      <div class="legend" aria-hidden="true">
        {Object.entries(legend).map(([style, text]) => styles.has(style) && <span><i class={`swatch ${style}`} />{text}</span>)}
      </div>
      {steals.length > 0 && <p><b class="success">✓ Work stealing:</b> {steals.join("; ")}.</p>}
    </>
  );
}

/** At most four round times. The end of the axis stays free for the last label. */
function ticksOf(wholeMs: number): number[] {
  const step = tickSteps.find((ms) => 4 * ms >= wholeMs) ?? wholeMs / 4;
  return [0, 1, 2, 3].map((i) => i * step).filter((ms) => ms < 0.85 * wholeMs);
}

function Lanes({ all, devices, dense }: { all: Activity[]; devices: string[]; dense: boolean }) {
  const whole = all.reduce((most, a) => Math.max(most, a.start + a.took), 1);
  const share = (us: number) => `${(100 * us) / whole}%`;
  return (
    <div class={dense ? "gantt dense" : "gantt"} aria-hidden="true">
      {devices.map((device) => (
        <>
          <span>{device || "voters"}</span>
          <div class={device ? "lane two" : "lane"}>
            {merge(all.filter((a) => a.device === device && !(dense && isPause(a))), whole).map((a) => {
              const [style, label] = look(a, dense);
              return (
                <i class={`${a.kind} ${style}`} style={{ left: share(a.start), width: share(a.took) }}
                  title={`${what(a)}: ${exact(a.took / 1e3)} ${why(a)}`}>{a.took > whole / 25 && label}</i>
              );
            })}
          </div>
        </>
      ))}
      <div class="axis">{ticksOf(whole / 1e3).map((ms) => <span style={{ left: share(1e3 * ms) }}>{ms ? exact(ms) : "0"}</span>)}</div>
    </div>
  );
}

export function Gantt({ of }: { of?: Timeline | null }) {
  const [every, setEvery] = useState(false);
  const [chosen, choose] = useState("");
  return useMemo(() => {
    if (!of?.spans.length) return <p class="quiet">The job has no timeline yet, or the voter that stores the timeline is unreachable.</p>;
    const all = activitiesOf(of.spans), lanes = [...new Set(all.map((a) => a.device))];
    const devices = lanes.filter(Boolean), dense = devices.length > roomyDevices, device = chosen || devices[0]!;
    const rows = every ? all.filter((a) => !dense || a.device === device) : summarise(all);
    return (
      <>
        <Lanes all={all} devices={lanes} dense={dense} />
        <Caption all={all} dense={dense} />
        {of.dropped > 0 && <p class="quiet">The timeline is full, so {of.dropped} spans are missing.</p>}
        <div class="row">
          <button aria-pressed={every} onClick={() => setEvery(!every)}>List every step</button>
          {every && dense && <Field label="Steps of" options={devices} value={device} set={choose} />}
        </div>
        <Table layout="steps" heads={["Activity", "Device", "Start", "Duration", "Reason and outcome"]} none="The job has not been assigned to a device yet."
          rows={rows.map((a) => [what(a), a.device, exact(a.start / 1e3), exact(a.took / 1e3), why(a)])} />
      </>
    );
  }, [of, every, chosen]);
}
