// This script watches real proofs in Chromium while a second worker steals their shards. TestLiveGate starts it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { browser, card, faults, judge, open, waitTimeout, sees, shot } from "./browser.mts";
import { enrol, folder, nodes, operator, run, start, startNode, stopNode } from "./cluster.mts";
import { pointAtRun } from "./fleet.mts";
import { compareShards } from "./shards.mts";

const voters = ["voter-1", "voter-2", "voter-3"];
const state = (page: Page) => page.locator(".figures dd").first().innerText();
const lane = (page: Page, worker: string) => page.locator(`.gantt > span:has-text("${worker}/0") + .lane`);
const signalDevices = (name: string, workers: string[]) => spawnSync("pkill", [name, "-P", workers.map((w) => nodes.get(w)!.child.pid).join()]);

/** Lets the devices of some workers run for only a tenth of the time, so that their proof outlasts an action on a machine of any speed. */
async function slowly(workers: string[], action: () => Promise<void>): Promise<void> {
  const over = new AbortController();
  const brake = async (): Promise<void> => {
    while (!over.signal.aborted) {
      signalDevices("-STOP", workers);
      await sleep(900);
      signalDevices("-CONT", workers);
      await sleep(100);
    }
  };
  await Promise.all([brake(), action().finally(() => over.abort())]);
}

async function until(what: string, met: () => boolean): Promise<void> {
  for (const end = Date.now() + waitTimeout; ; await sleep(500)) {
    try {
      if (met()) return;
    } catch (error) {
      if (Date.now() > end) throw error;
    }
    assert.ok(Date.now() < end, what);
  }
}

const asAcme = (...args: string[]) => run(...args, "--as", "acme");
const leader = (): string => JSON.parse(asAcme("status", "--json")).leader;

/** Kills the leader, waits for its successor, and starts it again. The page then has nothing from the former leader. */
async function changeLeader(page: Page): Promise<void> {
  const former = leader();
  await stopNode(former, "SIGKILL");
  await until("another voter leads", () => voters.includes(leader()) && leader() !== former);
  await startNode(former);
  await page.reload();
}

/** Submits a proof of tens of seconds, and shows its page once it has a step. */
async function watchProof(page: Page, name: string, seed: number): Promise<string> {
  // Only a proof that is predicted to take four seconds is open to joiners. Of all stored traces, the tallest take longest.
  run("circuits", "sample", name, "--log-rows", "22", "--columns", "2", "--seed", String(seed));
  const id = /"id": "(\w{64})"/.exec(asAcme("submit", name, "--store", "--detach", "--retry", "--timeout", "5m", "--json"))![1]!;
  await page.evaluate(`location.hash = "job/${id}"`);
  await sees(page, id);
  await page.locator(".lane .kind-trace").first().waitFor();
  return id;
}

async function awaitRelease(page: Page): Promise<void> {
  await page.locator(".figures").getByText("released").waitFor({ timeout: 600e3 });
  await sees(page, "split over 2");
  assert.equal(await page.locator(".lane :is(.unfinished, .lost)").count(), 0);
}

/** Workers of this version report the shards that a second worker has stolen, also to a new leader. Returns the time until the page showed them. */
async function watchSteal(page: Page, rival: Page): Promise<number> {
  // The thief is ready before the proof begins, and then works ten times as fast as the coordinator until it has stolen.
  await startNode("worker-1");
  await startNode("worker-2");
  operator("status", "--verbose", "--wait-healthy", "5m");
  operator("cluster", "drain", "worker-2");
  const id = await watchProof(page, "first", 1), began = Date.now();
  const share = page.locator(".gantt > span", { hasText: /^worker-2\/0 [1-9]\d? %$/ });
  const seesSteal = async (): Promise<void> => {
    await lane(page, "worker-2").locator(".stolen").first().waitFor();
    await sees(page, /Work stealing: worker-2\/0 stole shards? \d/);
    await share.waitFor();
    await lane(page, "worker-1").locator(".kind-trace").first().waitFor();
    assert.equal(await state(page), "running");
  };
  let took = 0;
  await slowly(["worker-1"], async () => {
    operator("cluster", "drain", "worker-2", "--undo");
    await lane(page, "worker-2").locator(".stolen").first().waitFor();
    took = Date.now() - began;
    await share.waitFor(); // The first request is long, so it runs at full speed.
  });
  await slowly(["worker-1", "worker-2"], async () => {
    await seesSteal();
    await page.evaluate("location.hash = 'cluster'");
    await card(page, "Steals, hedges and splits").getByRole("row", { name: /steal-shards its group worker-2\/0$/ }).waitFor();
    await shot(page, "live-cluster");
    await page.evaluate(`location.hash = "job/${id}"`);
    assert.match(asAcme("jobs", "show", id), /state +running[^]*worker-2\/0 +helper +\S+( \S+)* +[1-9]\d? % +\d+(-\d+|, \d+)* +\d/);
    await changeLeader(page);
    await seesSteal();
    await shot(page, "live-job");
    await judge(page, "live-job");

    await page.evaluate("location.hash = 'fleet'");
    await sees(page, "stole work");
    await pointAtRun(page, "worker-2/0", `Job ${id.slice(0, 12)}`);
    assert.match(await page.locator(".tip").innerText(), /first, for acme/);
    await shot(page, "live-fleet");
    await pointAtRun(page, "worker-2/0", "helper");
    await page.mouse.down();
    await page.mouse.up();
    await page.waitForURL(new RegExp(`#job/${id}$`));

    const answer = await (await rival.waitForResponse("**/call/Job/GetActivity")).json();
    assert.deepEqual(answer.lanes, [], "a tenant sees the work of another tenant");
    await card(rival, "Workers").getByText("running").first().waitFor({ state: "attached" });
    assert.doesNotMatch(await rival.content(), new RegExp(`acme|${id.slice(0, 12)}`));
  });
  await awaitRelease(page);
  await compareShards(page, (...flags) => asAcme("jobs", "show", id, ...flags));
  await shot(page, "live-job-released");
  await stopNode("worker-1");
  await stopNode("worker-2");
  return took;
}

/** Enrols a voter whose elections tolerate a machine that is busy with proofs. */
function enrolVoter(name: string): void {
  enrol(name);
  const file = join(folder, name, "config.toml");
  writeFileSync(file, readFileSync(file, "utf8").replace(/^raft_election_timeout = .*$/m, "raft_election_timeout = '3s'"));
}

for (const name of voters) {
  enrolVoter(name);
  await startNode(name);
}
operator("circuits", "enable");
for (const tenant of ["acme", "rival"]) run("join", operator("tokens", "create", "validator", "--tenant", tenant), "--data", tenant);
const consoleOf = async (tenant: string) => open((await start("console", "--no-browser", "--as", tenant)).said.address!);
const acme = await consoleOf("acme"), rival = await consoleOf("rival");
await rival.evaluate("location.hash = 'fleet'");
const stealMs = await watchSteal(acme, rival);
await rival.close();
await browser.close();
assert.deepEqual(faults, []);
console.log(`console-live proofs=1 leader_changes=1 start_to_steal_ms=${stealMs}`);
process.exit();
