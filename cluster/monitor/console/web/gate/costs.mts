// This script times the console for TestMeasureConsole. It answers each line of its input with milliseconds by name, in JSON.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { browser, desk, drawn, faults, open, waitTimeout } from "./browser.mts";
import { found, nodes, start, startNode, stopNode, ticks } from "./cluster.mts";
import { leaderOn, successorOn } from "./leader.mts";
import { visitUnderLoad } from "./load.mts";

/** Opens the reference page: a plain table of 1,000 cells, which the script `fill` replaces. */
async function openReference(): Promise<Page> {
  const page = await browser.newPage({ viewport: desk });
  page.setDefaultTimeout(waitTimeout);
  const html = `<!doctype html><table></table><script>
    let n = 0;
    const cells = () => Array.from({ length: 10 }, () => "<td>" + n++).join("");
    const fill = () => { document.querySelector("table").innerHTML = Array.from({ length: 100 }, () => "<tr>" + cells()).join(""); };
    fill();
  </script>`;
  await page.goto(`data:text/html,${encodeURIComponent(html)}`);
  return page;
}

/** Returns the time to the first paint of a new page in milliseconds, and closes the page. */
async function firstPaint(page: Page) {
  const paint = await page.waitForFunction(() => performance.getEntriesByName("first-contentful-paint")[0]?.startTime);
  const ms = (await paint.jsonValue())!;
  await page.close();
  return ms;
}

/** Starts measuring a page. The result returns its CPU time for script, style and layout in milliseconds. */
async function meter(page: Page) {
  const tools = await page.context().newCDPSession(page);
  await tools.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => (await tools.send("Performance.getMetrics")).metrics
    .filter((m) => /^(Script|Layout|RecalcStyle)Duration$/.test(m.name)).reduce((sum, m) => sum + 1e3 * m.value, 0);
}

/** Returns the mean CPU time for replacing the table of the reference page. */
async function referenceUpdate() {
  const page = await openReference(), spent = await meter(page), count = 10;
  await drawn(page);
  const before = await spent();
  for (let i = 0; i < count; i++) {
    await page.evaluate("fill()");
    await drawn(page);
  }
  const ms = ((await spent()) - before) / count;
  await page.close();
  return ms;
}

/** Returns the mean CPU time of an update in the most expensive view. */
async function slowestUpdate() {
  const count = 8;
  let slowest = 0;
  await visitUnderLoad(async (page, _view, updates) => {
    const spent = await meter(page);
    await updates(3);
    const before = await spent();
    await updates(count);
    slowest = Math.max(slowest, ((await spent()) - before) / count);
  });
  return slowest;
}

/** Returns the CPU time that all idle nodes use in a second. */
async function idleUse() {
  const seconds = 15, tickMs = 10, before = ticks();
  await sleep(1e3 * seconds);
  return ((ticks() - before) * tickMs) / seconds;
}

async function idleUseWithPage() {
  const page = await open(`http://${nodes.get("voter-2")!.said.http}/`), used = await idleUse();
  await page.close();
  return used;
}

/** Returns the time from the leader's death until the page shows its successor, and starts that node again. */
async function failover() {
  const { child, said } = await start("console", "--no-browser", "--data", "voter-1");
  const page = await open(said.address!), leader = await leaderOn(page), killed = Date.now();
  await stopNode(leader, "SIGKILL");
  await successorOn(page, leader);
  const took = Date.now() - killed;
  await page.close();
  child.kill();
  await startNode(leader);
  await sleep(5e3); // The next election needs this voter.
  return took;
}

const requests: Record<string, () => Promise<Record<string, number>>> = {
  page: async () => ({ paint: await firstPaint(await open(process.env.SIMULATED!)), update: await slowestUpdate(), idle: await idleUseWithPage() }),
  reference: async () => ({ paint: await firstPaint(await openReference()), update: await referenceUpdate(), idle: await idleUse() }),
  failover: async () => ({ failover: await failover() }),
};

await found();
await requests.page!(); // This warms the browser up, and the workers calibrate meanwhile.
for await (const request of createInterface({ input: process.stdin })) console.log(JSON.stringify(await requests[request]!()));
await browser.close();
assert.deepEqual(faults, []);
process.exit();
