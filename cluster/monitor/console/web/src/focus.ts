/** The parts of the page whose heading takes the focus from an element within them. */
const regions = "dialog, .card, main";

const mayHaveFocus = (element: Element): boolean => element.isConnected && !element.matches(":disabled");

/**
 * Notes where the focus is. The returned function puts it back if a change of the page has dropped it. If the element is gone or
 * disabled, the focus moves to the nearest heading, and never to another control, on which the next key would act.
 */
export function rememberFocus(): () => void {
  const focused = document.activeElement;
  if (!(focused instanceof HTMLElement) || focused === document.body) return () => {};
  const region = focused.closest(regions);
  return () => {
    const now = document.activeElement;
    if (now && now !== document.body && mayHaveFocus(now)) return;
    if (mayHaveFocus(focused)) return focused.focus({ preventScroll: true });
    const heading = (region?.isConnected ? region : document).querySelector<HTMLElement>("h1, h2");
    if (!heading) return;
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  };
}
