import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { browser, card, drawn, go, open, sees, waitTimeout } from "./browser.mts";

/** Checks that a state which the user has set is still there after a visit to another view, and after a reload. */
async function survives(page: Page, check: () => Promise<unknown>): Promise<void> {
  await check();
  const address = page.url();
  await go(page, "Now");
  await card(page, "Health").waitFor();
  await page.goBack();
  await check();
  await page.reload();
  await check();
  assert.equal(page.url(), address);
}

const hasValue = async (page: Page, label: string | RegExp, value: string): Promise<void> => {
  await drawn(page);
  assert.equal(await page.getByLabel(label).inputValue(), value);
};
const sortedBy = (page: Page, column: string) => page.locator('th[aria-sort="descending"]', { hasText: column }).waitFor();

/** Checks that the address keeps filters, orders, pages, zooms and pauses. The cluster is simulated. */
export async function checkAddress(address: string): Promise<void> {
  const page = await open(`${address}/#jobs`), awkward = "a&b=c #?/%";
  await page.getByLabel(/^State/).selectOption("failed");
  await page.getByLabel("Job or idempotency key").fill(awkward);
  await page.getByRole("button", { name: "Duration" }).click();
  await survives(page, async () => {
    await sortedBy(page, "Duration");
    await hasValue(page, /^State/, "failed");
    await hasValue(page, "Job or idempotency key", awkward);
  });

  await go(page, "Jobs");
  await page.getByRole("button", { name: "Older" }).click();
  await survives(page, () => sees(page, "newer jobs exist"));
  await page.getByLabel(/^State/).selectOption("failed");
  await page.waitForURL(/#jobs\?state=failed$/);

  await go(page, "Fleet");
  await page.getByLabel("Device name").fill("worker-1");
  await page.getByRole("button", { name: "Zoom in" }).click();
  await sees(page, "The last 2 min");
  await page.getByRole("button", { name: "Pause" }).click();
  await card(page, "Workers").getByRole("button", { name: "Busy" }).click();
  await card(page, "Workers").getByLabel("Name, pool or kind").fill("worker-2");
  // The label reaches the time of the pause only with the next update, so the address gives the expected time.
  const pausedMs = Number(/zoom=\d+-(\d+)/.exec(page.url())![1]);
  const period = new RegExp(`^2 min until .*${new Date(pausedMs).toISOString().slice(11, 19)}Z$`);
  await survives(page, async () => {
    await sees(page, period);
    await sortedBy(page, "Busy");
    await hasValue(page, "Device name", "worker-1");
    await hasValue(page, "Name, pool or kind", "worker-2");
  });

  await page.goto(`${address}/#job/03${"0".repeat(62)}`);
  await page.getByRole("button", { name: "Zoom in" }).click();
  await page.getByRole("button", { name: "List every step" }).click();
  await survives(page, async () => {
    await page.locator(".axis").getByText("1 min 30 s").waitFor();
    await page.getByRole("button", { name: "List every step", pressed: true }).waitFor();
  });

  await go(page, "Tenants");
  await page.getByLabel("Period").selectOption("day");
  await survives(page, () => sees(page, "Totals of the last 30 days"));

  // A value that the page does not know counts as the default.
  await page.goto(`${address}/#fleet?zoom=x&lane=-1&worker-sort=constructor&worker-row=1e9&period=toString&state=%&sort=-`);
  await sees(page, "The last 4 min");
  await card(page, "Workers").getByRole("link", { name: "worker-1", exact: true }).waitFor();
  await card(page, "Jobs, newest first").locator("tbody").waitFor();
  for (const circuit of ["my-air", "%E2%80%A8"]) {
    await page.goto(`${address}/#jobs?circuit=${circuit}`);
    await page.reload();
    await hasValue(page, /^Circuit(?!s)/, decodeURIComponent(circuit));
  }
  await page.close();
}

/** Opens a hash, and waits until the page has replaced it with a whole ID. */
export async function resolves(page: Page, typed: string, whole: string): Promise<void> {
  await page.evaluate((hash) => (location.hash = hash), typed);
  await page.waitForURL((url) => url.hash === `#${whole}`);
}

/** Checks that a job opens by its short ID and by its key, but not for a viewer who may not see it. */
export async function checkJobLookup(viewer: Page, outsider: Page, id: string, key: string): Promise<void> {
  for (const text of [id.slice(0, 12), id.slice(0, 16).toUpperCase(), encodeURIComponent(key)]) {
    await resolves(viewer, `job/${text}?steps=yes`, `job/${id}?steps=yes`);
    await go(outsider, "Now");
    await card(outsider, "Health").waitFor();
    await outsider.evaluate((hash) => (location.hash = hash), `job/${text}`);
    await sees(outsider, "C401-no-such-job");
  }
}

/** A browser opens at most six connections to a server. More pages than that must work, also after the first has closed. */
export async function checkManyPages(address: string): Promise<void> {
  const context = await browser.newContext();
  context.setDefaultTimeout(waitTimeout);
  const pages: Page[] = [];
  for (let i = 0; i < 8; i++) {
    const page = await context.newPage();
    await page.goto(`${address}/#aggregations`);
    await page.locator("tbody").first().waitFor();
    pages.push(page);
  }
  for (const page of pages.slice(0, 2)) await page.close();
  const last = pages.at(-1)!;
  await go(last, "Now");
  const age = last.locator(".figures > div", { hasText: "Oldest unproved job" });
  for (let updates = 0; updates < 2; updates++) await age.filter({ hasNotText: await age.locator("dd").innerText() }).waitFor();
  await sees(last, "67 of 68");
  await sees(last, "1 more voter may fail");
  await context.close();
}

/** A page gets updates if its browser has no locks or refuses them, and if the page that holds the lock hangs. */
export async function checkStreamWithoutLock(address: string): Promise<void> {
  const obstacles = [
    "delete Navigator.prototype.locks",
    "navigator.locks.request = () => Promise.reject(new DOMException('', 'SecurityError'))",
    "navigator.locks.request('events /', () => new Promise(() => {})).catch(() => {})",
  ];
  for (const obstacle of obstacles) {
    const page = await browser.newPage();
    page.setDefaultTimeout(waitTimeout);
    await page.addInitScript(obstacle);
    await page.goto(address);
    await sees(page, "67 of 68");
    await page.close();
  }
}
