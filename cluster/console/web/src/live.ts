import { useEffect, useState } from "preact/hooks";
import { call, problemOf } from "./client";
import type { Calls, Finding, NodeUpdate, Problem, StatusResponse, Update, Viewer } from "./contracts";

/** The last known state of the cluster. An unchanged node keeps the same object. */
export interface Live {
  viewer: Viewer;
  status: StatusResponse;
  findings: Finding[];
  nodes: NodeUpdate[];
  heard: number;
}

export const may = (live: Live, name: keyof Calls) => live.viewer.calls.includes(name);

/** Whether the status has the scheduler's figures. Without them the queue is unknown, not empty. */
export const led = (status: StatusResponse) => !!status.queue?.classes.length;

/** A value that changes whenever a job may have changed. */
export const jobStamp = ({ status: s }: Live) => (s.queue?.running ? s.nowMs : s.commitIndex);

const silenceMs = 5000;
const retryMs = 1000;
const paused = { code: "paused", message: "Updates are paused while this page is hidden.", remedy: "" };

/** Follows the event stream while the page can be seen. If there is a problem, the displayed data is stale. */
export function useLive() {
  const [state, set] = useState<{ live?: Live; problem?: Problem }>({});
  useEffect(() => {
    const nodes = new Map<string, NodeUpdate>();
    let source: EventSource | undefined, viewer: Viewer, timer: number;
    const stale = (problem: Problem) => set(({ live }) => ({ live, problem }));
    const after = (ms: number, then: () => void) => {
      clearTimeout(timer);
      timer = setTimeout(then, ms);
    };
    const lost = (error?: unknown) => {
      source?.close();
      stale(problemOf(error));
      after(retryMs, connect);
    };
    const take = (event: MessageEvent<string>) => {
      const u: Update = JSON.parse(event.data);
      after(silenceMs, lost);
      if (!u.status) return stale(u.problem!);
      for (const n of u.changed) nodes.set(n.name, n);
      set({ live: { viewer, status: u.status, findings: u.findings, nodes: u.nodes.map((name) => nodes.get(name)!), heard: Date.now() } });
    };
    const connect = () => {
      clearTimeout(timer);
      source?.close();
      if (document.hidden) {
        document.title = "paused · rpp-node"; // nothing is drawn while it is hidden
        return stale(paused);
      }
      after(silenceMs, lost);
      // A refused stream gives no reason, so a call is made first.
      call("Console/Viewer", {}).then((answer) => {
        source?.close();
        if (document.hidden) return;
        viewer = answer;
        source = new EventSource("events");
        source.addEventListener("message", take);
        source.addEventListener("error", lost);
      }, lost);
    };
    document.addEventListener("visibilitychange", connect);
    connect();
  }, []);
  return state;
}
