import type { VNode } from "preact";
import type { Progress } from "./contracts";
import { timeLeft, visible } from "./format";
import { wordFor } from "./steps";

function remarkOn(p: Progress): string {
  if (p.paused) return " (paused for an urgent job)";
  if (p.queued) return " (waiting for a busy device)";
  return p.late ? " (slower than expected)" : "";
}

export function progressText(p: Progress): string {
  return `${p.percent} % done, about ${timeLeft(+p.leftMs)} left, stage ${visible(wordFor(p.stage))}${remarkOn(p)}`;
}

/** The bar is hidden from screen readers, because the text has its value. */
export const ProgressBar = ({ of }: { of: Progress }): VNode => (
  <p class="progress wide"><progress aria-hidden="true" max={100} value={of.percent} />{progressText(of)}</p>
);
