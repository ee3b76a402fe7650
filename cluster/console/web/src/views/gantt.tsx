import { useMemo, useState } from "preact/hooks";
import type { Timeline } from "../contracts";
import { duration } from "../format";
import { Field } from "../parts";
import { Table } from "../table";
import { activitiesOf, type Activity, isPause, merge, shardRanges, summarise } from "../timeline";

/** With more devices than this, the lanes are narrow, and the steps are listed for one device at a time. */
const roomyDevices = 4;

const what = (a: Activity) => a.name + (a.shards.length ? `, ${shardRanges(a.shards)}` : "");
const why = (a: Activity) => [a.reason, a.outcome].filter(Boolean).join(" → ");

/** A pattern and a label highlight each lease without a result, and shards that moved to another device. */
function look(a: Activity, dense: boolean): [style: string, label: string] {
  if (a.kind === "lease" && !/^(proved|helped|not reported|$)/.test(a.outcome)) return ["lost", `✕ ${a.outcome}`];
  if (a.kind === "step" ? a.reason : a.reason.startsWith("stolen")) return ["moved", dense ? a.reason : `${a.reason}: ${what(a)}`];
  if (dense && a.kind === "lease") return [a.kind, ""];
  return [a.kind === "step" && /^(network|fetch|wait|coordinate|unreported)$/.test(a.name) ? "waiting" : a.kind, dense ? a.name : what(a)];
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
                  title={`${what(a)}: ${duration(a.took / 1e3)} ${why(a)}`}>{a.took > whole / 25 && label}</i>
              );
            })}
          </div>
        </>
      ))}
      <div class="axis">{[0, 1, 2, 3, 4].map((i) => <span>{duration((i * whole) / 4e3)}</span>)}</div>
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
        {of.dropped > 0 && <p class="quiet">The timeline is full, so {of.dropped} spans are missing.</p>}
        <div class="row">
          <button aria-pressed={every} onClick={() => setEvery(!every)}>List every step</button>
          {every && dense && <Field label="Steps of" options={devices} value={device} set={choose} />}
        </div>
        <Table layout="steps" heads={["Activity", "Device", "Start", "Duration", "Reason and outcome"]} none="The job has not been assigned to a device yet."
          rows={rows.map((a) => [what(a), a.device, duration(a.start / 1e3), duration(a.took / 1e3), why(a)])} />
      </>
    );
  }, [of, every, chosen]);
}
