import type { TenantUsage } from "./contracts";
import { size } from "./format";

const second = 1e3, minute = 60e3, hour = 36e5;
const round = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
// Building a format takes far longer than using it, and toLocaleString builds one for every number.
let format: Intl.NumberFormat | undefined;
const number = (value: number) => (format ??= new Intl.NumberFormat("en", { maximumFractionDigits: 1 })).format(value);

/** Device time is a sum over devices, so its largest unit is the hour. */
const deviceTime = (ms: number) =>
  ms < second ? `${ms} ms` : ms < minute ? `${number(ms / second)} s` : ms < hour ? `${number(ms / minute)} min` : `${number(ms / hour)} h`;

export interface Quantity {
  of: (usage: TenantUsage) => number;
  unit: (value: number) => string;
  /** The distances between the ticks of an axis that give round labels. */
  steps: number[];
  note: string;
}

export const quantities = {
  "device time": {
    of: (u) => +u.deviceMs, unit: deviceTime, note: "Device time includes attempts that gave no proof.",
    steps: [...round.slice(0, 9), ...[second, minute].flatMap((unit) => [1, 2, 5, 10, 30].map((step) => step * unit)), ...round.map((step) => step * hour)],
  },
  jobs: { of: (u) => +u.jobs, unit: number, steps: round, note: "Jobs count when they are accepted, and include the nodes of aggregations." },
  bytes: {
    of: (u) => +u.witnessBytes + +u.proofBytes, unit: size, note: "Bytes are the witnesses of accepted jobs and the released proofs.",
    steps: Array.from({ length: 56 }, (_, power) => 2 ** power),
  },
} satisfies Record<string, Quantity>;

export interface Period {
  ms: number;
  /** The number of periods that are shown. */
  count: number;
}

export const periods = { hour: { ms: hour, count: 24 }, day: { ms: 24 * hour, count: 30 } } satisfies Record<string, Period>;

/** The start of the first period that is shown. The last period contains the present. */
export const firstStart = ({ ms, count }: Period, nowMs: number) => (Math.floor(nowMs / ms) - count + 1) * ms;

export interface Series {
  name: string;
  /** One value for each period. */
  values: number[];
  /** Whether the series is the sum of several tenants. */
  rest?: boolean;
}

export const sum = (values: number[]) => values.reduce((all, value) => all + value, 0);
export const totals = (series: Series[]) => series[0]!.values.map((_, i) => sum(series.map((s) => s.values[i]!)));

/**
 * Returns at most `most` series. If more tenants have usage, the last series is the sum of the smallest tenants.
 * The other series are sorted by name, so that a tenant keeps its colour when it overtakes another tenant.
 */
export function seriesOf(usage: TenantUsage[], quantity: Quantity, period: Period, firstMs: number, most: number): Series[] {
  const byTenant = new Map<string, number[]>();
  for (const u of usage) {
    const i = Math.floor((+u.startMs - firstMs) / period.ms), value = quantity.of(u);
    if (!value || i < 0 || i >= period.count) continue;
    if (!byTenant.has(u.tenant)) byTenant.set(u.tenant, Array.from({ length: period.count }, () => 0));
    byTenant.get(u.tenant)![i]! += value;
  }
  const named: Series[] = [...byTenant].map(([name, values]) => ({ name, values })).sort((a, b) => sum(b.values) - sum(a.values));
  const rest = named.length > most ? named.splice(most - 1) : [];
  named.sort((a, b) => (a.name < b.name ? -1 : 1));
  return rest.length ? [...named, { name: `${rest.length} other tenants`, values: totals(rest), rest: true }] : named;
}
