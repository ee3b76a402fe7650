import assert from "node:assert/strict";
import type { Locator, Page, Route } from "playwright-core";
import { browser, card, confirm, drawn, go, phone, sees, shot, watch } from "./browser.mts";

type Answers = Record<string, (request: Record<string, string>, route: Route) => unknown>;

/** Opens a view of the simulated cluster, and adds calls that this script answers. An answer with a code is a refusal. */
async function openWith(address: string, view: string, answers: Answers = {}): Promise<Page> {
  const page = watch(await browser.newPage({ viewport: { width: 1280, height: 800 } }));
  await page.route("**/call/Console/Viewer", async (route) => {
    const json = await (await route.fetch()).json();
    await route.fulfill({ json: { ...json, calls: [...json.calls, ...Object.keys(answers)] } });
  });
  for (const [name, answer] of Object.entries(answers)) {
    await page.route(`**/call/${name}`, async (route) => {
      const json = (await answer(route.request().postDataJSON(), route)) as object;
      await route.fulfill({ status: "code" in json ? 422 : 200, json });
    });
  }
  await page.goto(`${address}/#${view}`);
  await page.locator(".card").first().waitFor();
  return page;
}

async function close(page: Page): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.close();
}

const refusal = (message: string) => ({ code: "C400-refused", message, remedy: "" });
const focused = (page: Page): Promise<string> => page.evaluate(() => `${document.activeElement!.tagName} ${document.activeElement!.textContent}`.slice(0, 40));
const hasFocus = (element: Locator): Promise<boolean> => element.evaluate((e) => e === document.activeElement);

/** A quarantine list with some devices. lifts counts the calls. */
function quarantineOf(...subjects: string[]) {
  const list = { subjects, lifts: 0 };
  const answers: Answers = {
    "Cluster/ListQuarantine": () => ({ entries: list.subjects.map((subject) => ({ kind: "device", subject, tenant: "", reason: "faulty", by: "", atMs: "0" })) }),
    "Cluster/LiftQuarantine": ({ subject }) => {
      list.lifts++;
      if (!list.subjects.includes(subject!)) return refusal("it is not in quarantine");
      list.subjects = list.subjects.filter((other) => other !== subject);
      return {};
    },
    "Incident/Quarantine": ({ subject }) => {
      list.subjects.push(subject!);
      return { ended: 0, warning: "", histories: [] };
    },
  };
  return { list, answers };
}

const rowOf = (page: Page, device: string): Locator => card(page, "Quarantine").getByRole("row", { name: `device ${device} ` });

/** Two clicks within one frame, and a double click of the mouse, each make one call. The focus never falls to the body. */
export async function checkDoubleClick(address: string): Promise<void> {
  const { list, answers } = quarantineOf("worker-1/0", "worker-2/0", "worker-3/0");
  const page = await openWith(address, "cluster", answers), button = page.getByRole("button", { name: "Confirm" });
  const ways = {
    "worker-1/0": () => button.evaluate((b: HTMLElement) => [b, b].forEach((same) => same.click())),
    "worker-2/0": () => button.dblclick(),
  };
  for (const [device, clickTwice] of Object.entries(ways)) {
    list.lifts = 0;
    await rowOf(page, device).getByRole("button").click();
    await clickTwice();
    await rowOf(page, device).waitFor({ state: "detached" });
    assert.equal(list.lifts, 1, "the calls of a double click");
    assert.match(await page.getByRole("dialog").innerText(), /Done\./);
    assert.equal(await focused(page), "BUTTON Close");
    await page.keyboard.press("Enter");
    await page.locator("dialog").waitFor({ state: "detached" });
    assert.equal(await focused(page), "H2 Quarantine");
  }
  await close(page);
}

/** The focus stays with its item when rows come, go and move. */
export async function checkFocus(address: string): Promise<void> {
  const { list, answers } = quarantineOf("worker-2/0", "worker-3/0");
  const page = await openWith(address, "cluster", answers), lift = rowOf(page, "worker-3/0").getByRole("button");
  await lift.focus();
  for (const numbers of [[1, 2, 3], [3, 1, 2], [1, 2, 3], [1, 3]]) {
    list.subjects = numbers.map((n) => `worker-${n}/0`);
    await card(page, "Quarantine").locator("tbody", { hasText: new RegExp(`^${list.subjects.map((s) => `device ${s}[^/]*`).join("")}$`) }).waitFor();
    assert.ok(await hasFocus(lift), `the focus has left its row among the rows ${numbers}`);
  }
  list.subjects = ["worker-1/0", "worker-4/0"];
  await rowOf(page, "worker-4/0").waitFor();
  assert.equal(await focused(page), "H2 Quarantine");
  await close(page);

  let jobs: unknown[] | undefined, first = 1;
  const jobsPage = await openWith(address, "jobs", {
    "Job/List": async (_, route) => {
      const json = await (await route.fetch()).json();
      jobs ??= json.jobs as unknown[];
      return { ...json, jobs: jobs.slice(first) };
    },
  });
  const link = jobsPage.locator("tbody td:first-child a").first(), id = await link.innerText();
  await link.focus();
  first = 0;
  await link.filter({ hasNotText: id }).waitFor();
  assert.equal(await focused(jobsPage), `A ${id}`);
  await close(jobsPage);
}

