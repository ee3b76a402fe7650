import { useCall } from "../client";
import { bits, fromHex, hasProof, lasted, moment, size, stateName, typicalDuration, unknown } from "../format";
import { jobStamp, type Live, may, stateStamp } from "../live";
import { Card, Facts, JobLink, Mark, Trouble } from "../parts";
import { keyed, Table } from "../table";
import { useItemName } from "../title";
import { SubmitHiding, SubmitTraces } from "./submit";

const limit = 20;

/** The ID is a tenant and a fingerprint, separated by a slash. */
export function Circuit({ live, id }: { live: Live; id: string }) {
  const [tenant = "", text = ""] = id.split("/");
  const fingerprint = fromHex(text);
  const { answer, problem } = useCall("Circuit/Get", { tenant, fingerprint }, stateStamp(live));
  const circuit = answer?.circuit;
  const outline = useCall("Console/Outline", !!circuit && { tenant, fingerprint });
  const listed = useCall("Job/List", !!circuit && { tenant, circuitFingerprint: fingerprint, limit }, jobStamp(live));
  useItemName(circuit?.name);
  if (!circuit) return <Trouble problem={problem} />;
  const jobs = listed.answer?.jobs, tables = outline.answer?.tables;
  const proved = jobs?.find(hasProof);
  const Form = outline.answer?.hiding ? SubmitHiding : SubmitTraces;
  const lookups = tables?.flatMap((t) => t.lookups.map((l) => [t.name, l.bus, l.kind, l.columns, l.messages]));
  return (
    <>
      <Facts large of={[
        ["Name", circuit.name || text.slice(0, 12)],
        ["Bits of the newest proof", proved ? bits(proved) : unknown],
        ["Jobs", `${circuit.liveJobs} unfinished, ${circuit.finishedJobs} ended`],
        ["Median duration", typicalDuration(jobs ?? []) || unknown],
      ]} />
      <Trouble problem={problem ?? outline.problem ?? listed.problem} />
      <Card title="Tables" wide>
        <Table heads={["Table", "Rows", "Columns", "Preprocessed", "Periodic", "Public values", "Constraints", "Degree"]} none=""
          rows={tables?.map((t) => [
            t.name, typeof t.logHeight === "number" ? `2^${t.logHeight}` : "any", t.columns, t.preprocessedColumns, t.periodicColumns, t.publicValues, t.constraints, t.degree,
          ])} />
      </Card>
      {!!lookups?.length && <Card title="Lookups" wide><Table heads={["Table", "Bus", "Kind", "Columns", "Messages"]} none="" rows={lookups} /></Card>}
      <Card title="Parameters"><Facts of={outline.answer?.parameters.map((v) => [v.name, v.value]) ?? []} /></Card>
      <Card title="Registration">
        <Facts of={[
          ["Fingerprint", text], ["Tenant", circuit.tenant], ["Definition", size(+circuit.bodyBytes)], ["Preprocessed values", size(+circuit.valuesBytes)],
          ["Registered", moment(circuit.registeredMs)], ["Last used", moment(circuit.lastUsedMs)],
        ]} />
      </Card>
      <Card title="Newest jobs" wide>
        <Table heads={["Job", "State", "Duration", "Rows", "Bits", "Traces", "Accepted"]} none="The circuit has no recent jobs."
          rows={jobs?.map((j) => keyed(j.id, [
            <JobLink id={j.id} />, <Mark is={stateName(j.state)} />, lasted(j, live.status.nowMs), j.spec?.logHeights.map((h) => `2^${h}`).join(", "), bits(j),
            `${size(+j.witnessBytes)}, ${j.spec?.attached ? "attached" : "stored"}`, moment(j.acceptedMs),
          ]))} />
        <p><a href={`#jobs/${text}`}>All jobs of this circuit</a></p>
      </Card>
      {may(live, "Job/Submit") && outline.answer && <Form live={live} tenant={circuit.tenant} fingerprint={fingerprint} />}
    </>
  );
}
