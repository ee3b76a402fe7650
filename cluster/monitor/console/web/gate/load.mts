import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { desk, go, open, waitTimeout } from "./browser.mts";
import { openTree } from "./trees.mts";

/** A visit gets a function that waits for a number of updates of the page. */
type Visit = (page: Page, view: string, updates: (count: number) => Promise<void>) => Promise<void>;

async function visitViews(address: string, views: string[], visit: Visit): Promise<void> {
  const page = await open(address), tools = await page.context().newCDPSession(page);
  let received = 0;
  tools.on("Network.eventSourceMessageReceived", () => received++);
  await tools.send("Network.enable");
  const updates = async (count: number) => {
    const wanted = received + count, end = Date.now() + waitTimeout, arrived = () => received >= wanted;
    while (!arrived()) {
      assert.ok(Date.now() < end, "the page gets no updates");
      await sleep(50);
    }
  };
  for (const view of views) {
    await page.setViewportSize(desk);
    await (view === "Aggregation" ? openTree(page, 1024) : go(page, view));
    await visit(page, view, updates);
  }
  await page.close();
}

/** Opens the views of a simulated cluster of 64 workers and 10,000 jobs, and the fleet of a cluster of 200 workers. */
export async function visitUnderLoad(visit: Visit): Promise<void> {
  const full = (process.env.SCALE ?? "1") === "1";
  await visitViews(process.env.SIMULATED!, ["Now", "Cluster", "Jobs", "Tenants", "Capacity", ...(full ? ["Aggregation"] : [])], visit);
  await visitViews(process.env.FLEET!, ["Fleet"], visit);
}
