import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Locator, Page } from "playwright-core";
import { card, checkBothSizes, checkTitle, desk, drawn, go, inspect, open, sees } from "./browser.mts";
import { openTree } from "./trees.mts";

/** Saves a screenshot for the manual, from the top of the page to the end of an element. */
export async function picture(page: Page, name: string, last: Locator): Promise<void> {
  await page.setViewportSize({ width: desk.width, height: 2000 });
  await page.evaluate("document.activeElement.blur(), scrollTo(0, 0)");
  await drawn(page);
  const { y, height } = (await last.boundingBox())!;
  await page.screenshot({ path: `${process.env.SHOTS}/console-${name}.png`, caret: "initial", clip: { x: 0, y: 0, width: desk.width, height: y + height + 8 } });
}

/** Checks the views that the manual shows, and takes their screenshots. The simulated cluster also serves a recorded split. */
export async function takePictures(address: string): Promise<void> {
  const page = await open(address);
  await page.locator(".figures > div", { hasText: "Missing:" }).getByRole("link", { name: "worker-65" }).waitFor();
  await card(page, "Recent failures").getByRole("row", { name: /keccak tenant-1 .*deadline/ }).waitFor();
  await card(page, "The last hour").locator("figure", { hasText: "Proofs per minute" }).locator("canvas").waitFor();
  await picture(page, "now", card(page, "The last hour"));

  await go(page, "Jobs");
  await page.getByRole("row", { name: / fibonacci / }).first().waitFor();
  await checkBothSizes(page, "jobs-of-many-workers");

  await go(page, "Cluster");
  await go(page, "worker-3");
  await checkTitle(page, "Node worker-3", "Cluster");
  await page.getByRole("row", { name: /^worker-3\/0 cpu-avx512 \w+ 16 56 GiB / }).waitFor();
  await page.getByRole("row", { name: / split worker-3 ?, worker-61 and 2 more / }).first().waitFor();
  await picture(page, "node", card(page, "Recent jobs"));

  await openTree(page, 100);
  await page.getByRole("button", { name: "Show in the tree: input 77" }).press("Enter");
  await sees(page, "Subtree of inputs 65 to 80");
  await picture(page, "tree", page.locator(".tree"));

  const { job } = JSON.parse(readFileSync("../testdata/split.json", "utf8")) as { job: { id: string } };
  await page.evaluate((id) => (location.hash = `job/${id}`), Buffer.from(job.id, "base64").toString("hex"));
  await page.locator(".lane .stolen").first().waitFor();
  assert.equal(await page.locator(".lane .lost").count(), 0);
  // The recording is as 0.8.0 stores it. Its step grind gives worker-2 the numbers 10 to 20, and worker-3 those from 21 on.
  await page.getByRole("row", { name: /^helper, shards 16-30 worker-2\/0 / }).waitFor();
  await page.getByRole("row", { name: /^helper, shards 10-15, 27-31 worker-3\/0 / }).waitFor();
  await inspect(page, "job-split", ".figures");
  await picture(page, "split", page.locator("p", { hasText: "Work stealing:" }));
  await page.close();
}
