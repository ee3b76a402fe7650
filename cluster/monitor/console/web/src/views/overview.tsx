import { useMemo } from "preact/hooks";
import { type Branch, inputsBelow, surrounding } from "../tree";

/** The groups of states, in the order in which they are painted. Each has its own colour and its own share of a row's height. */
const groups = [
  { look: "idle", height: 0.2, states: ["waiting", "unstarted"] },
  { look: "queued", height: 0.45, states: ["accepted"] },
  { look: "done", height: 0.8, states: ["released", "expired"] },
  { look: "active", height: 0.6, states: ["running", "assembled"] },
  { look: "broken", height: 1, states: ["failed", "cancelled", "quarantined"] },
];

/** Returns the path, the number and the states of each group that has entries. Neighbours that touch become one bar. */
function paint(all: Branch[]) {
  const root = all.at(-1)!, width = inputsBelow(root);
  const drawn = groups.map((group) => ({ ...group, count: 0, seen: new Set<string>(), bars: [] as { from: number; to: number; level: number }[] }));
  const groupOf = new Map(drawn.flatMap((group) => group.states.map((state) => [state, group])));
  for (const b of all) {
    const group = groupOf.get(b.state);
    if (!group) continue;
    const gap = inputsBelow(b) >= width / 128 ? width / 800 : 0, from = b.first + gap / 2, to = b.last + 1 - gap / 2, last = group.bars.at(-1);
    if (last?.level === b.level && last.to === from) last.to = to;
    else group.bars.push({ from, to, level: b.level });
    group.count++;
    group.seen.add(b.state);
  }
  return drawn.filter((group) => group.count).map(({ look, height, states, count, seen, bars }) => ({
    look, count, words: states.filter((state) => seen.has(state)).join(" or "),
    path: bars.map(({ from, to, level }) => `M${from} ${root.level - level + 0.5 - height / 2}H${to}v${height}H${from}z`).join(""),
  }));
}

/** Draws every entry as a bar above its inputs. All bars of a group are one path, so 3,000 entries need five elements. */
export function Overview({ all, top, show }: { all: Branch[]; top: Branch; show: (b: Branch) => void }) {
  const root = all.at(-1)!, width = inputsBelow(root), rows = root.level + 1;
  const painted = useMemo(() => paint(all), [all]);
  const pick = (event: MouseEvent) => {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    const input = Math.floor(((event.clientX - box.left) / box.width) * width), level = root.level - Math.floor(((event.clientY - box.top) / box.height) * rows);
    let b = all[Math.min(Math.max(input, 0), width - 1)]!;
    while (b.parent && b.parent.level <= level) b = b.parent;
    show(surrounding(b));
  };
  return (
    <figure class="overview">
      {/* The buttons of the diagram reach the same subtrees by keyboard. */}
      <svg aria-hidden="true" viewBox={`0 0 ${width} ${rows}`} preserveAspectRatio="none" style={{ height: `${0.8 * rows}rem` }} onClick={pick}>
        {painted.map(({ look, path }) => <path class={look} d={path} />)}
        {top !== root && <rect x={top.first} y={root.level - top.level} width={inputsBelow(top)} height={top.level + 1} />}
      </svg>
      <div class="axis" aria-hidden="true"><span>input 1</span><span>Select a bar to see its subtree.</span><span>input {width}</span></div>
      <figcaption>{painted.map(({ look, count, words }) => <span class={look}>{count} {words}</span>)}</figcaption>
    </figure>
  );
}
