import type { Page } from "playwright-core";

/** Returns the leader that the view Now shows. */
export const leaderOn = (page: Page) => page.locator(".figures dd").first().getByText(/^voter-/).innerText();

/** Waits until the view Now shows another leader. */
export const successorOn = (page: Page, leader: string) =>
  page.waitForFunction((old) => new RegExp(`^(?!${old})voter-`).test(document.querySelector("dd")!.innerText), leader, { polling: 20 });
