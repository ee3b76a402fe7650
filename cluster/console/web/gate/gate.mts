// What people do with the console, in Chromium, on a cluster of processes. TestConsoleGate starts it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { browser, confirm, drawn, faults, go, inspect, judge, open, seen, shot } from "./browser.mjs";
import { idleCost, underLoad } from "./budgets.mjs";
import { folder, found, nodes, operator, run, start, witness } from "./cluster.mjs";

const markup = `<img src=x onerror="document.title='owned'">`;
const consoleOf = async (...flags: string[]) => open((await start("console", "--no-browser", ...flags)).said.address!);
const pageOf = (node: string) => `http://${nodes.get(node)!.said.http}/`;
const sees = (page: Page, text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor();
const figure = (page: Page) => page.locator(".figures dd").first();

async function drop(page: Page, file: string, key: string): Promise<string> {
  await go(page, "Jobs");
  await page.getByLabel("With key").fill(key);
  await drawn(page);
  const tools = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"] as const) {
    await tools.send("Input.dispatchDragEvent", { type, x: 600, y: 80, data: { items: [], files: [file], dragOperationsMask: 1 } });
  }
  await page.waitForURL(/#job\//);
  return page.url().split("/").at(-1)!;
}

async function download(page: Page, button: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: button }).click()]);
  await file.saveAs(join(folder, file.suggestedFilename()));
  return join(folder, file.suggestedFilename());
}

const { paint, update } = await underLoad(process.env.SIMULATED!);
await found();
operator("validator", "proofs", "preload", "--wait");

// A validator: from a dropped file to a verified proof, and nothing of another tenant.
const submit = (seed: number) => run("validator", "proofs", "submit", "--as", "rival", "--family", "pruning", "--witness", witness("pruning", seed), "--idempotency-key", `secret-${seed}`, "--wait", "--json");
for (const end = Date.now() + 120e3; ; await sleep(500)) {
  try {
    submit(1);
    break;
  } catch (error) {
    if (Date.now() > end || !String(error).includes("C306")) throw error; // while the workers calibrate
  }
}
const foreign = /"id": "(\w{64})"/.exec(submit(2))![1]!;
const idle = await idleCost(pageOf("voter-2"));
const acme = await consoleOf("--as", "acme");
const own = await drop(acme, witness("consensus", 1), markup);
await figure(acme).getByText("released").waitFor();
assert.match(run("verify", await download(acme, "download proof")), /^verified consensus/);
assert.ok(JSON.parse(readFileSync(await download(acme, "Download trace"), "utf8")).traceEvents.length > 5);
await sees(acme, /bits are proven/);
await sees(acme, markup);
await go(acme, "Jobs");
await sees(acme, markup);
assert.equal(await acme.locator("img").count(), 0);
assert.doesNotMatch(await acme.content(), new RegExp(`rival|secret|${foreign}|Audit`));
await acme.getByLabel("Job or idempotency key").fill("secret");
await sees(acme, "No such job.");
await acme.evaluate((id) => (location.hash = `job/${id}`), foreign);
await sees(acme, "C401-no-such-job");
await drop(acme, witness("consensus", 2), "height-903627");
await figure(acme).getByText("released").waitFor();
await sees(acme, /bits are proven/);
await inspect(acme, "job");

// An operator sees all, and acts.
const op = await consoleOf("--data", "voter-1");
await go(op, "Jobs");
await sees(op, "secret-1");
await inspect(op, "jobs");
await op.getByLabel("Job or idempotency key").fill(own.slice(0, 10).toUpperCase());
await op.getByText("secret-1").waitFor({ state: "detached" });
await sees(op, markup);
assert.equal(await op.locator("tbody tr").count(), 1);
await go(op, "Capacity");
await op.locator("canvas").first().waitFor();
await inspect(op, "capacity");
await go(op, "Audit and incidents");
await op.getByLabel(/^Node/).selectOption("worker-1");
assert.match(await confirm(op, "Drain"), /^rpp-node cluster drain worker-1 --data \S*voter-1$/);
const entry = await op.getByRole("row", { name: /node\.drain worker-1/ }).locator("td").last().innerText();
const [keeper = "", sequence] = entry.split(" #");
assert.match(operator("audit", "show", "--api", nodes.get(keeper)!.said.api!), new RegExp(`\\b${sequence}\\b.*node\\.drain.*worker-1`));

// Containment never waits; to lift it takes two.
await op.getByLabel(/^Family/).selectOption("pruning");
await confirm(op, "Rotate keys");
const contain = await confirm(op, "Freeze and contain", /Of 2 proofs 0 are false/);
assert.match(run(...contain.split(" ").slice(1)), /^pruning is frozen/); // the same incident: one lift ends it
operator("cluster", "dual-control", "on", ...JSON.parse(operator("cluster", "dual-control", "show", "--json")).candidates);
await confirm(op, "Lift", /C112-approval-needed/);
await sees(op, "Reject…");
await inspect(op, "audit");
const door = await open(pageOf("worker-1"));
await sees(door, "pruning is frozen");
await shot(door, "staged-1");
const auditor = await consoleOf("--as", "auditor");
await go(auditor, "Audit and incidents");
await confirm(auditor, "Approve");
await auditor.close();
await confirm(op, "Lift");

// A job is cancelled, its worker quarantined.
execFileSync("pkill", ["-STOP", "-P", String(nodes.get("worker-2")!.child.pid)]); // its device, so that the job lasts
await drop(acme, witness("pruning", 3), "");
await confirm(acme, "Cancel job");
await figure(acme).getByText("cancelled").waitFor();
await acme.close();
operator("cluster", "quarantine", "add", "device", "worker-2/0", "--reason", "its memory fails");
await go(op, "Cluster");
await sees(op, "its memory fails");
await inspect(op, "cluster");
await sees(door, "no device takes work");
await shot(door, "staged-2");
await door.close();
operator("cluster", "drain", "worker-1", "--undo");

// The leader dies: the console says who leads, and its own page that it is stale.
await go(op, "Now");
const leader = await figure(op).getByText(/^voter-/).innerText(), orphan = await open(pageOf(leader)), killed = Date.now();
nodes.get(leader)!.child.kill("SIGKILL");
await op.waitForFunction((old) => new RegExp(`^(?!${old})voter-`).test(document.querySelector("dd")!.innerText), leader, { polling: 20 });
const failover = Date.now() - killed;
await sees(orphan, /stale, as of/);
await shot(orphan, "stale");
await judge(orphan, "stale");
await sees(op, `${leader} is dead`);
await inspect(op, "now");
await go(op, "Audit and incidents");
await op.getByLabel(/^Node/).selectOption("worker-2");
await confirm(op, "Remove");
await op.getByRole("button", { name: "Remove…" }).waitFor({ state: "detached" });

await browser.close();
console.log(faults.join("\n"));
console.log(`figures ${seen.size} ${faults.length} ${failover} ${paint} ${update} ${idle}`);
process.exit();
