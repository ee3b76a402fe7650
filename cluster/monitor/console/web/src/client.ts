import { useLayoutEffect, useState } from "preact/hooks";
import type { Calls, Problem } from "./contracts";

export class Refusal extends Error {
  constructor(readonly problem: Problem) {
    super(problem.message);
  }
}

export function problemOf(error: unknown): Problem {
  if (error instanceof Refusal) return error.problem;
  // Only the pages of 'rpp-node console' lie below a path, and each run of the command has a new path.
  const remedy = location.pathname === "/" ? "start the node again, or open the console of another node"
    : "start 'rpp-node console' again if it has stopped, and open the new link that it has printed; this page cannot reconnect after a restart";
  return { code: "C509-unreachable", message: "The program that serves this page does not respond.", remedy };
}

export async function call<K extends keyof Calls>(name: K, request: Partial<Calls[K][0]>): Promise<Calls[K][1]> {
  const answer = await fetch(`call/${name}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request) });
  if (!answer.ok) throw new Refusal(await answer.json());
  return answer.json();
}

const againMs = 3000;

/**
 * Makes the call when the request or the stamp changes, and after a failure. At most one call runs at a time. Without a request, no call is made.
 * A failure discards the previous answer, which may no longer be true.
 */
export function useCall<K extends keyof Calls>(name: K, request: Partial<Calls[K][0]> | false, stamp: unknown = 0) {
  const key = JSON.stringify(request);
  const [state, set] = useState<{ key?: string; stamp?: unknown; answer?: Calls[K][1]; problem?: Problem }>({});
  const [flight] = useState({ busy: false });
  useLayoutEffect(() => {
    if (!request || flight.busy || (state.key === key && state.stamp === stamp)) return;
    flight.busy = true;
    void call(name, request)
      .then((answer) => ({ answer }), (error) => ({ problem: problemOf(error) }))
      .then((outcome) => {
        flight.busy = false;
        set({ key, stamp, ...outcome });
        if ("problem" in outcome) setTimeout(() => set((old) => (old.problem === outcome.problem ? { ...old, stamp: null } : old)), againMs);
      });
  });
  return state.key === key ? state : {};
}
