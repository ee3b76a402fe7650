import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { card, drawn, open } from "./browser.mts";
import { operator, run, start, startNode } from "./cluster.mts";
import { picture } from "./pictures.mts";

const workers = 6;

/** Takes the README's picture of a real cluster. Workers that finish a small proof join a large proof, and steal its shards. */
export async function takeShowcase(): Promise<void> {
  await startNode("voter-1");
  operator("circuits", "enable");
  for (let i = 1; i <= workers; i++) await startNode(`worker-${i}`);
  run("join", operator("tokens", "create", "validator", "--tenant", "acme"), "--data", "acme");
  const status = () => JSON.parse(operator("status", "--json"));
  let seed = 0;
  const submit = (logRows: number, ...flags: string[]): void => {
    const name = `sample-${++seed}`;
    run("circuits", "sample", name, "--log-rows", String(logRows), "--columns", "30", "--seed", String(seed));
    run("submit", name, "--store", "--detach", "--retry", "--timeout", "5m", "--as", "acme", ...flags);
  };
  const page = await open((await start("console", "--no-browser", "--data", "voter-1")).said.address!);
  await page.evaluate("location.hash = 'fleet'");
  await page.locator(".figures > div", { hasText: "Workers alive" }).getByText(`${workers} of ${workers}`).waitFor();
  // Only a proof of some seconds admits further workers, so the proofs grow up to the largest traces that a cluster stores.
  let began = 0;
  for (let round = 0; !(await page.getByText("stole work").count()); round++) {
    assert.ok(round < 6, "no worker has stolen shards");
    const logRows = Math.min(18 + round, 19);
    began = Date.now();
    for (const smaller of [3, 4, 3, 5, 4]) submit(logRows - smaller, "--max-workers", "1");
    submit(logRows);
    while (status().queue.running) await sleep(1e3);
  }
  for (let shownMs = 4 * 6e4; shownMs > 1.6 * (Date.now() - began); shownMs /= 2) {
    await page.getByRole("button", { name: "Zoom in" }).click();
    await drawn(page);
  }
  await page.waitForResponse("**/GetActivity");
  await page.waitForResponse("**/GetActivity");
  await page.mouse.move(0, 0);
  await picture(page, "fleet", card(page, "Activity"));
  await page.close();
}
