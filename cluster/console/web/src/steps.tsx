import type { VNode } from "preact";

/** The kinds of step in the order of a proof, with the names of their steps. The style sheet has a colour for each kind. */
const kinds: Record<string, { label: string; names: string }> = {
  prepare: { label: "prepare", names: "prepare commit-key" },
  trace: { label: "trace", names: "trace commit-trace" },
  lookup: { label: "lookup", names: "lookup commit-lookup" },
  quotient: { label: "quotient", names: "quotient evaluate quotient-commit commit-quotient commit-random" },
  open: { label: "open and reduce", names: "open reduce" },
  fold: { label: "fold", names: "fold commit-fold gather" },
  query: { label: "grind and query", names: "grind query query-key" },
  other: { label: "other work", names: "" },
  waiting: { label: "waiting or not reported", names: "network fetch wait coordinate unreported" },
};
const kindByName = new Map(Object.entries(kinds).flatMap(([kind, { names }]) => names.split(" ").map((name) => [name, kind])));

export const stepKinds: string[] = Object.keys(kinds);
export const kindOf = (step: string): string => kindByName.get(step) ?? "other";

/** The words for those names of leases and steps that do not explain themselves. */
const words: Record<string, string> = { conduct: "coordinator", help: "helper", prove: "whole proof", unreported: "no report", coordinate: "between steps" };
export const wordFor = (name: string): string => (Object.hasOwn(words, name) ? words[name]! : name);

/** Explains the colours of the kinds that are shown, and then further styles. */
export const Legend = ({ shown, styles }: { shown: Set<string>; styles: Record<string, string> }): VNode => (
  <div class="legend" aria-hidden="true">
    {stepKinds.map((kind) => shown.has(kind) && <span><i class={`swatch kind-${kind}`} />{kinds[kind]!.label}</span>)}
    {Object.entries(styles).map(([style, text]) => shown.has(style) && <span><i class={`swatch ${style}`} />{text}</span>)}
  </div>
);
