import type { VNode } from "preact";

/**
 * The names in a timeline that texts replace. A step of a split gets the name that the progress has for the same work.
 * The commands have the same table, and testdata/wording.json tests both.
 */
const words = new Map(Object.entries({
  "commit-key": "key", "trace": "commit-trace", "lookup": "commit-lookup", "evaluate": "quotient",
  "quotient-commit": "commit-quotient", "commit-random": "commit-quotient", "commit-fold": "fold", "gather": "fold", "query-key": "query",
  "coordinate": "between steps", "unreported": "no report", "prove": "whole proof", "conduct": "coordinator", "help": "helper",
}));
export const wordFor = (name: string): string => words.get(name) ?? name;

/** The kinds of step in the order of a proof, with the words for their steps. The style sheet has a colour for each kind. */
const kinds: Record<string, { label: string; steps: string[] }> = {
  transfer: { label: "fetch", steps: ["fetch", "receive"] },
  prepare: { label: "prepare", steps: ["load", "key", "prepare", "warm-up"] },
  trace: { label: "trace", steps: ["commit-trace"] },
  lookup: { label: "lookup", steps: ["commit-lookup"] },
  quotient: { label: "quotient", steps: ["quotient", "commit-quotient"] },
  open: { label: "open and reduce", steps: ["open", "reduce"] },
  fold: { label: "fold", steps: ["fold"] },
  query: { label: "grind and query", steps: ["grind", "query"] },
  other: { label: "other work", steps: [] },
  waiting: { label: "waiting or not reported", steps: ["network", "wait", "between steps", "no report"] },
};
const kindByWord = new Map(Object.entries(kinds).flatMap(([kind, { steps }]) => steps.map((word) => [word, kind])));

export const stepKinds: string[] = Object.keys(kinds);
export const kindOf = (step: string): string => kindByWord.get(wordFor(step)) ?? "other";

/** Explains the colours of the kinds that are shown, and then further styles. */
export const Legend = ({ shown, styles }: { shown: Set<string>; styles: Record<string, string> }): VNode => (
  <div class="legend" aria-hidden="true">
    {stepKinds.map((kind) => shown.has(kind) && <span><i class={`swatch kind-${kind}`} />{kinds[kind]!.label}</span>)}
    {Object.entries(styles).map(([style, text]) => shown.has(style) && <span><i class={`swatch ${style}`} />{text}</span>)}
  </div>
);
