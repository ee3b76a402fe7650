import type { VNode } from "preact";
import type { NodeUpdate } from "../contracts";
import { age, size, unknown } from "../format";
import type { Live } from "../live";
import { Facts, Mark, NodeLink } from "../parts";

export const stateOf = (n: NodeUpdate) => (n.liveness === "alive" ? n.state : n.liveness);
export const contactOf = (n: NodeUpdate, nowMs: string) => (n.liveness === "alive" ? "just now" : +n.seenMs > 0 ? `${age(n.seenMs, nowMs)} ago` : unknown);

/** A node as it is shown after the updates have stopped. */
export const outdated = (n: NodeUpdate): NodeUpdate =>
  ({ ...n, liveness: unknown, measured: false, residentBytes: 0, devices: n.devices.map((d) => ({ ...d, state: unknown })) });

export function Voters({ live }: { live: Live }): VNode {
  const voters = live.nodes.filter((n) => n.role !== "worker").map((n) => (live.stale ? outdated(n) : n));
  return (
    <ul class="nodes">
      {voters.map((n) => (
        <li key={n.name} class={`node ${n.role}`} aria-label={n.name}>
          <div class="title"><span><b><NodeLink name={n.name} /></b> <span class="quiet">{n.role}</span></span> <Mark is={stateOf(n)} /></div>
          <Facts of={[
            ["Address", n.address || unknown], ["Version", n.version || unknown],
            ["Disk", n.diskFreeBytes ? `${size(n.diskFreeBytes)} free` : unknown], ["Last contact", contactOf(n, live.status.nowMs)],
          ]} />
        </li>
      ))}
    </ul>
  );
}
