import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";

/** Reads a colour of the style sheet whenever the plot is drawn. */
export const colour = (name: string) => () => getComputedStyle(document.documentElement).getPropertyValue(name);

export const axis: uPlot.Axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };

/** The plot is hidden from screen readers, because the text beside it gives its figures. The options are read once, and new data are drawn in place. */
export function Plot({ options, data }: { options: Omit<uPlot.Options, "width">; data: uPlot.AlignedData }) {
  const box = useRef<HTMLDivElement>(null), plot = useRef<uPlot>(null);
  useEffect(() => {
    const at = box.current!, over = new AbortController();
    const drawn = (plot.current = new uPlot({ width: at.clientWidth, legend: { show: false }, ...options }, data, at));
    const sizes = new ResizeObserver(() => at.clientWidth !== drawn.width && drawn.setSize({ width: at.clientWidth, height: options.height }));
    sizes.observe(at);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => drawn.redraw(), over);
    return () => {
      over.abort();
      sizes.disconnect();
      drawn.destroy();
    };
  }, []);
  useEffect(() => plot.current!.setData(data), [data]);
  return <div ref={box} class="plot" style={{ height: `${options.height}px` }} aria-hidden="true" />;
}
