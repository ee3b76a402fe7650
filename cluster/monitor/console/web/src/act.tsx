import { render } from "preact";
import { useState } from "preact/hooks";
import { call, problemOf } from "./client";
import type { Calls, Problem } from "./contracts";
import { commandLine, visible } from "./format";
import { type Live, may } from "./live";
import { Field, Trouble } from "./parts";

interface Action<K extends keyof Calls> {
  live: Live;
  label: string;
  /** The heading of the dialog, if the label and the name to type do not form a phrase. */
  title?: string;
  effect: string;
  /** The arguments of the equivalent command line. */
  command: string[];
  /** The argument of the command that is a name chosen by a user. */
  operand?: string;
  name: K;
  request: Partial<Calls[K][0]>;
  said?: (answer: Calls[K][1]) => string;
  /** The name that the user must type before an action that cannot be undone. */
  destroys?: string;
  disabled?: boolean;
}

function Confirm<K extends keyof Calls>({ action, close }: { action: Action<K>; close: () => void }) {
  const [state, set] = useState<{ busy?: boolean; done?: string; problem?: Problem }>({});
  const [typed, setTyped] = useState("");
  const sure = !action.destroys || typed.trim() === action.destroys;
  const title = action.title ?? `${action.label} ${action.destroys ?? ""}`;
  const go = () => {
    set({ busy: true });
    call(action.name, action.request).then((answer) => set({ done: action.said?.(answer) ?? "Done." }), (error) => set({ problem: problemOf(error) }));
  };
  return (
    <>
      <h2>{title}</h2>
      {action.destroys ? <p class="trouble"><b>This cannot be undone.</b> {visible(action.effect)}</p> : <p>{visible(action.effect)}</p>}
      <p class="quiet">The equivalent command is:</p>
      <pre>{visible(commandLine(action.command, action.live.viewer.flags, action.operand))}</pre>
      {action.destroys && !state.done && <Field label={`Type ${action.destroys} to confirm`} value={typed} set={setTyped} />}
      <Trouble problem={state.problem} />
      <output>{state.busy ? "Working…" : state.done}</output>
      <div class="row">
        <button disabled={state.busy} onClick={close}>Close</button>
        {!state.done && (
          <button class={action.destroys ? "primary danger" : "primary"} disabled={state.busy || !sure} onClick={go}>
            {state.problem ? "Try again" : action.destroys ? `${title} permanently` : "Confirm"}
          </button>
        )}
      </div>
    </>
  );
}

/** A button for users who have the permission. Its dialog is outside the view, so that an update cannot change the action being confirmed. */
export function Act<K extends keyof Calls>(action: Action<K>) {
  const ask = () => {
    const dialog = document.body.appendChild(document.createElement("dialog"));
    dialog.ariaLabel = action.label;
    dialog.addEventListener("close", () => dialog.remove());
    render(<Confirm action={action} close={() => dialog.close()} />, dialog);
    dialog.showModal();
  };
  return may(action.live, action.name) ? <button class={action.destroys && "danger"} disabled={action.disabled} onClick={ask}>{action.label}…</button> : null;
}
