import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { open, sees } from "./browser.mts";

const vectors = JSON.parse(readFileSync("../testdata/wording.json", "utf8")) as { shards: { of: number[]; text: string }[]; steps: Record<string, string> };

interface Step {
  name: string;
  kind?: string;
  shards?: number[];
  durationUs?: number;
  sentBytes?: number;
}

/** Shows a job whose only device has made these steps, one after the other. */
async function showSteps(page: Page, steps: Step[]): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.route("**/call/Job/Get", async (route) => {
    const json = await (await route.fetch()).json();
    let startUs = 0;
    json.timeline.spans = steps.map((step) => {
      const span = { ...json.timeline.spans[1], reason: "", shards: [], durationUs: 1e6, startUs, ...step };
      startUs += span.durationUs;
      return span;
    });
    await route.fulfill({ json });
  });
  await page.reload();
  await page.locator("table.steps").waitFor();
}

/** Checks the lists of shards and the names of steps against the commands' vectors, and the colours and transfers of steps. */
export async function checkWording(address: string): Promise<void> {
  const page = await open(`${address}/#job/03${"0".repeat(62)}?steps=yes`);
  const column = (name: string) => page.locator(`td[data-head="${name}"]`).allTextContents();
  await showSteps(page, vectors.shards.map(({ of }) => ({ name: "open", shards: of })));
  assert.deepEqual((await column("Activity")).map((text) => text.replace(/^open, shards? /, "")), vectors.shards.map(({ text }) => text));
  await showSteps(page, Object.keys(vectors.steps).map((name) => ({ name })));
  assert.deepEqual(await column("Activity"), Object.values(vectors.steps));

  const short = ["fold", "commit-fold", "gather", "grind", "query", "query"].map((name) => ({ name, shards: [0], durationUs: 5e4 }));
  await showSteps(page, [{ name: "evaluate", shards: [0], durationUs: 1e7, sentBytes: 3 << 20 }, ...short]);
  const colours = await page.locator(".lane .step").evaluateAll((bars) => bars.map((bar) => /kind-(\w+)/.exec(bar.className)![1]));
  assert.deepEqual(colours, ["quotient", "fold", "query"]);
  assert.deepEqual(await page.locator(".lane .bytes").allTextContents(), ["3 MiB"]);
  await sees(page, "transfer");
  await showSteps(page, [{ name: "", kind: "pause" }]);
  assert.deepEqual(await page.locator(".lane .paused").allTextContents(), ["paused"]);
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.close();
}
