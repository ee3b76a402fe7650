import { setTimeout as sleep } from "node:timers/promises";
import { desk, go, open, shot } from "./browser.mjs";
import { ticks } from "./cluster.mjs";

const full = (process.env.SCALE ?? "1") === "1";

/** The median first paint of new tabs; and script, style and layout of a mean update, in the view where that is most. */
export async function underLoad(address: string) {
  const paints: number[] = [], updates: Record<string, number> = {};
  for (let i = 0; i < (full ? 5 : 1); i++) {
    const page = await open(address);
    const paint = await page.waitForFunction(() => performance.getEntriesByName("first-contentful-paint")[0]?.startTime);
    paints.push((await paint.jsonValue())!);
    await page.close();
  }
  const page = await open(address), tools = await page.context().newCDPSession(page);
  let count = 0;
  tools.on("Network.eventSourceMessageReceived", () => count++);
  await tools.send("Network.enable");
  await tools.send("Performance.enable", { timeDomain: "threadTicks" });
  const spent = async () => (await tools.send("Performance.getMetrics")).metrics
    .filter((m) => /^(Script|Layout|RecalcStyle)Duration$/.test(m.name)).reduce((sum, m) => sum + 1e3 * m.value, 0);
  for (const view of ["Now", "Cluster", "Jobs", "Capacity"]) {
    await page.setViewportSize(desk);
    await go(page, view);
    await sleep(full ? 3e3 : 500);
    const [before, from] = [await spent(), count];
    await sleep(full ? 10e3 : 2e3);
    updates[view] = ((await spent()) - before) / (count - from);
    await shot(page, `load-${view.toLowerCase()}`);
  }
  await page.close();
  console.log("ms of an update:", updates, "of first paints:", paints);
  return { paint: paints.sort((a, b) => a - b)[paints.length >> 1]!, update: Math.max(...Object.values(updates)) };
}

/** Per cent of a core that all nodes use more while a page is open. */
export async function idleCost(address: string) {
  const seconds = full ? 15 : 3, rounds = full ? 2 : 1;
  const used = async () => {
    const before = ticks();
    await sleep(1e3 * seconds);
    return (ticks() - before) / seconds / rounds;
  };
  let more = 0;
  for (let i = 0; i < rounds; i++) {
    more -= await used();
    const page = await open(address);
    more += await used();
    await page.close();
  }
  return more;
}
