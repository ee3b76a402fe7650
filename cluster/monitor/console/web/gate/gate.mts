// This script uses the console as a user would, in Chromium, on a cluster of processes. TestConsoleGate starts it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { checkAddress, checkJobLookup, checkManyPages, checkStreamWithoutLock, resolves } from "./address.mts";
import { browser, card, checkTitle, confirm, drawn, faults, go, inspect, judge, open, waitTimeout, seen, sees, shot } from "./browser.mts";
import { folder, found, nodes, operator, run, start, witness } from "./cluster.mts";
import { checkAxis, checkFleet } from "./fleet.mts";
import { checkGroups } from "./groups.mts";
import { checkInteraction } from "./interaction.mts";
import { leaderOn, successorOn } from "./leader.mts";
import { visitUnderLoad } from "./load.mts";
import { checkNodePages, checkPlan } from "./operations.mts";
import { takePictures } from "./pictures.mts";
import { checkCancelAll, checkManyTenants, checkTenants } from "./tenants.mts";
import { checkTrees } from "./trees.mts";
import { checkWording } from "./wording.mts";

const markup = `<img src=x onerror="document.title='owned'">`;
const consoleOf = async (...flags: string[]) => open((await start("console", "--no-browser", ...flags)).said.address!);
const pageOf = (node: string) => `http://${nodes.get(node)!.said.http}/`;
const figure = (page: Page) => page.locator(".figures dd").first();
const rowOf = (page: Page, worker: string) => card(page, "Workers").getByRole("row", { name: new RegExp(`^${worker} `) });

async function dropFile(page: Page, file: string, key: string) {
  await go(page, "Jobs");
  await page.getByLabel("Idempotency key (optional)").fill(key);
  await drawn(page);
  const tools = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"] as const) {
    await tools.send("Input.dispatchDragEvent", { type, x: 600, y: 80, data: { items: [], files: [file], dragOperationsMask: 1 } });
  }
}

async function drop(page: Page, file: string, key: string): Promise<string> {
  await dropFile(page, file, key);
  await page.waitForURL(/#job\//);
  return page.url().split("/").at(-1)!;
}

async function download(page: Page, button: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: button }).click()]);
  await file.saveAs(join(folder, file.suggestedFilename()));
  return join(folder, file.suggestedFilename());
}

await checkInteraction(process.env.SIMULATED!);
await visitUnderLoad(async (page, view, updates) => {
  await updates(2);
  await shot(page, `load-${view.toLowerCase()}`);
});
await checkFleet(process.env.FLEET!);
await checkAxis(process.env.SIMULATED!);
await checkTrees(process.env.SIMULATED!);
await checkGroups(process.env.SIMULATED!);
await checkWording(process.env.SIMULATED!);
await checkAddress(process.env.SIMULATED!);
await checkManyPages(process.env.SIMULATED!);
await checkStreamWithoutLock(process.env.SIMULATED!);
await checkManyTenants(process.env.SIMULATED!);
await takePictures(process.env.SIMULATED!);
await checkPlan();
await found();
operator("validator", "proofs", "preload", "--wait");

