import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { browser, card, checkBothSizes, checkTitle, go, inspect, open, sees } from "./browser.mts";
import { folder, run } from "./cluster.mts";

/** Checks the page of the worker that has proved a job of another tenant than acme, as each kind of viewer sees it. */
export async function checkNodePages(op: Page, acme: Page, foreignJob: string, statusPort: string): Promise<void> {
  await op.evaluate((id) => (location.hash = `job/${id}`), foreignJob);
  const link = op.locator(".figures > div", { hasText: /^Worker/ }).getByRole("link"), worker = await link.innerText();
  await link.press("Enter");
  await checkTitle(op, `Node ${worker}`, "Cluster");
  await op.locator(".figures > div", { hasText: "Memory in use" }).getByText(/^[\d.]+ [MG]iB$/).waitFor();
  await op.locator(".figures > div", { hasText: "Busy" }).getByText(/^\d+ %$/).waitFor();
  await card(op, "Devices").getByRole("row", { name: new RegExp(`^${worker}/0 cpu\\S* \\w+ 1 [\\d.]+ [MG]iB `) }).waitFor();
  const jobs = card(op, "Recent jobs");
  await jobs.getByRole("link", { name: foreignJob.slice(0, 12) }).waitFor(); // The cluster's jobs so far fit on one page.
  for (const cell of await jobs.locator('td[data-head="Workers"]').allTextContents()) assert.ok(cell.includes(worker), cell);
  await inspect(op, "node", ".figures");

  await acme.evaluate((name) => (location.hash = `node/${name}`), worker);
  await card(acme, "Recent jobs").getByText(/^acme$|^No job that you may see/).first().waitFor();
  assert.doesNotMatch(await acme.content(), new RegExp(`rival|secret|${foreignJob}|Drain|Remove`));

  const door = await open(`${statusPort}#cluster`);
  await go(door, worker);
  await sees(door, `${worker}/0`);
  assert.doesNotMatch(await door.content(), /Recent jobs|acme|rival|#job\/|Drain|Remove/);
  await door.close();
}

const kinds = `[[kind]]
name = "cpu"
max = 8
price = 0.4
time.pruning.fixed = "4s"

[[kind]]
name = "card"
max = 3
price = 2.1
time.pruning.fixed = "500ms"
`;

/** Checks the page of a capacity plan. Its one plot has a point for each fleet in its table. */
export async function checkPlan(): Promise<void> {
  writeFileSync(join(folder, "kinds.toml"), kinds);
  run("capacity", "plan", "--load", "pruning=75/m", "--for", "2m", "--prices", "kinds.toml", "--p95", "6s", "--seeds", "9", "--html", "plan.html");
  const page = await browser.newPage();
  await page.goto(pathToFileURL(join(folder, "plan.html")).href);
  assert.equal(await page.locator("svg").count(), 1);
  assert.equal(await page.locator("circle").count(), (await page.locator("svg + table tr").count()) - 1);
  await page.locator("svg").getByText(/\bchosen\b/).waitFor();
  await checkBothSizes(page, "plan");
  await page.close();
}
