import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { call, problemOf, Refusal } from "../client";
import type { Problem, SubmitRequest } from "../contracts";
import { commandLine, hex, size, visible } from "../format";
import { type Live, may } from "../live";
import { Card, Field, Trouble } from "../parts";

const refuse = (code: string, message: string, remedy = "") => new Refusal({ code, message, remedy });

const base64Of = (file: File) =>
  new Promise<string>((resolve, reject) => {
    if (!file.size) throw refuse("E200-usage", `The file ${file.name} is empty.`);
    const reader = new FileReader();
    reader.addEventListener("load", () => resolve((reader.result as string).split(",")[1] ?? ""));
    reader.addEventListener("error", () => reject(refuse("E203-no-such-file", `The file ${file.name} cannot be read.`)));
    reader.readAsDataURL(file);
  });

/** The files of a user's circuit, by their first bytes. */
const circuitFiles = new Map([["RPPCIRC", "a circuit definition"], ["RPPSTMT", "a statement"], ["RPPTRCS", "a traces file"]]);

/** Refuses a file of a user's circuit before it is uploaded, because its traces may be secret. */
async function checkIsWitness(file: File): Promise<void> {
  const kind = circuitFiles.get(await file.slice(0, 7).text().catch(() => "")); // base64Of reports a file that cannot be read.
  if (!kind) return;
  throw refuse("E200-usage", `${file.name} is ${kind}, but this form takes only the witness of a built-in family.`,
    "open your circuit from Circuits, and submit the statement and the traces on its page; register a new circuit first with 'rpp-node circuits register'");
}

interface Submission {
  busy: boolean;
  /** Submits the request that prepare returns, unless a submission is under way. */
  submit: (text: string, prepare: () => Promise<Partial<SubmitRequest>>) => Promise<void>;
  /** Shows the progress or the problem. */
  outcome: VNode;
}

/** Submits a job, and opens its page unless the user has left the form in the meantime. */
function useSubmission(): Submission {
  const [state, set] = useState<{ busy?: string; problem?: Problem }>({});
  const sending = useRef(false), left = useRef(false), element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => () => void (left.current = true), []);
  // The form is at the end of its page, and a file can be dropped anywhere on the page.
  useEffect(() => {
    if (state.busy || state.problem) element.current?.scrollIntoView({ block: "nearest" });
  }, [state]);
  const submit: Submission["submit"] = async (text, prepare) => {
    if (sending.current) return;
    sending.current = true;
    set({ busy: text });
    try {
      const { job } = await call("Job/Submit", await prepare());
      if (!left.current) location.hash = `job/${hex(job!.id)}`;
    } catch (error) {
      sending.current = false;
      set({ problem: problemOf(error) });
    }
  };
  const outcome = (
    <div ref={element} class="outcome">
      <output>{visible(state.busy ?? "")}</output>
      <Trouble problem={state.problem} />
    </div>
  );
  return { busy: !!state.busy, submit, outcome };
}

export function Submit({ live }: { live: Live }): VNode {
  const { viewer, status } = live;
  const [family, setFamily] = useState("");
  const [key, setKey] = useState("");
  const [tenant, setTenant] = useState("");
  const { submit, outcome } = useSubmission();
  const take = ([file, ...more]: File[]): void => {
    if (!file) return;
    void submit(`Submitting ${file.name}…`, async () => {
      if (more.length) throw refuse("E200-usage", "Submit only one file at a time.");
      await checkIsWitness(file);
      if (file.size > viewer.witnessBytes) throw refuse("E200-usage", `${file.name} exceeds the size limit for a witness, which is ${viewer.witnessBytes >> 20} MiB.`);
      return { family, idempotencyKey: key.trim(), tenant: tenant.trim().toLowerCase(), chainId: status.chainId, witness: await base64Of(file) };
    });
  };
  useLayoutEffect(() => {
    const over = new AbortController();
    addEventListener("dragover", (e) => e.preventDefault(), over);
    addEventListener("drop", (e) => {
      e.preventDefault();
      take([...(e.dataTransfer?.files ?? [])]);
    }, over);
    return () => over.abort();
  }, [family, key, tenant]);
  return (
    <Card title="Submit a job" wide>
      <div class="row">
        <Field label="Witness family" value={family} set={setFamily} options={viewer.families} empty="read from the file" />
        <Field label="Idempotency key (optional)" value={key} set={setKey} />
        {!viewer.tenant && <Field label="Submit for tenant" value={tenant} set={setTenant} />}
        <label class="drop">
          Drop a witness file on this page, or choose a file
          <input type="file" onChange={({ currentTarget: input }) => {
            take([...(input.files ?? [])]);
            input.value = "";
          }} />
        </label>
      </div>
      {may(live, "Circuit/List") && <p class="quiet">Submit the traces of your own circuit on <a href="#circuits">the circuit's page</a>.</p>}
      {outcome}
    </Card>
  );
}

interface TracesProps {
  live: Live;
  tenant: string;
  fingerprint: string;
}

/** Submits a job of a registered circuit. The cluster stores its traces. */
export function SubmitTraces({ live: { viewer }, tenant, fingerprint }: TracesProps): VNode {
  const [files, setFiles] = useState<{ statement?: File; traces?: File }>({});
  const { busy, submit, outcome } = useSubmission();
  const send = (statement: File, traces: File): Promise<void> =>
    submit(`Uploading ${traces.name} (${size(traces.size)})…`, async () => {
      if (statement.size + traces.size > viewer.witnessBytes) {
        throw refuse("E200-usage", `The files exceed ${viewer.witnessBytes >> 20} MiB.`, "send larger traces with 'rpp-node submit'");
      }
      return { tenant, circuitFingerprint: fingerprint, statement: await base64Of(statement), traces: await base64Of(traces) };
    });
  const field = (name: keyof typeof files, label: string): VNode => (
    <label class="drop">{label}<input type="file" onChange={(e) => setFiles({ ...files, [name]: e.currentTarget.files?.[0] })} /></label>
  );
  const { statement, traces } = files;
  return (
    <Card title="Submit a job" wide>
      <div class="row">
        {field("statement", "Statement file")}
        {field("traces", "Traces file")}
        <button class="primary" disabled={!statement || !traces} aria-disabled={busy} onClick={() => void send(statement!, traces!)}>Submit</button>
      </div>
      <p class="quiet">The voters store the traces, and can read them.</p>
      {outcome}
    </Card>
  );
}

/** Takes the place of SubmitTraces for a circuit that hides its witness. */
export function SubmitHiding({ live: { viewer }, tenant }: Omit<TracesProps, "fingerprint">): VNode {
  const command = ["submit", "--circuit", "FILE", "--statement", "FILE", "--traces", "FILE", "-o", "PROOF", ...(viewer.tenant ? [] : [`--tenant=${tenant}`])];
  return (
    <Card title="Submit a job" wide>
      <p>
        This circuit hides its witness, but the voters could read traces that this page uploads. This command sends the traces only to the workers:{" "}
        <code>{visible(commandLine(command, viewer.flags))}</code>
      </p>
    </Card>
  );
}