// A validator: from a dropped file to a verified proof, and nothing of another tenant.
const submit = (seed: number) => run("submit", "--as", "rival", "--family", "pruning", "--witness", witness("pruning", seed), "--idempotency-key", `secret-${seed}`, "--wait", "--json");
for (const end = Date.now() + waitTimeout; ; await sleep(500)) {
  try {
    submit(1);
    break;
  } catch (error) {
    if (Date.now() > end || !String(error).includes("C306")) throw error; // while the workers calibrate
  }
}
const foreign = /"id": "(\w{64})"/.exec(submit(2))![1]!;
const acme = await consoleOf("--as", "acme");
const own = await drop(acme, witness("consensus", 1), markup);
await figure(acme).getByText("released").waitFor();
await download(acme, "download proof");
assert.match(run(...(await acme.locator("code", { hasText: "rpp-node verify" }).innerText()).split(" ").slice(1)), /^verified consensus/);
assert.ok(JSON.parse(readFileSync(await download(acme, "Download timeline"), "utf8")).traceEvents.length > 5);
await sees(acme, /bits of proven security/);
await sees(acme, markup);
await go(acme, "Jobs");
await sees(acme, markup);
assert.equal(await acme.locator("img").count(), 0);
assert.doesNotMatch(await acme.content(), new RegExp(`rival|secret|${foreign}|Audit`));
await acme.getByLabel("Job or idempotency key").fill("secret");
await sees(acme, "No job matches.");
await acme.evaluate((id) => (location.hash = `job/${id}`), foreign);
await sees(acme, "C401-no-such-job");
const damaged = witness("pruning", 4);
writeFileSync(damaged, readFileSync(damaged, "utf8").replace(/("parent": ?")[0-9a-fx]+/, `$1${"f".repeat(64)}`));
await dropFile(acme, damaged, "");
await sees(acme, /parent.*invalid digest/);
await dropFile(acme, join(folder, "hostile.traces"), "");
await sees(acme, /^hostile\.traces is a traces file/);
await go(acme, "the circuit's page");
await sees(acme, "rpp-node circuits register");
const second = await drop(acme, witness("consensus", 2), "height-903627");
await figure(acme).getByText("released").waitFor();
await sees(acme, /bits of proven security/);
await checkTitle(acme, `Job ${second.slice(0, 12)} (consensus)`, "Jobs");
await inspect(acme, "job", ".gantt");
const { spans } = JSON.parse(run("jobs", "show", own, "--timeline", "--json", "--as", "acme")).timeline as { spans: Record<string, string>[] };
const total = (kind: string) => spans.filter((s) => s.kind === kind).reduce((sum, s) => sum + +s.duration_us!, 0);
assert.ok(total("lease") > 0 && total("step") >= total("lease"), `steps account for ${total("step")} of ${total("lease")} µs`);

// The cluster proves an aggregation while the operator's views are checked.
const aggregate = (...args: string[]) => /\w{64}/.exec(run("validator", "proofs", "aggregate", ...args, "--retry", "--json", "--as", "acme"))![0];
const votes = aggregate(own, second, "--history", "votes", "--items-dir", "items");
await go(acme, votes.slice(0, 12));
await acme.locator(".tree").waitFor();

// An operator sees all, and acts.
const op = await consoleOf("--data", "voter-1");
await go(op, "Jobs");
await sees(op, "secret-1");
await inspect(op, "jobs", "tbody tr:nth-child(3)");
assert.match(await op.locator('td[data-head="Duration"]').first().innerText(), /^[\d.]+ m?s$/);
await op.getByRole("button", { name: "Tenant", exact: true }).press("Enter");
await op.locator("tbody tr:first-child", { hasText: "acme" }).waitFor();
await op.keyboard.press("Enter");
await op.locator("tbody tr:first-child", { hasText: "rival" }).waitFor();
await op.getByLabel("Job or idempotency key").fill(own.slice(0, 10).toUpperCase());
await op.getByText("secret-1").waitFor({ state: "detached" });
await sees(op, markup);
assert.equal(await op.locator("tbody tr").count(), 1);
assert.match(await op.locator('td[data-head="Workers"]').innerText(), /^worker-\d$/);
await op.getByLabel(/^Accepted/).selectOption("between two times");
await op.getByLabel("Before (UTC)").fill("2020-01-01T00:00");
await sees(op, "No job matches.");
await op.getByLabel(/^Accepted/).selectOption("in the last hour");
await sees(op, markup);
await go(op, "Capacity");
await op.locator("canvas").first().waitFor();
await op.getByRole("row", { name: /^\d+ \(now\) / }).first().waitFor();
await sees(op, "Error of the model:");
await card(op, "Workers").getByText(/^\+\d+\/h \(\+\d+ %\)/).first().waitFor();
assert.doesNotMatch(await op.locator("main").innerText(), /--(link|rates)/);
await inspect(op, "capacity", ".figures");

// The open tree has followed the cluster. Its links lead to the nodes' jobs, and from there to their children and back.
await acme.locator('.tree > li > [data-state="released"]').waitFor();
await figure(acme).getByText("released").waitFor();
assert.deepEqual(await acme.locator(".tree a").allTextContents(), ["join of inputs 1 to 2", "lift of input 1", "input 1", "lift of input 2", "input 2"]);
assert.match(await acme.locator(".entry").first().innerText(), /worker-\d\s+[\d.]+ m?s$/);
assert.match(run("verify", await download(acme, "Download aggregate"), "--items", "items"), /^verified an aggregate of 2 proofs/);
await sees(acme, /but none of its leaves/);
await inspect(acme, "aggregation", ".entry");
await go(acme, "join of inputs 1 to 2");
await sees(acme, /bits of proven security/);
const children = acme.locator(".card", { has: acme.getByRole("heading", { name: "Children" }) });
await children.getByText("aggregate/lift/consensus/").nth(1).waitFor();
await acme.locator(".gantt").waitFor();
await shot(acme, "job-of-node");
await children.getByRole("link").last().press("Enter");
await go(acme, second.slice(0, 12));
await sees(acme, "height-903627");
await go(acme, "Aggregations");
await acme.getByRole("row", { name: /^votes acme 2 / }).waitFor();
await inspect(acme, "aggregations", "tbody td");
await acme.getByText("Earlier heads").press("Enter");
await sees(acme, "The cluster keeps no earlier head.");
assert.match(run("verify", await download(acme, "Download"), "--items", "items"), /^verified an aggregate of 2 proofs/);
await resolves(op, `aggregation/${votes.slice(0, 12)}`, `aggregation/${votes}`);
await go(op, "Aggregations");
await op.getByRole("button", { name: "Remove…" }).click();
assert.match(await op.locator("dialog pre").innerText(), /^rpp-node validator histories remove votes --tenant=acme /);
await op.getByLabel("Type votes").fill("votes");
await op.getByRole("button", { name: "Remove votes permanently" }).click();
await sees(acme, "There is no history.");
await op.keyboard.press("Escape");
await op.getByLabel("Tenant", { exact: true }).fill("rival");
await sees(op, "No aggregation matches.");

// A tenant sees its own circuits with their jobs. Names stay text, and another tenant's circuit is not found.
operator("circuits", "enable");
run("circuits", "sample", "sample");
const register = (...args: string[]) => /\w{64}/.exec(run("circuits", "register", ...args))![0];
const theirs = register("sample.circuit", "--name", "their-secret", "--as", "rival");
const mine = register("hostile.circuit", "--name", markup, "--as", "acme");
for (const delivery of ["--store", "--attach"]) {
  run("submit", ...["circuit", "statement", "traces"].map((kind) => `--${kind}=hostile.${kind}`), delivery, "--retry", "-o", "hostile.proof", "--as", "acme");
}
await go(acme, "Circuits");
await sees(acme, /^\d+ proven, \d+ conjectured$/);
await sees(acme, "0 unfinished, 2 ended");
assert.doesNotMatch(await acme.content(), new RegExp(`their-secret|${theirs}`));
await inspect(acme, "circuits", "tbody tr");
await acme.evaluate("location.hash = 'circuits?row=40'");
await drawn(acme);
await go(acme, markup);
await sees(acme, "<img src=x onerror=alert(1)>\\u{202e}table");
await sees(acme, "</td><script>alert(2)</script>\\u{1b}[2Jbus");
await sees(acme, "blow-up 4, 50 queries");
await acme.locator("td", { hasText: /, stored$/ }).waitFor();
assert.equal(await acme.locator("main :is(img, script)").count(), 0);
await checkTitle(acme, `Circuit ${markup}`, "Circuits");
await inspect(acme, "circuit", ".figures");
await go(acme, "All jobs of this circuit");
await acme.locator("table.jobs").waitFor();
assert.equal(await acme.locator("tbody tr").count(), 2);
assert.equal(await acme.getByLabel(/^Circuit(?!s)/).inputValue(), mine);
assert.equal(await acme.locator("tbody").getByRole("link", { name: markup }).count(), 2);
assert.equal(await acme.locator("tbody .clipped").count(), 0, "a key that repeats the job's ID is shown");
await acme.getByRole("row", { name: /attached/ }).getByRole("link").first().click();
await sees(acme, /attached: the caller sends them/);
await go(acme, markup);
await sees(acme, mine);
async function submitTraces(traces: string): Promise<void> {
  await acme.getByLabel("Traces file").setInputFiles(join(folder, traces));
  await drawn(acme);
  await acme.getByRole("button", { name: "Submit", exact: true }).click();
}
await acme.getByLabel("Statement file").setInputFiles(join(folder, "hostile.statement"));
await drawn(acme);
writeFileSync(join(folder, "empty.traces"), "");
await submitTraces("empty.traces");
await sees(acme, "The file empty.traces is empty.");
assert.equal(await acme.locator(":focus").innerText(), "Submit");
await acme.route("**/call/Job/Submit", async (route) => {
  await sees(acme, /^Uploading hostile\.traces/);
  await route.continue();
}, { times: 1 });
await submitTraces("hostile.traces");
await sees(acme, /stored by the voters$/);
await figure(acme).getByText("released").waitFor();
await acme.evaluate((id) => (location.hash = `circuit/acme/${id}`), theirs);
await sees(acme, "C412");
await go(op, "Circuits");
await sees(op, "their-secret");
await op.getByLabel("Name, fingerprint or tenant").fill("acme");
await op.getByText("their-secret").waitFor({ state: "detached" });
await sees(op, markup);

// A hiding circuit has a command in place of the form.
run("circuits", "sample", "hiding", "--hiding", "--log-rows", "8");
await acme.evaluate((id) => (location.hash = `circuit/acme/${id}`), register("hiding.circuit", "--as", "acme"));
await card(acme, "Submit a job").getByText("rpp-node submit --circuit").waitFor();
assert.equal(await acme.locator("input[type=file]").count(), 0);

// The address accepts the short IDs that the page prints, and a job's key.
await resolves(acme, `circuit/${mine.slice(0, 12)}`, `circuit/acme/${mine}`);
await resolves(op, `jobs/${mine.slice(0, 12)}`, `jobs/${mine}`);
await checkJobLookup(op, acme, foreign, "secret-2");
await resolves(acme, `job/${encodeURIComponent(markup)}`, `job/${own}`);

await checkTenants(op, acme, await consoleOf("--as", "rival"), pageOf("voter-2"), markup);

// A job with wrong traces proves nothing, and has the remedy for a user's circuit.
run("circuits", "sample", "other", "--seed", "2");
const wrong = run("submit", "--circuit=sample.circuit", "--statement=sample.statement", "--traces=other.traces", "--retry", "--json", "--as", "rival");
await op.evaluate((id) => (location.hash = `job/${id}`), /"id": "(\w{64})"/.exec(wrong)![1]!);
await sees(op, "rpp-node prove --circuit");
await sees(op, "To be proved");
assert.doesNotMatch(await op.locator("main").innerText(), /What the proof states|bits|witness check/);
await shot(op, "job-failed");

// The first page lists that failure, but not for another tenant.
await go(op, "Now");
await card(op, "Recent failures").getByRole("row", { name: /their-secret.* rival .*\(C\d+-/ }).waitFor();
await go(acme, "Now");
await sees(acme, "No recent job has failed.");
await card(acme, "Newest jobs").locator("tbody").waitFor();
assert.doesNotMatch(await acme.content(), /rival|secret/);
await checkNodePages(op, acme, foreign, pageOf("voter-2"));

// An operator drains a worker, and finds that in the audit log.
await go(op, "Cluster");
const voter = op.getByRole("listitem", { name: "voter-1", exact: true });
await voter.getByText(/iB free$/).waitFor();
assert.match(await voter.innerText(), /Address\s+127\.74\.\S+:7400\s+Version\s+(?!unknown)\S+[^]*Last contact\s+just now/);
await rowOf(op, "worker-1").getByText(/^1 × cpu/).waitFor();
await go(op, "worker-1");
assert.match(await confirm(op, "Drain"), /^rpp-node cluster drain worker-1 --data \S*voter-1$/);
await go(op, "Audit and incidents");
const entry = await op.getByRole("row", { name: /node\.drain worker-1/ }).locator("td").last().innerText();
const [keeper = "", sequence] = entry.split(" #");
assert.match(operator("audit", "show", "--api", nodes.get(keeper)!.said.api!), new RegExp(`\\b${sequence}\\b.*node\\.drain.*worker-1`));
assert.doesNotMatch(await op.locator("table.audit").innerText(), /proof\.verify|rpp:\/\//);
await op.getByRole("button", { name: "routine records" }).click();
await sees(op, "proof.verify");
await op.getByRole("button", { name: "routine records" }).click();

// Containment never waits; to lift it takes two.
await op.getByLabel(/^Family/).selectOption("pruning");
await confirm(op, "Rotate keys");
const contain = await confirm(op, "Freeze and contain", /Of 2 proofs, 0 are invalid/);
assert.match(run(...contain.split(" ").slice(1)), /^pruning is frozen/); // the same incident: one lift ends it
assert.throws(() => submit(5), /C409/);
operator("cluster", "dual-control", "on", ...JSON.parse(operator("cluster", "dual-control", "show", "--json")).candidates);
await confirm(op, "Lift", /C112-approval-needed/);
await sees(op, "Reject…");
await inspect(op, "audit", ".card");
const door = await open(pageOf("worker-1"));
await sees(door, "pruning is frozen");
await door.locator(".finding", { hasText: "pruning is frozen" }).getByText(/^since .*Z, for \d+ (s|min)$/).waitFor();
await sees(door, /^Submissions refused: \d+/); // a page that was opened later, at a worker, has the past
await shot(door, "staged-1");
const auditor = await consoleOf("--as", "auditor");
await go(auditor, "Audit and incidents");
await confirm(auditor, "Approve");
await auditor.close();
await confirm(op, "Lift");

// An aggregation is cancelled, and then its input. The worker is quarantined.
execFileSync("pkill", ["-STOP", "-P", String(nodes.get("worker-2")!.child.pid)]); // its device, so that the job lasts
const stuck = await drop(acme, witness("pruning", 3), "");
await go(acme, aggregate(stuck).slice(0, 12));
await confirm(acme, "Cancel aggregation");
await acme.locator('.entry[data-state="unstarted"]').waitFor();
await go(acme, "input 1");
await confirm(acme, "Cancel job");
await figure(acme).getByText("cancelled").waitFor();
await sees(acme, "To be proved");
assert.doesNotMatch(await acme.locator("main").innerText(), /What the proof states|bits/);
await shot(acme, "job-without-proof");
await sees(acme, /^The job was cancelled by validator [0-9a-f]{16} at /);
await acme.close();
await go(op, "Cluster");
await op.getByLabel(/^Subject/).selectOption("worker-2/0");
await op.getByLabel("Reason for the quarantine").fill("its memory fails");
await drawn(op);
assert.match(await confirm(op, "Add to quarantine"), /^rpp-node cluster quarantine add device worker-2\/0 '--reason=its memory fails' --data /);
assert.match(operator("cluster", "quarantine", "list"), /worker-2\/0.*its memory fails/);
await card(op, "Quarantine").getByRole("cell", { name: "its memory fails" }).waitFor();
await rowOf(op, "worker-2").locator(".mark").getByText("quarantined").waitFor();
await inspect(op, "cluster", ".node");
await sees(door, "no device takes work");
await shot(door, "staged-2");
await door.close();
operator("cluster", "drain", "worker-1", "--undo");
await checkCancelAll(op, "worker-1");

// The leader dies: the console says who leads, and its own page that it is stale.
await go(op, "Now");
const leader = await leaderOn(op), orphan = await open(pageOf(leader));
nodes.get(leader)!.child.kill("SIGKILL");
await successorOn(op, leader);
await sees(orphan, /stale, as of/);
assert.doesNotMatch(await orphan.locator("main").innerText(), /No action is needed/);
await shot(orphan, "stale");
await judge(orphan, "stale");
await sees(op, `${leader} is dead`);
await op.locator(".figures > div", { hasText: "Missing:" }).getByRole("link", { name: leader }).waitFor();
await op.reload();
await sees(op, /^Proofs released: \d+\./); // the history has outlasted the leader that took it
await op.locator(".plots canvas").nth(3).waitFor();
await inspect(op, "now", ".finding p");
await go(op, "Cluster");
await sees(op, /^The decisions before the leader's election at .*Z are unknown/);

// A worker dies, and another is removed once its name has been typed.
nodes.get("worker-1")!.child.kill("SIGKILL");
await go(op, "Cluster");
await go(op, "worker-2");
await op.getByRole("button", { name: "Remove…" }).click();
const removal = op.getByRole("button", { name: "Remove worker-2 permanently" });
await op.getByLabel("Type worker-2").fill("worker-1");
await drawn(op);
assert.ok(await removal.isDisabled());
await op.getByLabel("Type worker-2").fill("worker-2");
await drawn(op);
await judge(op, "remove");
await op.getByRole("dialog").screenshot({ path: `${process.env.SHOTS}/remove.png`, caret: "initial" });
await removal.click();
await sees(op, "The cluster has no node of this name.");
await op.keyboard.press("Escape");
await go(op, "Cluster");
await rowOf(op, "worker-1").getByText("dead", { exact: true }).waitFor();
assert.doesNotMatch(await rowOf(op, "worker-1").innerText(), /idle|%/);
assert.equal(await rowOf(op, "worker-2").count(), 0);
await shot(op, "dead");
await go(op, "worker-1");
await card(op, "Health").getByText(/worker-1/).first().waitFor();
await op.locator(".figures > div", { hasText: "Memory in use" }).getByText("unknown").waitFor();
await shot(op, "node-dead");
await go(op, "Cluster");

// Without a quorum the page says so, and calls unknown what it does not know.
nodes.get([...nodes.keys()].find((name) => name.startsWith("voter") && name !== leader)!)!.child.kill("SIGKILL");
await sees(op, "No leader responds");
await go(op, "Jobs");
await op.locator(".card [role=alert]").waitFor();
await shot(op, "no-quorum");
await go(op, "Now");
await op.locator(".figures > div", { hasText: "Jobs waiting" }).getByText("unknown").waitFor();
await op.locator(".figures > div", { hasText: "Nodes alive" }).getByText("unknown").waitFor();
await shot(op, "no-quorum-now");
for (const view of ["Fleet", "Cluster", "Capacity"]) {
  await go(op, view);
  await op.getByText(/^Unknown[:,] /).first().waitFor();
  assert.doesNotMatch(await op.locator("main").innerText(), /No device is available|Nothing is in quarantine|No job was stolen|No node is known/);
  await shot(op, `no-quorum-${view.toLowerCase()}`);
}

await browser.close();
console.log(faults.join("\n"));
console.log(`figures ${seen.size} ${faults.length}`);
process.exit();
