import type { NodeUpdate, Update } from "./contracts";

/** A page that has just opened asks with this message for all nodes, because an update has only the changed nodes. */
const greeting = "hello";

interface Follower {
  /** Gets each update, with all its nodes. */
  take: (update: Update, nodes: NodeUpdate[]) => void;
  /** Is called if the stream that this page holds has failed. */
  failed: () => void;
  /** The page that holds the stream seems to hang, so this page takes the stream from it. */
  takeOver: boolean;
}

/**
 * Follows the event stream until the returned function is called. A browser opens only six connections to a server, so
 * its pages share one stream: the page that holds a lock reads the stream, and passes each update to the other pages.
 */
export function follow({ take, failed, takeOver }: Follower): () => void {
  const name = `events ${location.pathname}`, channel = new BroadcastChannel(name), stopped = new AbortController();
  const nodes = new Map<string, NodeUpdate>();
  let source: EventSource | undefined, latest: Update | undefined;

  const receive = (text: string): void => {
    const update: Update = JSON.parse(text);
    for (const n of update.changed) nodes.set(n.name, n);
    if (!update.nodes.every((node) => nodes.has(node))) return; // The answer to the greeting is still to come.
    latest = update;
    take(update, update.nodes.map((node) => nodes.get(node)!));
  };
  const hold = async (): Promise<void> => {
    if (stopped.signal.aborted) return;
    source = new EventSource("events");
    source.addEventListener("message", ({ data }) => {
      channel.postMessage(data);
      receive(data);
    });
    source.addEventListener("error", failed);
    await new Promise((release) => stopped.signal.addEventListener("abort", release));
  };
  const request = async (steal: boolean): Promise<void> => {
    try {
      await navigator.locks.request(name, steal ? { steal } : { signal: stopped.signal }, hold);
    } catch (error) {
      source?.close();
      source = undefined;
      if (stopped.signal.aborted) return;
      // A browser that blocks site data has no locks, or refuses them. Each page then reads its own stream.
      const takenOver = error instanceof DOMException && error.name === "AbortError";
      await (takenOver ? request(false) : hold());
    }
  };

  channel.addEventListener("message", ({ data }) => {
    if (data !== greeting) receive(data);
    else if (source && latest) channel.postMessage(JSON.stringify({ ...latest, changed: [...nodes.values()] }));
  });
  channel.postMessage(greeting);
  void request(takeOver);
  return () => {
    stopped.abort();
    source?.close();
    channel.close();
  };
}
