import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Act } from "../act";
import { useCall } from "../client";
import type { QuarantineResponse } from "../contracts";
import { byName, moment, person } from "../format";
import { type Live, may, stateStamp } from "../live";
import { Card, Field, Trouble } from "../parts";
import { keyed, Table } from "../table";

/** The kinds of subject, with the effect of a quarantine. */
const effects: Record<string, (subject: string, tenant: string) => string> = {
  device: (name) => `The device ${name} gets no work. If it is a slot of a GPU, neither do the other slots.`,
  node: (name) => `The worker ${name} gets no work.`,
  witness: (digest) => `The jobs of all tenants with the witness ${digest} end, and new jobs with it are refused.`,
  spec: (id, tenant) => `The job ${id} ends for the tenant ${tenant}, who cannot submit it again.`,
};

function describeAdded({ ended, warning, histories }: QuarantineResponse): string {
  return [
    `Done. Jobs ended: ${ended}.`,
    warning && `The entry matches nothing yet: ${warning}.`,
    histories.length > 0 && `These histories already cover a proof of the witness, and their tenants should rewind them: ${histories.join(", ")}.`,
  ].filter(Boolean).join(" ");
}

/** The subjects of a kind from which the user chooses. A digest must be typed. */
function subjectsOf(kind: string, { nodes }: Live): string[] | undefined {
  if (kind === "device") return nodes.flatMap((n) => n.devices.map((d) => d.name));
  return kind === "node" ? nodes.filter((n) => n.role === "worker").map((n) => n.name) : undefined;
}

function Add({ live }: { live: Live }): VNode {
  const [kind, setKind] = useState("device");
  const [typed, setSubject] = useState("");
  const [typedTenant, setTenant] = useState("");
  const [reason, setReason] = useState("");
  const subjects = subjectsOf(kind, live), subject = typed.trim(), tenant = kind === "spec" ? typedTenant.trim().toLowerCase() : "";
  const complete = subject && reason.trim() && (tenant || kind !== "spec");
  const choose = (next: string): void => {
    setKind(next);
    setSubject("");
  };
  const subjectField = useMemo(() => (
    <Field label={subjects ? "Subject" : kind === "spec" ? "Whole ID of the job" : "Whole digest, or ID of a job"}
      value={typed} set={setSubject} options={subjects?.toSorted(byName)} empty="choose" />
  ), [kind, typed, subjects?.join()]);
  return (
    <div class="row">
      <Field label="Kind of subject" value={kind} set={choose} options={Object.keys(effects)} />
      {subjectField}
      {kind === "spec" && <Field label="Tenant" value={typedTenant} set={setTenant} />}
      <Field label="Reason for the quarantine" value={reason} set={setReason} />
      <Act live={live} label="Add to quarantine" disabled={!complete} name="Incident/Quarantine" request={{ kind, subject, tenant, reason }}
        command={["cluster", "quarantine", "add", kind, subject, ...(tenant ? [`--tenant=${tenant}`] : []), `--reason=${reason}`]} operand={subject}
        effect={`${effects[kind]!(subject, tenant)} The quarantine lasts until an operator lifts it.`} said={describeAdded} />
    </div>
  );
}

export function Quarantine({ live }: { live: Live }): VNode {
  const { answer, problem } = useCall("Cluster/ListQuarantine", {}, stateStamp(live));
  return (
    <Card title="Quarantine" wide>
      <Trouble problem={problem} />
      <Table heads={["Subject", "Evidence", "Added by", "Since", "Action"]} none="Nothing is in quarantine."
        rows={answer?.entries.map(({ kind, subject, tenant, reason, by, atMs }) => keyed(`${kind} ${subject} ${tenant}`, [
          `${kind} ${subject} ${tenant}`, reason, person(by), moment(atMs),
          <Act live={live} label="Lift" name="Cluster/LiftQuarantine" request={{ kind, subject, tenant }}
            effect={`The cluster will use the ${kind} ${subject} again. Fix the cause first. If dual control is on, this action needs approval.`}
            command={["cluster", "quarantine", "lift", kind, subject, ...(tenant ? [`--tenant=${tenant}`] : [])]} operand={subject} />,
        ]))} />
      {may(live, "Incident/Quarantine") && <Add live={live} />}
    </Card>
  );
}
