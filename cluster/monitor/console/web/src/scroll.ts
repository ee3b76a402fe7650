/** The page has arrived at a position when its height has not changed for this long. */
const settleMs = 2000;
const userEvents = ["wheel", "keydown", "pointerdown", "touchstart"];

/** Returns a name for the present entry of the browser's history. The name survives a reload. */
function currentEntry(): string {
  if (!history.state?.entry) history.replaceState({ entry: `scroll ${crypto.randomUUID()}` }, "");
  return history.state.entry;
}

/** A browser that blocks site data refuses the storage. Its pages then begin at the top. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

/** Holds the page at a position while its cards fill, until it has arrived or the user acts. */
function holdAt(top: number): AbortController {
  const held = new AbortController(), { classList } = document.documentElement;
  let timer: number | undefined;
  const observer = new ResizeObserver(() => {
    scrollTo(0, top);
    clearTimeout(timer);
    if (scrollY >= top - 1) timer = setTimeout(() => held.abort(), settleMs);
  });
  classList.add("restoring");
  observer.observe(document.body);
  for (const name of userEvents) addEventListener(name, () => held.abort(), { signal: held.signal, passive: true });
  held.signal.addEventListener("abort", () => {
    observer.disconnect();
    classList.remove("restoring");
  });
  return held;
}

/** Restores the scroll position after Back, Forward and a reload. A browser tries that only before a view has its data. */
export function keepScrollPositions(): void {
  let entry: string, top: number, held: AbortController | undefined;
  const enter = (): void => {
    held?.abort();
    entry = currentEntry();
    top = Number(withStorage((storage) => storage.getItem(entry)) ?? 0);
    held = top ? holdAt(top) : undefined;
    scrollTo(0, top);
  };
  const leave = (): void => {
    const arriving = held && !held.signal.aborted;
    withStorage((storage) => storage.setItem(entry, String(arriving ? top : scrollY)));
  };
  history.scrollRestoration = "manual";
  addEventListener("pagehide", leave);
  addEventListener("popstate", () => {
    leave();
    enter();
  });
  enter();
}