/** An operator adds a quarantine by keyboard, and is shown the command. */
export async function checkAddQuarantine(address: string): Promise<void> {
  const page = await openWith(address, "cluster", quarantineOf().answers), form = card(page, "Quarantine");
  await form.getByText("Nothing is in quarantine.").waitFor();
  assert.equal(await form.getByRole("button", { name: "Add to quarantine…", disabled: true }).count(), 1);
  await form.getByLabel(/^Subject/).selectOption("worker-7/0");
  await form.getByLabel("Reason").fill("faulty");
  assert.equal(await confirm(page, "Add to quarantine"), "rpp-node cluster quarantine add device worker-7/0 --reason=faulty");
  await rowOf(page, "worker-7/0").waitFor();
  assert.equal(await focused(page), "BUTTON Add to quarantine…");
  await shot(page, "quarantine");
  await close(page);
}

/** Back and a reload restore the scroll position, and Back closes a dialog. */
export async function checkBack(address: string): Promise<void> {
  const page = await openWith(address, "cluster", { "Cluster/Drain": () => ({}), "Cluster/Remove": () => ({}) });
  const link = card(page, "Workers").getByRole("link", { name: "worker-15", exact: true });
  const topOfLink = (): Promise<number> => link.evaluate((e) => Math.round(e.getBoundingClientRect().top));
  await link.waitFor();
  await page.evaluate("scrollTo(0, 600)");
  await drawn(page);
  const top = await topOfLink();
  const isRestored = async (): Promise<void> => {
    await link.waitFor();
    await page.waitForFunction(() => scrollY === 600);
    assert.equal(await topOfLink(), top);
  };
  await page.reload();
  await isRestored();
  await link.click();
  await page.getByRole("button", { name: "Remove…" }).click();
  await page.goBack();
  await page.locator("dialog").waitFor({ state: "detached" });
  await isRestored();
  await close(page);
}

/** A refusal is in sight, and an upload that ends leaves the user on the view that they have moved to. */
export async function checkSubmit(address: string): Promise<void> {
  const started = Promise.withResolvers<void>(), accepted = Promise.withResolvers<object>();
  let calls = 0;
  const page = await openWith(address, `circuit/acme/${"0".repeat(64)}`, {
    "Circuit/Get": () => ({ circuit: { tenant: "acme", name: "mine", liveJobs: 0, finishedJobs: 0, bodyBytes: "1", valuesBytes: "0" } }),
    "Console/Outline": () => ({ parameters: [], tables: [] }),
    "Job/Submit": () => {
      if (!calls++) return refusal("the traces have the wrong size");
      started.resolve();
      return accepted.promise;
    },
  });
  for (const label of ["Statement file", "Traces file"]) {
    await page.getByLabel(label).setInputFiles({ name: "file", mimeType: "application/octet-stream", buffer: Buffer.from("x") });
    await drawn(page);
  }
  await page.locator("tbody").waitFor();
  await page.getByRole("button", { name: "Submit" }).press("Enter");
  await page.waitForFunction(() => (document.querySelector("[role=alert]")?.getBoundingClientRect().bottom ?? Infinity) <= innerHeight);
  assert.equal(await focused(page), "BUTTON Submit");

  await page.keyboard.press("Enter");
  await started.promise;
  await go(page, "Now");
  await card(page, "Health").waitFor();
  const answered = page.waitForResponse("**/call/Job/Submit");
  accepted.resolve({ job: { id: btoa("1".repeat(32)) } });
  await (await answered).finished();
  await page.waitForResponse("**/call/Job/List");
  assert.match(page.url(), /#now$/);
  await close(page);
}

/** With large text on a phone, no tool covers the title of its card. */
export async function checkLargeText(address: string): Promise<void> {
  const page = await openWith(address, `job/03${"0".repeat(62)}`);
  await page.setViewportSize(phone);
  await sees(page, "Whole job");
  for (const size of ["100%", "150%", "200%"]) {
    await page.evaluate((fontSize) => (document.documentElement.style.fontSize = fontSize), size);
    await card(page, "Timeline").scrollIntoViewIfNeeded();
    await drawn(page);
    const covered = await card(page, "Timeline").evaluate((section) => {
      const text = document.createRange();
      text.selectNodeContents(section.querySelector("h2")!);
      const title = text.getBoundingClientRect();
      return [...section.querySelectorAll(".tools button")].map((b) => b.getBoundingClientRect()).some((b) => b.left < title.right && b.top < title.bottom);
    });
    assert.ok(!covered, `the tools cover the title with text of ${size}`);
  }
  await shot(page, "large-text");
  await close(page);
}

/** Checks what all views share: dialogs, the focus, the scroll position and uploads. */
export async function checkInteraction(address: string): Promise<void> {
  for (const check of [checkDoubleClick, checkFocus, checkAddQuarantine, checkBack, checkSubmit, checkLargeText]) await check(address);
}
