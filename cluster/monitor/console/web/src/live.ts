import { useEffect, useState } from "preact/hooks";
import { call, problemOf } from "./client";
import type { Calls, Finding, NodeUpdate, Problem, StatusResponse, Update, Viewer } from "./contracts";
import { follow } from "./stream";

/** The last known state of the cluster. An unchanged node keeps the same object. */
export interface Live {
  viewer: Viewer;
  status: StatusResponse;
  findings: Finding[];
  nodes: NodeUpdate[];
  heard: number;
  /** The updates have stopped, so the other fields describe the past. */
  stale?: boolean;
}

export const may = (live: Live, name: keyof Calls) => live.viewer.calls.includes(name);

/** Whether the status has the scheduler's figures. Without them the queue is unknown, not empty. */
export const led = (status: StatusResponse) => !!status.queue?.classes.length;

/** Says why a field of the status is not known. It is empty if the field is known. */
export function whyUnknown({ status, stale }: Live, field: "members" | "queue" | "decisions" | "keys" | "capacity"): string {
  if (stale) return "Unknown, because this page gets no updates.";
  if (status.unknown[field]) return `Unknown: ${status.unknown[field]}.`;
  return led(status) ? "" : "Unknown, because no leader responds.";
}

/** Says how many more voters may fail, as 'rpp-node status' does. It is empty if no leader has said so. */
export function quorumText({ status, stale }: Live): string {
  const count = stale ? undefined : status.quorum?.mayFail;
  if (typeof count !== "number") return "";
  return count ? `${count} more ${count === 1 ? "voter" : "voters"} may fail` : "No more voters may fail";
}

/** A value that changes whenever the replicated state may have changed, and whenever earlier answers may have become outdated. */
export const stateStamp = ({ status, stale }: Live) => (stale || !led(status) ? "unknown" : status.commitIndex);

/** A value that changes whenever a job may have changed. */
export const jobStamp = (live: Live) => (live.status.queue?.running && !live.stale ? live.status.nowMs : stateStamp(live));

/** Like jobStamp, for lists that are read only every few seconds. */
export const slowJobStamp = ({ status, stale }: Live): string | number => (stale || !led(status) ? "unknown" : Math.floor(+status.nowMs / 4e3));

const silenceMs = 5000;
const retryMs = 1000;
const paused = { code: "paused", message: "Updates are paused while this page is hidden.", remedy: "" };

/** Follows the event stream while the page can be seen. If there is a problem, the displayed data is stale. */
export function useLive() {
  const [state, set] = useState<{ live?: Live; problem?: Problem }>({});
  useEffect(() => {
    let stop: (() => void) | undefined, timer: number, wasSilent = false;
    const stale = (problem: Problem) => set(({ live }) => ({ live: live && { ...live, stale: true }, problem }));
    const after = (ms: number, then: () => void) => {
      clearTimeout(timer);
      timer = setTimeout(then, ms);
    };
    const lost = (error?: unknown) => {
      stop?.();
      stale(problemOf(error));
      after(retryMs, connect);
    };
    const silent = () => {
      wasSilent = true;
      lost();
    };
    const take = (viewer: Viewer) => (u: Update, nodes: NodeUpdate[]) => {
      wasSilent = false;
      after(silenceMs, silent);
      if (!u.status) return stale(u.problem!);
      set({ live: { viewer, status: u.status, findings: u.findings, nodes, heard: Date.now() } });
    };
    const connect = () => {
      clearTimeout(timer);
      stop?.();
      if (document.hidden) {
        document.title = "paused · rpp-node"; // nothing is drawn while it is hidden
        return stale(paused);
      }
      after(silenceMs, silent);
      // A refused stream gives no reason, so a call is made first.
      call("Console/Viewer", {}).then((viewer) => {
        stop?.();
        if (!document.hidden) stop = follow({ take: take(viewer), failed: lost, takeOver: wasSilent });
      }, lost);
    };
    document.addEventListener("visibilitychange", connect);
    connect();
  }, []);
  return state;
}
