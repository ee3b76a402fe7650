import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { browser, desk, drawn, go, open, shot } from "./browser.mjs";
import { ticks } from "./cluster.mjs";
import { openTree } from "./trees.mjs";

// Every cost is measured together with a reference in the same run. The gate limits their ratio.

const full = (process.env.SCALE ?? "1") === "1";
const median = (list: number[]) => [...list].sort((a, b) => a - b)[list.length >> 1]!;

/** Opens the reference page: a plain table of 1,000 cells, which the script `fill` replaces. */
async function openReference(): Promise<Page> {
  const page = await browser.newPage({ viewport: desk });
  page.setDefaultTimeout(60e3);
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

/** Starts measuring a page. `spent` returns its CPU time for script, style and layout in milliseconds. */
async function meter(page: Page) {
  const tools = await page.context().newCDPSession(page);
  await tools.send("Performance.enable", { timeDomain: "threadTicks" });
  const spent = async () => (await tools.send("Performance.getMetrics")).metrics
    .filter((m) => /^(Script|Layout|RecalcStyle)Duration$/.test(m.name)).reduce((sum, m) => sum + 1e3 * m.value, 0);
  return { tools, spent };
}

/** Returns the mean CPU time for replacing the table of the reference page. */
async function referenceUpdate() {
  const page = await openReference(), { spent } = await meter(page), count = 10;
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

/** Returns the mean CPU time of an update in each view. */
async function updatesOf(address: string, views: string[]): Promise<Record<string, number>> {
  const updates: Record<string, number> = {};
  const page = await open(address), { tools, spent } = await meter(page);
  let count = 0;
  tools.on("Network.eventSourceMessageReceived", () => count++);
  await tools.send("Network.enable");
  for (const view of views) {
    await page.setViewportSize(desk);
    await (view === "Aggregation" ? openTree(page, 1024) : go(page, view));
    await sleep(full ? 3e3 : 500);
    const [before, from] = [await spent(), count];
    await sleep(full ? 10e3 : 2e3);
    updates[view] = ((await spent()) - before) / (count - from);
    await shot(page, `load-${view.toLowerCase()}`);
  }
  await page.close();
  return updates;
}

/** Returns the median first paint of new tabs, and the mean CPU time of an update in the most expensive view. */
export async function underLoad(address: string, fleetAddress: string) {
  const paints: number[] = [], referencePaints: number[] = [];
  for (let i = 0; i < (full ? 5 : 1); i++) {
    paints.push(await firstPaint(await open(address)));
    referencePaints.push(await firstPaint(await openReference()));
  }
  const views = ["Now", "Cluster", "Jobs", "Tenants", "Capacity", ...(full ? ["Aggregation"] : [])];
  const updates = { ...(await updatesOf(address, views)), ...(await updatesOf(fleetAddress, ["Fleet"])) };
  console.log("ms of an update:", updates, "of first paints:", paints, "of the reference's first paints:", referencePaints);
  return [median(paints), median(referencePaints), Math.max(...Object.values(updates)), await referenceUpdate()];
}

/** Returns the CPU use of all idle nodes in per cent of a core: with an open page, and without. */
export async function idleUse(address: string) {
  const seconds = full ? 15 : 1.5;
  const used = async () => {
    const before = ticks();
    await sleep(1e3 * seconds);
    return (ticks() - before) / seconds / 2;
  };
  // The page is open in the middle, so a steady drift affects both figures equally.
  const first = await used(), page = await open(address);
  const withPage = (await used()) + (await used());
  await page.close();
  return [withPage, first + (await used())];
}
