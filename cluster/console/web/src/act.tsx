import { render } from "preact";
import { useState } from "preact/hooks";
import { call, problemOf } from "./client";
import type { Calls, Problem } from "./contracts";
import { shellWord, visible } from "./format";
import { type Live, may } from "./live";
import { Field, Trouble } from "./parts";

interface Deed<K extends keyof Calls> {
  live: Live;
  label: string;
  effect: string;
  /** The words of the equal command line. */
  command: string[];
  name: K;
  request: Partial<Calls[K][0]>;
  said?: (answer: Calls[K][1]) => string;
  /** The name to type before a deed that cannot be undone. */
  destroys?: string;
  disabled?: boolean;
}

function Confirm<K extends keyof Calls>({ deed, close }: { deed: Deed<K>; close: () => void }) {
  const [state, set] = useState<{ busy?: boolean; done?: string; problem?: Problem }>({});
  const [typed, setTyped] = useState("");
  const sure = !deed.destroys || typed.trim() === deed.destroys;
  const go = () => {
    set({ busy: true });
    call(deed.name, deed.request).then((answer) => set({ done: deed.said?.(answer) ?? "Done." }), (error) => set({ problem: problemOf(error) }));
  };
  return (
    <>
      <h2>{deed.label} {deed.destroys}</h2>
      {deed.destroys ? <p class="trouble"><b>This cannot be undone.</b> {visible(deed.effect)}</p> : <p>{visible(deed.effect)}</p>}
      <p class="quiet">The same on the command line:</p>
      <pre>{visible(`rpp-node ${deed.command.map(shellWord).join(" ")}${deed.live.viewer.flags}`)}</pre>
      {deed.destroys && !state.done && <Field label={`Type ${deed.destroys} to confirm`} value={typed} set={setTyped} />}
      <Trouble problem={state.problem} />
      <output>{state.busy ? "Working…" : state.done}</output>
      <div class="row">
        <button disabled={state.busy} onClick={close}>Close</button>
        {!state.done && (
          <button class={deed.destroys ? "primary danger" : "primary"} disabled={state.busy || !sure} onClick={go}>
            {state.problem ? "Try again" : deed.destroys ? `${deed.label} ${deed.destroys} permanently` : "Confirm"}
          </button>
        )}
      </div>
    </>
  );
}

/** A button for whoever may. Its dialog lies outside the view, so that no update changes what is confirmed. */
export function Act<K extends keyof Calls>(deed: Deed<K>) {
  const ask = () => {
    const dialog = document.body.appendChild(document.createElement("dialog"));
    dialog.ariaLabel = deed.label;
    dialog.addEventListener("close", () => dialog.remove());
    render(<Confirm deed={deed} close={() => dialog.close()} />, dialog);
    dialog.showModal();
  };
  return may(deed.live, deed.name) ? <button class={deed.destroys && "danger"} disabled={deed.disabled} onClick={ask}>{deed.label}…</button> : null;
}
