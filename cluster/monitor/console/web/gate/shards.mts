import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { sees } from "./browser.mts";

/** A span in the output of 'jobs show --timeline --json'. */
interface Span {
  kind: string;
  name?: string;
  device?: string;
  reason?: string;
  shards?: number[];
  unfinished?: boolean;
  start_us: string;
  duration_us?: string;
}

/** The steps that work on the rows of a shard. The product lists the other steps, so a new step fails the comparison. */
const rowSteps = /^(commit-(key|trace|lookup|quotient|random|fold)|evaluate|open|reduce|fold|gather|query|query-key)$/;
const list = "\\d+(?:-\\d+|, \\d+)*";

const distinct = (shards: number[]): number[] => [...new Set(shards)].sort((a, b) => a - b);
const shardsOf = (steps: Span[]): number[] => steps.flatMap((s) => s.shards ?? []);

/** The time of some requests. A request whose shards have moved for different reasons has several spans. */
function timeOf(steps: Span[]): number {
  const requests = new Map(steps.map((s) => [`${s.device} ${s.start_us}`, Number(s.duration_us ?? 0)]));
  return [...requests.values()].reduce((sum, us) => sum + us, 0);
}

/** Reads the list of shards that a pattern captures in a text, such as "0-2, 5". */
function listed(text: string, pattern: string): number[] {
  const found = new RegExp(pattern, "m").exec(text);
  assert.ok(found, `want ${pattern} in\n${text}`);
  return found[1]!.split(", ").flatMap((range) => {
    const [first, last = first] = range.split("-").map(Number) as [number, number?];
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

/**
 * Compares each worker's shards on a job's page and in 'jobs show' with the results that the coordinator has received
 * from that worker. worker-2 has joined the proof of worker-1, and has stolen shards. show runs 'jobs show' with flags.
 */
export async function compareShards(page: Page, show: (...flags: string[]) => string): Promise<void> {
  const { spans } = JSON.parse(show("--timeline", "--json")).timeline as { spans: Span[] };
  const results = spans.filter((s) => s.kind === "step" && rowSteps.test(s.name!) && !s.unfinished);
  const traces = shardsOf(results.filter((s) => s.name === "commit-trace")).sort((a, b) => a - b);
  assert.deepEqual(traces, traces.map((_, i) => i), "the workers have together committed to each shard once");

  const summary = show(), timeline = show("--timeline"), rows = await page.locator("table.steps").innerText();
  for (const [device, role] of [["worker-1/0", "coordinator"], ["worker-2/0", "helper"]]) {
    const own = results.filter((s) => s.device === device), computed = distinct(shardsOf(own));
    assert.deepEqual(listed(rows, `^${role}, shards? (${list})\\s+${device}`), computed, `the console's shards of ${device}`);
    assert.deepEqual(listed(summary, `^${device} +${role} .*? % +(${list})`), computed, `the summary's shards of ${device}`);
    assert.deepEqual(listed(timeline, `${device} +${role} +(${list}) .*\\(`), computed, `the timeline's shards of ${device}`);

    const share = `${Math.round((100 * timeOf(own)) / timeOf(results))} %`;
    await sees(page, `${device} ${share}`);
    assert.match(summary, new RegExp(`^${device} .* ${share} `, "m"));
    console.log(`shards of ${device}: ${computed.join(" ")} (${share})`);
  }

  const stolen = distinct(shardsOf(results.filter((s) => s.device === "worker-2/0" && s.reason === "stolen")));
  assert.deepEqual(listed(await page.locator("main").innerText(), `worker-2/0 stole shards? (${list})`), stolen);
  assert.deepEqual(listed(summary, `^worker-2/0 +helper .*? % +${list} +(${list})`), stolen);
}
