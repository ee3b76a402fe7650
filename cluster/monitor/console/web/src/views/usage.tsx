import { useMemo } from "preact/hooks";
import uPlot from "uplot";
import { useText } from "../address";
import { useCall } from "../client";
import { moment, visible } from "../format";
import { Card, Field, Pages, pageRows, TenantLink, Trouble, usePage } from "../parts";
import { Table } from "../table";
import { axis, colour, Plot } from "../plot";
import { firstStart, type Period, periods, type Quantity, quantities, type Series, seriesOf, sum, totals } from "../usage";

// The leader records device time at this interval.
const askEveryMs = 10e3;

// Each series has a colour and a texture. A texture is a path on a square tile of this many pixels.
const tile = 6;
const textures = ["", "M-1 1l2-2M0 6l6-6M5 7l2-2", "M2.25 3h1.5", "M-1 5l2 2M0 0l6 6M5-1l2 2", "M0 3h6", "M0 0l6 6M0 6l6-6"];
const paintOf = (i: number) => `--series-${i + 1}`;

function pattern(plot: uPlot, i: number): CanvasPattern {
  const side = Math.round(tile * devicePixelRatio), pen = new OffscreenCanvas(side, side).getContext("2d")!;
  Object.assign(pen, { fillStyle: colour(paintOf(i))(), strokeStyle: colour("--card")(), lineWidth: 1.2 });
  pen.scale(side / tile, side / tile);
  pen.fillRect(0, 0, tile, tile);
  pen.stroke(new Path2D(textures[i]));
  return plot.ctx.createPattern(pen.canvas, "repeat")!;
}

const Swatch = ({ i }: { i: number }) => (
  <svg viewBox={`0 0 ${3 * tile} ${2 * tile}`} aria-hidden="true" style={{ background: `var(${paintOf(i)})` }}>
    {[0, 1, 2].flatMap((x) => [0, 1].map((y) => <path d={textures[i]} transform={`translate(${x * tile} ${y * tile})`} />))}
  </svg>
);

interface Report {
  series: Series[];
  quantity: Quantity;
  period: Period;
  firstMs: number;
}

/** Stacked bars, with the first series at the bottom. Each bar starts at zero and covers the lower part of the bar before it. */
function Bars({ series, quantity: { unit, steps }, period, firstMs }: Report) {
  const hourly = period === periods.hour;
  // The horizontal axis counts periods since 1970, so its ticks fall on the bars.
  const starts = series[0]!.values.map((_, i) => firstMs / period.ms + i);
  const stacks = series.map((s, i) => totals(series.slice(0, i + 1)).map((top, at) => (s.values[at] ? top : null)));
  return (
    <Plot key={series.length} data={[starts, ...stacks.toReversed()]} options={{
      height: 220, padding: [10, 16, 0, 0], cursor: { show: false },
      scales: { x: { time: false, range: ({ data: [x] }) => [x[0]! - 0.5, x[x.length - 1]! + 0.5] }, y: { range: (_plot, _least, most) => [0, 1.1 * most] } },
      axes: [
        {
          ...axis, size: 26, space: 56, grid: { show: false }, incrs: hourly ? [1, 2, 3, 6, 12] : [1, 2, 3, 7, 14],
          values: (_plot, ticks) => ticks.map((t) => (hourly ? moment(t * period.ms).slice(11, 16) : moment(t * period.ms).slice(5, 10))),
        },
        { ...axis, size: 62, space: 30, incrs: steps, values: (_plot, ticks) => ticks.map((t) => (t ? unit(t) : "0")) },
      ],
      series: [{}, ...series.map((_, i): uPlot.Series => ({
        fill: (plot) => pattern(plot, i), stroke: colour("--card"), width: 1,
        points: { show: false }, paths: uPlot.paths.bars!({ size: [0.95, 48] }),
      })).toReversed()],
    }} />
  );
}

/** The figures of the plot, newest first, without the periods that have no usage. */
function Figures({ series, quantity: { unit }, period, firstMs }: Report) {
  const hourly = period === periods.hour, several = series.length > 1;
  const used = totals(series).flatMap((total, i) => (total ? [{ total, i }] : [])).toReversed();
  const [first, setFirst] = usePage("usage-row", used.length);
  return (
    <>
      <Table layout={several ? "tiled" : undefined} heads={[hourly ? "Hour" : "Day", ...series.map((s) => s.name), ...(several ? ["All tenants"] : [])]} none=""
        rows={used.slice(first, first + pageRows).map(({ total, i }) => [
          moment(firstMs + i * period.ms).slice(0, hourly ? 16 : 10), ...series.map((s) => (s.values[i] ? unit(s.values[i]) : "0")), ...(several ? [unit(total)] : []),
        ])} />
      <Pages first={first} count={used.length} set={setFirst} />
    </>
  );
}

/** The usage of one tenant by period, or of all tenants if the name is empty. */
export function Usage({ tenant, nowMs }: { tenant: string; nowMs: string }) {
  const askedMs = +nowMs - (+nowMs % askEveryMs);
  return useMemo(() => <UsageAt tenant={tenant} nowMs={askedMs} />, [tenant, askedMs]);
}

function UsageAt({ tenant, nowMs }: { tenant: string; nowMs: number }) {
  const [shown, setShown] = useText("quantity", { initial: "device time", among: Object.keys(quantities), resets: "usage-row" });
  const [per, setPer] = useText("period", { initial: "hour", among: Object.keys(periods), resets: "usage-row" });
  const quantity = quantities[shown as keyof typeof quantities], period = periods[per as keyof typeof periods], firstMs = firstStart(period, nowMs);
  const { answer, problem } = useCall("Tenant/Usage", { tenant, period: per, sinceMs: String(firstMs) }, nowMs);
  const span = `the last ${period.count} ${per}s`;
  const content = useMemo(() => {
    if (!answer) return !problem && <p class="quiet">Unknown until the cluster responds.</p>;
    const series = seriesOf(answer.usage, quantity, period, firstMs, textures.length), report = { series, quantity, period, firstMs };
    if (!series.length) return <p class="quiet">The cluster has recorded no {shown} in {span}.</p>;
    return (
      <>
        <figure key={shown + per}>
          <Bars {...report} />
          <figcaption class="legend">
            <span class="quiet">Totals of {span}:</span>
            {series.map((s, i) => (
              <span><Swatch i={i} />{s.rest || tenant ? visible(s.name) : <TenantLink name={s.name} />} <b>{quantity.unit(sum(s.values))}</b></span>
            ))}
          </figcaption>
        </figure>
        <Figures {...report} />
        <p class="quiet">{quantity.note} Times are in UTC, and the current {per} is incomplete. <code>rpp-node tenants usage</code> gives exact figures and longer periods.</p>
      </>
    );
  }, [answer, problem, shown]);
  return (
    <Card title="Usage" wide>
      <div class="row filters">
        <Field label="Quantity" value={shown} set={setShown} options={Object.keys(quantities)} />
        <Field label="Period" value={per} set={setPer} options={Object.keys(periods)} />
      </div>
      <Trouble problem={problem} />
      {content}
    </Card>
  );
}
