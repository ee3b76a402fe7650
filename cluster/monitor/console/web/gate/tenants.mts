import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import type { Page } from "playwright-core";
import { card, checkTitle, confirm, drawn, go, inspect, judge, open, sees, shot } from "./browser.mts";
import { nodes, operator, run, witness } from "./cluster.mts";

const legend = async (page: Page) => (await page.locator(".legend > span:has(svg)").allTextContents()).map((text) => text.trim());
const submit = (seed: number, ...flags: string[]) => run("submit", "--as", "rival", "--family", "pruning", "--witness", witness("pruning", seed), ...flags);

/** Checks 40 tenants with a month of usage. The simulated cluster has them. */
export async function checkManyTenants(address: string) {
  const page = await open(address);
  await go(page, "Tenants");
  await page.getByRole("row", { name: /^team-01 active 3 .* 16 of 16 full 150 GiB of 200 GiB/ }).waitFor();
  await page.evaluate("location.hash = 'tenants?row=400'");
  await sees(page, "21–40 of 40");
  await page.getByLabel("Name").fill("team-4");
  await page.getByRole("row", { name: /^team-01 / }).waitFor({ state: "detached" });
  await page.getByRole("row", { name: /^team-40 / }).waitFor();
  await page.getByLabel("Name").fill("team-03");
  await page.getByRole("row", { name: /^team-03 suspended / }).waitFor();
  await page.locator("canvas").waitFor();
  assert.deepEqual((await legend(page)).map((text) => text.replace(/ [\d.,]+ h$/, "")), ["team-01", "team-02", "team-03", "team-04", "team-05", "35 other tenants"]);
  await inspect(page, "tenants-40", "tbody tr");
  await page.getByLabel("Quantity").selectOption("jobs");
  await page.getByLabel("Period").selectOption("day");
  await sees(page, "Totals of the last 30 days");
  assert.equal((await legend(page)).at(-1), "35 other tenants 1,050");
  assert.deepEqual((await card(page, "Usage").locator("tbody tr").first().locator("td").allTextContents()).slice(1), ["1", "1", "1", "1", "1", "35", "40"]);
  await page.getByLabel("Quantity").selectOption("bytes");
  await page.getByLabel("Name").fill("");
  await shot(page, "tenants-40-days");

  await go(page, "Aggregations");
  await page.getByText("Earlier heads").first().press("Enter");
  await sees(page, /^20 proofs/);
  assert.equal(await page.locator("details[open] li").count(), 2);
  await shot(page, "heads");
  await judge(page, "heads");
  await page.close();
}

/** Checks the tenants of the real cluster, after both of them have proved jobs. */
export async function checkTenants(op: Page, acme: Page, rival: Page, statusPort: string, markup: string) {
  operator("tenants", "set", "acme", "--weight", "3", "--devices", "2", "--stored", "1GiB");
  await go(op, "Tenants");
  await op.getByRole("row", { name: /^acme active 3 0 of \d+ 0 of 2 [\d.]+ [KM]iB of 1 GiB 1$/ }).waitFor();
  await op.locator(".legend").getByText(/^rival [\d.]+ (ms|s|min)$/).waitFor();
  await card(op, "Operators and auditors").getByRole("cell", { name: "auditor", exact: true }).first().waitFor();
  await inspect(op, "tenants", "tbody tr");

  // The page and the command report the same numbers of jobs.
  const { usage } = JSON.parse(operator("tenants", "usage", "--period", "total", "--json")) as { usage: Record<string, string>[] };
  await op.getByLabel("Quantity").selectOption("jobs");
  await op.getByLabel("Period").selectOption("day");
  await sees(op, "Totals of the last 30 days");
  assert.deepEqual(await legend(op), usage.map((u) => `${u.tenant} ${u.jobs}`));

  // A validator sees only its own tenant, and the status port shows no tenant.
  await go(acme, "Tenants");
  await acme.locator("canvas").waitFor();
  await card(acme, "Users").getByRole("cell", { name: "validator", exact: true }).first().waitFor();
  assert.doesNotMatch(await acme.content(), /rival|auditor|Suspend/);
  await acme.evaluate("location.hash = 'tenant/rival'");
  await acme.getByRole("alert").waitFor();
  assert.equal(await acme.locator(".figures, canvas").count(), 0);
  const door = await open(`${statusPort}#tenants`);
  assert.doesNotMatch(await door.content(), /Tenants|acme|rival/);
  for (const name of ["List", "Usage"]) {
    assert.ok(!(await door.evaluate((path) => fetch(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" }).then((r) => r.ok), `call/Tenant/${name}`)));
  }
  await door.close();

  // An operator suspends and resumes a tenant. The reason stays text.
  await op.getByRole("link", { name: "rival" }).first().press("Enter");
  await checkTitle(op, "Tenant rival", "Tenants");
  await op.getByLabel("Reason for a suspension").fill(markup);
  await drawn(op);
  assert.match(await confirm(op, "Suspend"), /^rpp-node tenants suspend rival '--reason=<img .*' --data /);
  await sees(op, `The reason is: ${markup}`);
  assert.equal(await op.locator("img").count(), 0);
  assert.throws(() => submit(6), /C310/);
  await card(rival, "Health").getByText(/^tenant rival is suspended, so its new jobs are refused/).waitFor();
  assert.doesNotMatch(await rival.locator("main").innerText(), /No action is needed/);
  await shot(rival, "now-suspended");
  assert.match(run("status", "--as", "rival"), /tenant rival is suspended/);
  assert.doesNotMatch(run("status", "--as", "acme"), /rival/);
  await op.locator("canvas").waitFor();
  await inspect(op, "tenant", ".figures");
  assert.match(await confirm(op, "Resume"), /^rpp-node tenants resume rival --data /);
  await op.locator(".figures").getByText("active").waitFor();
  assert.equal(await op.getByLabel("Reason for a suspension").inputValue(), "");
  await rival.getByText("is suspended").waitFor({ state: "detached" });
  await rival.close();
}

/**
 * Checks the deadline and the priority of a job, and then cancels all jobs of its tenant.
 * The device of the only usable worker is paused, so that the job stays unfinished.
 */
export async function checkCancelAll(op: Page, worker: string) {
  const pid = nodes.get(worker)!.child.pid, signal = (name: string) => spawnSync("pkill", [name, "-P", String(pid)]).status;
  assert.equal(signal("-STOP"), 0);
  const id = /"id": "(\w{64})"/.exec(submit(7, "--retry", "--deadline", "1h", "--priority=-7", "--json"))![1]!;
  await op.evaluate(`location.hash = 'job/${id}'`);
  await op.locator(".facts > div", { hasText: /^Deadline[\d-]+ [\d:]+Z$/ }).waitFor();
  await op.locator(".facts > div", { hasText: /^Priority-7$/ }).waitFor();
  await op.evaluate("location.hash = 'tenant/rival'");
  const unfinished = op.locator(".figures > div", { hasText: "Unfinished jobs" });
  await unfinished.getByText("1", { exact: true }).waitFor();
  await op.getByRole("button", { name: "Cancel all jobs…" }).click();
  assert.match(await op.locator("dialog pre").innerText(), /^rpp-node tenants cancel rival --data /);
  await op.getByLabel("Type rival").fill("rival");
  await op.getByRole("button", { name: "Cancel all jobs of rival permanently" }).click();
  await sees(op, "Jobs cancelled: 1.");
  await op.keyboard.press("Escape");
  await unfinished.getByText("0", { exact: true }).waitFor();
  signal("-CONT"); // The worker may have replaced its device by now.
}
