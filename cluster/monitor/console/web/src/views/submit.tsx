import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { call, problemOf, Refusal } from "../client";
import type { Problem } from "../contracts";
import { hex, size } from "../format";
import type { Live } from "../live";
import { Card, Field, Trouble } from "../parts";

const refuse = (code: string, message: string) => new Refusal({ code, message, remedy: "" });

const base64Of = (file: File) =>
  new Promise<string>((resolve, reject) => {
    if (!file.size) throw refuse("E200-usage", `The file ${file.name} is empty.`);
    const reader = new FileReader();
    reader.addEventListener("load", () => resolve((reader.result as string).split(",")[1] ?? ""));
    reader.addEventListener("error", () => reject(refuse("E203-no-such-file", `The file ${file.name} cannot be read.`)));
    reader.readAsDataURL(file);
  });

export function Submit({ live: { viewer, status } }: { live: Live }) {
  const [family, setFamily] = useState("");
  const [key, setKey] = useState("");
  const [tenant, setTenant] = useState("");
  const [state, set] = useState<{ busy?: string; problem?: Problem }>({});
  const submit = async ([file, ...more]: File[]) => {
    if (!file || state.busy) return;
    set({ busy: `Submitting ${file.name}…` });
    try {
      if (more.length) throw refuse("E200-usage", "Submit only one file at a time.");
      if (file.size > viewer.witnessBytes) throw refuse("E200-usage", `${file.name} exceeds the size limit for a witness, which is ${viewer.witnessBytes >> 20} MiB.`);
      const { job } = await call("Job/Submit", {
        family, idempotencyKey: key.trim(), tenant: tenant.trim().toLowerCase(), chainId: status.chainId, witness: await base64Of(file),
      });
      location.hash = `job/${hex(job!.id)}`;
    } catch (error) {
      set({ problem: problemOf(error) });
    }
  };
  useLayoutEffect(() => {
    const over = new AbortController();
    addEventListener("dragover", (e) => e.preventDefault(), over);
    addEventListener("drop", (e) => {
      e.preventDefault();
      void submit([...(e.dataTransfer?.files ?? [])]);
    }, over);
    return () => over.abort();
  }, [family, key, tenant, state]);
  // The form is below the list, but a file can be dropped anywhere on the page.
  const outcome = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (state.busy || state.problem) outcome.current?.scrollIntoView({ block: "nearest" });
  }, [state]);
  return (
    <Card title="Submit a job" wide>
      <div class="row">
        <Field label="Witness family" value={family} set={setFamily} options={viewer.families} empty="read from the file" />
        <Field label="Idempotency key (optional)" value={key} set={setKey} />
        {!viewer.tenant && <Field label="Submit for tenant" value={tenant} set={setTenant} />}
        <label class="drop">
          Drop a witness file on this page, or choose a file
          <input type="file" onChange={({ currentTarget: input }) => {
            void submit([...(input.files ?? [])]);
            input.value = "";
          }} />
        </label>
      </div>
      <div ref={outcome}>
        <output>{state.busy}</output>
        <Trouble problem={state.problem} />
      </div>
    </Card>
  );
}

/** Submits a job of a registered circuit. The cluster stores its traces. */
export function SubmitTraces({ live: { viewer }, tenant, fingerprint }: { live: Live; tenant: string; fingerprint: string }): VNode {
  const [files, setFiles] = useState<{ statement?: File; traces?: File }>({});
  const [state, set] = useState<{ busy?: string; problem?: Problem }>({});
  const submit = async (statement: File, traces: File): Promise<void> => {
    set({ busy: `Uploading ${traces.name} (${size(traces.size)})…` });
    try {
      if (statement.size + traces.size > viewer.witnessBytes) {
        throw refuse("E200-usage", `The files exceed ${viewer.witnessBytes >> 20} MiB. Send larger traces with the command rpp-node submit.`);
      }
      const seed = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))));
      const { job } = await call("Job/Submit", { tenant, circuitFingerprint: fingerprint, statement: await base64Of(statement), traces: await base64Of(traces), seed });
      location.hash = `job/${hex(job!.id)}`;
    } catch (error) {
      set({ problem: problemOf(error) });
    }
  };
  const field = (name: keyof typeof files, label: string): VNode => (
    <label class="drop">{label}<input type="file" onChange={(e) => setFiles({ ...files, [name]: e.currentTarget.files?.[0] })} /></label>
  );
  const { statement, traces } = files;
  return (
    <Card title="Submit a job" wide>
      <div class="row">
        {field("statement", "Statement file")}
        {field("traces", "Traces file")}
        <button class="primary" disabled={!statement || !traces || !!state.busy} onClick={() => void submit(statement!, traces!)}>Submit</button>
      </div>
      <p class="quiet">The voters store the traces and can read them, so this form refuses a hiding circuit. Use <code>rpp-node submit</code> for such a circuit.</p>
      <output>{state.busy}</output>
      <Trouble problem={state.problem} />
    </Card>
  );
}
