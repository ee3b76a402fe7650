import assert from "node:assert/strict";
import axe from "axe-core";
import { chromium, type Locator, type Page } from "playwright-core";

export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu"] });
export const faults: string[] = [];
export const seen = new Set<string>();
/** Ends a wait that hangs. It is no limit on speed. */
export const waitTimeout = 300e3;
export const phone = { width: 390, height: 664 };
export const desk = { width: 1280, height: 720 };

/** Counts a page's uncaught errors and violations of its policy as faults. */
export function watch(page: Page): Page {
  page.setDefaultTimeout(waitTimeout);
  page.on("pageerror", (error) => faults.push(String(error)));
  page.on("console", (message) => message.text().includes("Content Security Policy") && faults.push(message.text()));
  return page;
}

export async function open(address: string): Promise<Page> {
  const page = watch(await browser.newPage({ viewport: desk }));
  await page.goto(address);
  await page.locator(".card").first().waitFor();
  return page;
}

export const drawn = (page: Page) => page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");
export const sees = (page: Page, text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor();
/** Follows a link. The navigation and a breadcrumb can both have it. */
export const go = (page: Page, view: string) => page.getByRole("link", { name: view, exact: true }).first().press("Enter");
export const card = (page: Page, name: string): Locator => page.locator(".card", { has: page.getByRole("heading", { name, exact: true }) });

/** Checks that a detail view names its item in the heading and in the tab, and that both navigations lead to its parent. */
export async function checkTitle(page: Page, heading: string, parent: string): Promise<void> {
  await page.getByRole("heading", { level: 1, name: heading, exact: true }).waitFor();
  assert.ok((await page.title()).startsWith(`${heading} · `), await page.title());
  assert.equal(await page.getByRole("navigation", { name: "Breadcrumb" }).getByRole("link").innerText(), parent);
  assert.equal(await page.locator('header [aria-current="true"]').getAttribute("aria-label"), parent);
}

/** What is out of sight is not drawn, so the window grows to the page. */
export async function shot(page: Page, name: string) {
  const { width } = page.viewportSize()!;
  await page.setViewportSize({ width, height: 4000 });
  await drawn(page);
  await page.locator("body").screenshot({ path: `${process.env.SHOTS}/${name}.png`, caret: "initial" });
}

export async function judge(page: Page, name: string) {
  if (!(await page.evaluate("!!window.axe"))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ preload: false, resultTypes: ['violations'] })");
  for (const v of violations) if (v.impact === "serious" || v.impact === "critical") faults.push(`${name}: ${v.id}: ${v.nodes[0]?.html}`);
}

/** A finger needs a link of this height. */
const touchPx = 44;

/** A phone shows a view's content without scrolling, below a header of one line and at most two rows of links. */
async function checkFirstScreen(page: Page, name: string, content: string) {
  await page.setViewportSize(phone);
  await page.evaluate("scrollTo(0, 0)");
  await drawn(page);
  if (await page.locator("header nav").evaluate((nav) => nav.scrollWidth > nav.clientWidth)) faults.push(`${name}: on a phone, a part of the navigation is hidden`);
  const lowest = await page.locator("header nav a").evaluateAll((links) => Math.min(...links.map((link) => link.getBoundingClientRect().height)));
  if (lowest < touchPx) faults.push(`${name}: on a phone, a link of the navigation is ${lowest} px high`);
  const hasTwoRows = (await page.locator("header nav a").count()) > 6;
  for (const [what, most] of [["header", hasTwoRows ? 28 + 2 * touchPx : 90], [content, phone.height]] as const) {
    const { y, height } = (await page.locator(what).first().boundingBox())!;
    if (y + height > most) faults.push(`${name}: on a phone, ${what} ends at ${y + height} px, want at most ${most}`);
  }
}

/** Checks a view of the console at both sizes, and counts it. */
export async function inspect(page: Page, name: string, content: string) {
  await checkFirstScreen(page, name, content);
  seen.add(new URL(page.url()).hash.split(/[/?]/)[0] || "#now");
  await checkBothSizes(page, name);
}

/** Keeps pictures of a page, dark on a phone and light on a desk, and has axe judge both. */
export async function checkBothSizes(page: Page, name: string): Promise<void> {
  for (const [ending, colorScheme, size] of [["-phone", "dark", phone], ["", "light", desk]] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(size);
    await shot(page, name + ending);
    await judge(page, name + ending);
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.push(`${name}${ending}: wider than the screen`);
  }
}

/** Does a deed by keyboard, and returns the command line that was shown for it. */
export async function confirm(page: Page, label: string, outcome = /^Done/): Promise<string> {
  // A key press does not wait until the page has enabled the button.
  await page.getByRole("button", { name: `${label}…`, exact: true, disabled: false }).press("Enter");
  const dialog = page.getByRole("dialog"), command = await dialog.locator("pre").innerText();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await dialog.getByText(outcome).waitFor();
  await judge(page, label);
  await page.keyboard.press("Escape");
  return command;
}
