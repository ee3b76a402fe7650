import assert from "node:assert/strict";
import { desk, inspect, judge, open, sees, shot } from "./browser.mts";
import { dragOver } from "./fleet.mts";

/** Checks the timeline of 16 devices and 32 shards, without and with a comparison. The simulated cluster has both. */
export async function checkGroups(address: string) {
  for (const [id, name] of [["1", "job-of-group"], ["0", "job-of-compared-group"]] as const) {
    const page = await open(`${address}/#job/${id.repeat(64)}`);
    await page.locator(".gantt").waitFor();
    assert.equal(await page.locator(".lane").count(), 17);
    assert.ok((await page.locator(".gantt").boundingBox())!.height < 0.7 * desk.height, "all lanes fit on one screen");
    assert.ok((await page.locator(".lane i").count()) < 800, "short steps are merged");
    assert.equal(await page.locator(".lane .stolen").count(), 1);
    assert.equal(await page.locator(".lane .lost").count(), 0);
    await sees(page, /Work stealing: worker-1\/0 stole shard 13\.$/);
    assert.doesNotMatch(await page.locator("main").innerText(), /\b(conduct|help|unreported)\b/);
    assert.ok((await page.locator("tbody tr").count()) < 40);
    await page.getByRole("row", { name: /^coordinator, shards 0-1, 13 worker-1\/0 / }).waitFor();
    await page.getByRole("row", { name: /^commit-trace, shard 13 worker-1\/0 .* stolen$/ }).waitFor();
    await page.getByRole("row", { name: /^commit-quotient, shards 0-31 16 devices .* slowest: worker-/ }).waitFor();
    assert.equal(await page.getByRole("row", { name: /^compare, shards 0-31 / }).count(), id === "0" ? 1 : 0);
    await (id === "0" ? shot(page, name) : inspect(page, name, ".figures"));
    await page.getByRole("button", { name: "List every step" }).press("Enter");
    await page.getByLabel("Steps of").selectOption("worker-16/0");
    await sees(page, "fold, shards 30-31");
    assert.deepEqual([...new Set(await page.locator('td[data-head="Device"]').allTextContents())], ["worker-16/0"]);
    await page.close();
  }
  await checkStolenJob(address);
  await checkRunningJob(address);
  await checkJobThatNeverRan(address);
  await checkTakeover(address);
  await checkUnknownWorkers(address);
}

/** A job of minutes has its progress, exact times, and one bar and one row for a run of stolen shards. */
async function checkRunningJob(address: string): Promise<void> {
  const page = await open(`${address}/#job/03${"0".repeat(62)}`);
  await sees(page, "42 % done, about 3 min 20 s left, stage quotient");
  assert.deepEqual(await page.locator(".axis span").allTextContents(), ["0", "1 min", "2 min"]);
  assert.equal(await page.locator(".lane .stolen").count(), 1);
  await page.getByRole("row", { name: "commit-trace, shards 0-2 worker-2/0 2 min 5.5 s 30 s stolen" }).waitFor();
  await shot(page, "job-running");
  await judge(page, "job-running");
  await dragOver(page, ".lane", 0.7, 0.92);
  await page.locator(".axis").getByText("2 min 10 s").waitFor();
  assert.ok((await page.locator(".lane .stolen").boundingBox())!.width > desk.width / 2, "the selection fills the lanes");
  await page.getByRole("button", { name: "Whole job" }).press("Enter");
  await page.locator(".axis").getByText("1 min", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Zoom in" }).press("Enter");
  await page.locator(".axis").getByText("1 min 30 s").waitFor();
  await page.close();
}

/** A job that an idle device has stolen is a success on both devices. A crash is still a failure. */
async function checkStolenJob(address: string): Promise<void> {
  const page = await open(`${address}/#job/02${"0".repeat(62)}`);
  await page.locator(".lane .stolen").waitFor();
  await sees(page, /Work stealing: worker-3\/0 stole the job\.$/);
  await page.getByRole("row", { name: /^whole proof worker-2\/0 .* handed over before it began$/ }).waitFor();
  assert.deepEqual(await page.locator(".lane .lost").allTextContents(), ["✕ crashed"]);
  await page.getByRole("row", { name: /^whole proof worker-4\/0 .* no longer needed: the job has ended$/ }).waitFor();
  await shot(page, "job-stolen");
  await judge(page, "job-stolen");
  await page.close();
}

/** A job that was cancelled while it waited says so, and does not suspect a voter. */
async function checkJobThatNeverRan(address: string): Promise<void> {
  const page = await open(`${address}/#job/04${"0".repeat(62)}`);
  await sees(page, "The job never ran.");
  await sees(page, "The job was cancelled by operator 0123456789abcdef at");
  await page.locator(".figures > div", { hasText: "Worker" }).getByText("none", { exact: true }).waitFor();
  await shot(page, "job-never-ran");
  await page.close();
}

/** After a takeover, the page counts the work of both groups. */
async function checkTakeover(address: string): Promise<void> {
  const page = await open(`${address}/#job/05${"0".repeat(62)}`);
  await sees(page, "split over 3");
  assert.deepEqual(await page.locator(".gantt > span:has(small)").allTextContents(), ["worker-1/0 20 %", "worker-2/0 40 %", "worker-3/0 40 %"]);
  assert.doesNotMatch(await page.locator("main").innerText(), /no longer needed/);
  await shot(page, "job-taken-over");
  await page.close();
}

/** A job without a timeline is not shown as the work of the worker that has completed it. */
async function checkUnknownWorkers(address: string): Promise<void> {
  const page = await open(`${address}/#job/06${"0".repeat(62)}`);
  await page.locator(".figures > div", { hasText: "Workers" }).getByText("unknown").waitFor();
  await sees(page, "no answer from voter-2");
  await shot(page, "job-unknown");
  await page.close();
}
