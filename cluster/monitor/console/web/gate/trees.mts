import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { desk, go, inspect, open, sees, shot } from "./browser.mts";

/** Opens the simulated aggregation that has this many inputs. */
export async function openTree(page: Page, inputs: number) {
  await page.setViewportSize(desk);
  await go(page, "Aggregations");
  await page.getByRole("row").filter({ has: page.locator('[data-head="Inputs released"]', { hasText: new RegExp(` of ${inputs}$`) }) }).getByRole("link").press("Enter");
  await page.locator(".tree").waitFor();
}

/** Checks trees of 1 to 1,024 inputs. The simulated cluster has them, because proving them would take too long. */
export async function checkTrees(address: string) {
  const page = await open(address);
  const press = (name: string | RegExp) => page.getByRole("button", { name }).press("Enter");
  const entry = (name: string) => page.locator(".entry", { hasText: new RegExp(`^${name} `) });

  await openTree(page, 1);
  assert.deepEqual(await page.locator(".tree a").allTextContents(), ["lift of input 1", "input 1"]);

  // The fifth input moves up unchanged, and a node that has not been submitted has no link.
  await openTree(page, 5);
  assert.deepEqual(await page.locator(".tree > li > ul > li > ul > li > .entry").allTextContents(), ["join of inputs 1 to 4 waiting", "lift of input 5 waiting"]);
  assert.match((await entry("adopt of input 1").textContent())!, /released\s*worker-6 [\d.]+ m?s$/);
  assert.equal(await entry("seal of inputs 1 to 5").getByRole("link").count(), 0);
  await shot(page, "tree-5");

  // One failed input among many is listed, and a button leads to it.
  await openTree(page, 100);
  await sees(page, "input 77 has failed");
  await press("Show in the tree: input 77");
  await sees(page, "Subtree of inputs 65 to 80");
  assert.equal(await entry("input 77").getAttribute("data-state"), "failed");
  assert.equal(await entry("lift of input 77").getAttribute("data-state"), "unstarted");
  await shot(page, "tree-100");

  // Two keys reach any of 1,024 inputs. The focus stays in the diagram, and a reload keeps the subtree.
  await openTree(page, 1024);
  await inspect(page, "tree-1024", ".overview svg");
  await press("Show inputs 577 to 640");
  await sees(page, "Subtree of inputs 577 to 640");
  assert.equal(await page.locator(":focus").innerText(), "Subtree of inputs 577 to 640");
  await press("Show inputs 601 to 604");
  await page.reload();
  assert.match((await entry("input 601").textContent())!, /running\s*worker-25 /);
  await press("Up one level");
  await sees(page, "Subtree of inputs 601 to 608");
  const overview = page.locator(".overview svg"), { width, height } = (await overview.boundingBox())!;
  await overview.click({ position: { x: width - 2, y: height - 2 } });
  await sees(page, "Subtree of inputs 1009 to 1024");
  await page.close();
}
