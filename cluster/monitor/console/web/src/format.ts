import type { Aggregation, Job, JobState } from "./contracts";

export const bytesOf = (base64: string) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
const pairs = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
export function hex(base64: string): string {
  const bytes = atob(base64);
  let text = "";
  for (let i = 0; i < bytes.length; i++) text += pairs[bytes.charCodeAt(i)];
  return text;
}
/** The text may come from the address. A pair that is not hexadecimal gives a zero byte, so the API reports an unknown ID. */
export const fromHex = (text: string) => btoa(text.replace(/..?/gs, (pair) => String.fromCharCode(Number(`0x${pair}`) || 0)));

/** Shortens the digests in a text to 16 digits, the length used in names. */
export const brief = (text: string) => text.replace(/\b([0-9a-f]{16})[0-9a-f]{48}\b/g, "$1…");
export const percent = (share: number) => `${Math.round(100 * share)} %`;
const stateNames: Partial<Record<JobState, string>> = {};
export const stateName = (state: JobState) => (stateNames[state] ??= state.slice("JOB_STATE_".length).toLowerCase());
/** The reverse of stateName. An empty name stands for any state. */
export const stateOf = (name: string) => `JOB_STATE_${name.toUpperCase() || "UNSPECIFIED"}` as JobState;
export const progressOf = (a: Aggregation) => (a.held ? "paused" : stateName(a.state));
export const unfinished = (state: JobState) => /ACCEPTED|RUNNING|ASSEMBLED/.test(state);

/** Writes the amounts that are not zero, as in "2 min 30 s". */
const amounts = (...parts: [number, string][]) => parts.filter(([n]) => n).map(([n, unit]) => `${n} ${unit}`).join(" ");

/** A time to a tenth of a second however long it is, for timelines and axes. */
export function exact(ms: number): string {
  if (ms < 1e3) return `${Math.round(ms)} ms`;
  const tenths = Math.round(ms / 100);
  return amounts([Math.floor(tenths / 36e3), "h"], [Math.floor(tenths / 600) % 60, "min"], [(tenths % 600) / 10, "s"]);
}

const rounded = (ms: number, unit: number) => exact(Math.max(Math.round(ms / unit), 1) * unit);

/** A time in at most two units. */
export function duration(ms: number): string {
  if (ms < 1e3) return exact(ms);
  if (ms < 1e5) return `${(ms / 1e3).toFixed(1)} s`;
  return ms < 2e8 ? rounded(ms, ms < 36e5 ? 1e3 : 6e4) : `${Math.round(ms / 864e5)} days`;
}

/** An estimate, which is never zero. */
export const timeLeft = (ms: number) => rounded(ms, ms < 6e4 ? 1e3 : ms < 6e5 ? 1e4 : 6e4);

/** The round distances between the ticks of a time axis, in milliseconds. */
export const tickSteps = [
  1, 2, 5, 10, 20, 50, 100, 200, 500,
  ...[1e3, 6e4].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((n) => n * unit)),
  ...[1, 2, 3, 6, 12, 24, 48, 120, 240, 720, 2400].map((hours) => hours * 36e5),
];

/** The tenants that have requested a job, each of them once. */
export const tenantsOf = (job: Job) => [...new Set(job.subscriptions.map((s) => s.tenant))].join(", ");

/** In UTC, like the logs. */
export const moment = (ms: string | number) => (+ms ? `${new Date(+ms).toISOString().slice(0, 19).replace("T", " ")}Z` : "");

/** In UTC, and also in the browser's time zone if that differs. */
export function bothMoments(ms: string): string {
  const behind = 6e4 * new Date(+ms).getTimezoneOffset();
  return +ms && behind ? `${moment(ms)} (${moment(+ms - behind).slice(0, -1)} local time)` : moment(ms);
}

/** Compares names so that worker-9 precedes worker-10. */
export const byName: (a: string, b: string) => number = new Intl.Collator("en", { numeric: true }).compare;

/** Names a priority class as the commands do. */
export const className = (name: string): string => (name === "transaction" ? "transaction and own circuits" : name);

/** Escapes characters that are invisible or that change the direction of the text. */
export const visible = (text: string) => text.replace(/[\p{Cc}\p{Cf}]/gu, (c) => `\\u{${c.codePointAt(0)!.toString(16)}}`);

export const shellWord = (word: string) => (/^[\w./:=@+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/** Writes a command line. An operand that begins with a dash would be read as a flag, so it moves to the end, after "--". */
export function commandLine(words: string[], flags: string, operand = ""): string {
  const at = operand.startsWith("-") ? words.indexOf(operand) : -1;
  const line = `rpp-node ${words.filter((_, i) => i !== at).map(shellWord).join(" ")}${flags}`;
  return at < 0 ? line : `${line} -- ${shellWord(operand)}`;
}

export const unknown = "unknown";

export function size(bytes: number): string {
  const step = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 5);
  return `${+(bytes / 1024 ** step).toPrecision(3)} ${["B", "KiB", "MiB", "GiB", "TiB", "PiB"][step]}`;
}

/** The time since an event, in units that change slowly enough to read. */
export function age(ms: string | number, nowMs: string): string {
  const passed = Math.max(+nowMs - +ms, 0);
  return passed < 6e4 ? `${Math.floor(passed / 1e3)} s` : passed < 6e6 ? `${Math.floor(passed / 6e4)} min` : duration(passed);
}

/** A timestamp, without the date if the date is today. */
export const clock = (ms: string | number, nowMs: string) => moment(ms).replace(moment(nowMs).slice(0, 11), "");

/** Shortens the URIs of certificates in a text to role, tenant and the start of the ID. */
export const person = (text: string) =>
  text.replace(/rpp:\/\/[a-z0-9-]+\/([a-z]+)\/([0-9a-f]{16})[0-9a-f]*(?:\?tenant=([\w.-]+))?/g, (_, role, id, tenant) => (tenant ? `${role} of ${tenant} (${id})` : `${role}-${id}`));

/** The time from the acceptance of a job or an aggregation to its end, or until now. */
export const lasted = (job: Pick<Job, "acceptedMs" | "finishedMs">, nowMs: string) => duration(Math.max((+job.finishedMs || +nowMs) - +job.acceptedMs, 0));

/** The median time from acceptance to release. It is empty if no job was released. */
export function typicalDuration(jobs: Job[]): string {
  const times = jobs.filter(hasProof).map((j) => +j.finishedMs - +j.acceptedMs).sort((a, b) => a - b);
  return times.length ? duration(times[times.length >> 1]!) : "";
}

export const hasProof = (job: Job) => job.state === "JOB_STATE_RELEASED";

/** The security of a job's proof. Bits are never rounded up. */
export const bits = (job: Job) =>
  hasProof(job) ? `${Math.floor(job.provenBits)} proven, ${Math.floor(job.conjecturedBits)} conjectured${job.securityWarning ? " (may be insecure)" : ""}` : "no proof";
