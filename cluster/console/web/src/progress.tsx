import type { VNode } from "preact";
import type { Progress } from "./contracts";
import { timeLeft, visible } from "./format";
import { wordFor } from "./steps";

export function progressText(p: Progress): string {
  const remark = p.paused ? " (paused for an urgent job)" : p.late ? " (slower than expected)" : "";
  return `${p.percent} % done, about ${timeLeft(+p.leftMs)} left, stage ${visible(wordFor(p.stage))}${remark}`;
}

/** The bar is hidden from screen readers, because the text has its value. */
export const ProgressBar = ({ of }: { of: Progress }): VNode => (
  <p class="progress wide"><progress aria-hidden="true" max={100} value={of.percent} />{progressText(of)}</p>
);
