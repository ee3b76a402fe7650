import { render } from "preact";
import { useRef, useState } from "preact/hooks";
import { call, problemOf } from "./client";
import type { Calls, Problem } from "./contracts";
import { rememberFocus } from "./focus";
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
  // The state changes the button only with the next frame, which a second click or key can precede.
  const sent = useRef(false), closeButton = useRef<HTMLButtonElement>(null);
  const go = async (event: MouseEvent): Promise<void> => {
    if (sent.current || event.detail > 1) return; // The first click of a double click may have opened this dialog.
    sent.current = true;
    set({ busy: true });
    try {
      const answer = await call(action.name, action.request);
      set({ done: action.said?.(answer) ?? "Done." });
      closeButton.current?.focus();
    } catch (error) {
      sent.current = false;
      set({ problem: problemOf(error) });
    }
  };
  return (
    <>
      <h2>{title}</h2>
      {action.destroys ? <p class="trouble"><b>This cannot be undone.</b> {visible(action.effect)}</p> : <p>{visible(action.effect)}</p>}
      <p class="quiet">The equivalent command is:</p>
      <pre>{visible(commandLine(action.command, action.live.viewer.flags, action.operand))}</pre>
      {action.destroys && !state.done && <Field label={`Type ${action.destroys} to confirm`} value={typed} set={setTyped} />}
      <Trouble problem={state.problem} />
      <output>{state.busy ? "Working…" : visible(state.done ?? "")}</output>
      <div class="row">
        <button ref={closeButton} aria-disabled={state.busy} onClick={() => !state.busy && close()}>Close</button>
        {!state.done && (
          <button class={action.destroys ? "primary danger" : "primary"} disabled={!sure} aria-disabled={state.busy} onClick={go}>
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
    const restoreFocus = rememberFocus(), closed = new AbortController();
    addEventListener("hashchange", () => dialog.close(), closed); // The action belongs to the view that the user has left.
    dialog.addEventListener("close", () => {
      closed.abort();
      render(null, dialog);
      dialog.remove();
      restoreFocus();
    });
    render(<Confirm action={action} close={() => dialog.close()} />, dialog);
    dialog.showModal();
  };
  return may(action.live, action.name) ? <button class={action.destroys && "danger"} disabled={action.disabled} onClick={ask}>{action.label}…</button> : null;
}
