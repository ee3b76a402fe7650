import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { card, desk, drawn, inspect, judge, open, sees, shot } from "./browser.mts";

/** Moves the mouse along a device's lane, from its end, until the tip has a text. */
export async function pointAtRun(page: Page, device: string, text: string): Promise<void> {
  const name = page.locator(".names").getByText(device, { exact: true });
  await name.scrollIntoViewIfNeeded();
  const row = (await name.boundingBox())!, lanes = (await page.locator(".lanes").boundingBox())!;
  for (let x = lanes.width - 6; x > 0; x -= 8) {
    await page.mouse.move(lanes.x + x, row.y + row.height / 2);
    await drawn(page);
    if ((await page.locator(".tip").allInnerTexts()).join().includes(text)) return;
  }
  assert.fail(`the lane of ${device} has no run with ${text}`);
}

/** Drags the mouse over a part of an element's width. */
export async function dragOver(page: Page, selector: string, from: number, to: number): Promise<void> {
  await page.locator(selector).first().scrollIntoViewIfNeeded();
  const { x, y, width } = (await page.locator(selector).first().boundingBox())!;
  await page.mouse.move(x + from * width, y + 8);
  await page.mouse.down();
  await page.mouse.move(x + to * width, y + 8, { steps: 3 });
  await page.mouse.up();
}

/** Checks the view of 200 workers and 2,000 jobs, which a simulated cluster has. */
export async function checkFleet(address: string): Promise<void> {
  const page = await open(`${address}/#fleet`);
  await sees(page, "All 200 devices");
  await sees(page, "stole work");
  await inspect(page, "fleet", ".stream .all");
  for (const width of [400, 1400]) {
    await page.setViewportSize({ width, height: 900 });
    await page.reload();
    await sees(page, "stole work");
    await shot(page, `fleet-${width}`);
    const clipped = await page.locator(".names li").evaluateAll((names) => names.filter((name) => name.scrollWidth > name.clientWidth).length);
    assert.equal(clipped, 0, `at ${width} px, names of lanes are cut off`);
    assert.ok((await page.locator(".lanes").boundingBox())!.width > 0.6 * width, `at ${width} px, the lanes are too narrow`);
  }
  await page.setViewportSize(desk);
  await page.locator(".stream .all").click({ position: { x: 50, y: 190 } });
  await page.locator(".names").getByText("worker-200/0").waitFor();
  await page.getByLabel("Device name").fill("worker-17");
  await page.locator(".stream .all").waitFor({ state: "detached" });
  assert.equal(await page.locator(".names li").count(), 11);
  const zoomed = page.waitForResponse((r) => r.url().endsWith("GetActivity") && r.request().postDataJSON().untilMs !== "0");
  await dragOver(page, ".lanes", 0.25, 0.75);
  await zoomed;
  await sees(page, /^(1 min 5\d s|2 min( \d s)?) until /);
  await pointAtRun(page, "worker-17/0", "worker-17/0");
  assert.match(await page.locator(".tip").innerText(), /\b(keccak|fibonacci), for tenant-\d/);
  const job = await page.locator(".tip .id").innerText();
  await page.screenshot({ path: `${process.env.SHOTS}/fleet-zoomed.png`, caret: "initial" });
  await judge(page, "fleet-zoomed");
  await page.mouse.down();
  await page.mouse.up();
  await page.waitForURL(new RegExp(`#job/${job}`));
  await page.goBack();

  const workers = card(page, "Workers"), column = (name: string) => workers.locator(`td[data-head="${name}"]`).allTextContents();
  await workers.getByRole("button", { name: "Worker", exact: true }).press("Enter");
  await workers.getByRole("link", { name: "worker-201" }).waitFor();
  assert.deepEqual((await column("Worker")).slice(0, 3), ["worker-201", "worker-200", "worker-199"]);
  await workers.getByRole("button", { name: "Busy" }).press("Enter");
  await workers.locator('th[aria-sort="descending"]', { hasText: "Busy" }).waitFor();
  const busy = (await column("Busy")).map((text) => parseInt(text));
  assert.deepEqual(busy, busy.toSorted((a, b) => b - a));
  await workers.getByLabel(/^State or activity/).selectOption("shut down");
  await workers.locator("tbody tr:nth-child(2)").waitFor({ state: "detached" });
  assert.deepEqual(await column("Worker"), ["worker-201"]);
  await page.close();
}

/** On a narrow screen, a label of the time axis is shown whole or not at all. */
export async function checkAxis(address: string): Promise<void> {
  const page = await open(`${address}/#fleet`);
  await page.setViewportSize({ width: 340, height: 664 });
  // The periods end at different distances from their last tick.
  for (const endMs of [130e3, 134e3]) {
    await page.route("**/call/Job/GetActivity", async (route) => {
      await route.fulfill({ json: { ...(await (await route.fetch()).json()), fromMs: String(endMs - 6e4), untilMs: String(endMs) } });
    });
    await page.reload();
    await page.locator(".axis span").first().waitFor();
    const shown = await page.locator(".axis").evaluate((axis) => {
      const box = axis.getBoundingClientRect(), range = document.createRange();
      return [...axis.children].flatMap((label) => {
        range.selectNodeContents(label);
        const { top, right } = range.getBoundingClientRect();
        return top < box.bottom - 1 ? [right <= box.right + 1] : [];
      });
    });
    assert.ok(shown.length >= 2 && shown.every(Boolean), `whether each label is whole: ${shown.join()}`);
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }
  await page.close();
}
