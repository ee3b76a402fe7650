import type { ComponentChildren as Children, VNode } from "preact";
import { type State, useIndex } from "./address";
import type { Job, Problem } from "./contracts";
import { hex, visible } from "./format";

export const Card = ({ title, wide, children }: { title: string; wide?: boolean; children: Children }) => (
  <section class={wide ? "card wide" : "card"}>
    <h2>{title}</h2>
    {children}
  </section>
);

const tones: Record<string, string> = Object.fromEntries(
  Object.entries({
    good: "healthy alive active ready released",
    busy: "note accepted running assembled fetching stored loading",
    none: "waiting expired unstarted",
    bad: "unhealthy dead failed quarantined corrupt frozen suspended",
  }).flatMap(([tone, words]) => words.split(" ").map((word) => [word, tone])),
);

/** Shows a state as a word, a shape and a colour. Each of the three is enough to identify the state. */
export const Mark = ({ is }: { is: string }) => <span class={`mark ${tones[is] ?? "warn"}`}>{is}</span>;

export const Facts = ({ of, large }: { of: [string, Children][]; large?: boolean }) => (
  <dl class={large ? "figures wide" : "facts"}>
    {of.map(([name, value]) => value !== "" && <div><dt>{name}</dt><dd>{typeof value === "string" ? visible(value) : value}</dd></div>)}
  </dl>
);

const callsCluster = /^rpp-node (cluster|incident|jobs|status|submit|tenants|tokens|validator|circuits (enable|disable|list|register|registered|remove|show))( |$)/;

/** Formats the commands in a remedy as code. Commands that call a cluster get the connection flags. */
export const Remedy = ({ text, flags = "" }: { text: string; flags?: string }) =>
  text ? <p class="remedy"><b>What to do:</b> {text.split(/'(rpp-node [^']*)'/).map((part, i) => (i % 2 ? <code>{part}{callsCluster.test(part) && flags}</code> : part))}</p> : null;

export const Trouble = ({ problem }: { problem?: Problem }) =>
  problem ? (
    <div class="trouble wide" role="alert">
      <p>{visible(problem.message)} <span class="quiet">({problem.code})</span></p>
      <Remedy text={problem.remedy} />
    </div>
  ) : null;

/** Shows the name of a registered circuit, or else the start of its fingerprint. */
export function CircuitLink({ tenant, fingerprint, name }: { tenant: string; fingerprint: string; name?: string }) {
  const text = hex(fingerprint);
  return <a class={name ? "" : "id"} href={`#circuit/${tenant}/${text}`}>{name ? visible(name) : text.slice(0, 12)}</a>;
}

/** A built-in circuit, or the program of a node. The name breaks only after a slash. */
export const Program = ({ family, variant }: { family?: string; variant?: string }) => (
  <span>{`${family}/${variant}`.split(/(?<=\/)/).map((part) => <><span class="whole">{part}</span><wbr /></>)}</span>
);

const Registered = ({ attached, ...link }: { tenant: string; fingerprint: string; name: string; attached: boolean }): VNode => (
  <><CircuitLink {...link} />{attached && <span class="quiet"> attached</span>}</>
);

/** The circuit of a job. The element has only plain properties, so that a table can tell that the cell has not changed. */
export const circuitOf = ({ spec, circuitName }: Job): VNode =>
  spec?.family === "registered" ? (
    <Registered tenant={spec.tenant} fingerprint={spec.keyFingerprint} name={circuitName} attached={spec.attached} />
  ) : (
    <Program family={spec?.family} variant={spec?.variant} />
  );

function Link({ view, id }: { view: string; id: string }) {
  const text = hex(id);
  return <a class="id" href={`#${view}/${text}`}>{text.slice(0, 12)}</a>;
}

export const JobLink = ({ id }: { id: string }) => <Link view="job" id={id} />;
export const AggregationLink = ({ id }: { id: string }) => <Link view="aggregation" id={id} />;
export const NodeLink = ({ name }: { name: string }): VNode => <a class="node-link" href={`#node/${name}`}>{visible(name)}</a>;
export const TenantLink = ({ name }: { name: string }) => <a href={`#tenant/${name}`}>{visible(name)}</a>;

export const pageRows = 20;

/** Turns the pages of a list of count rows. A list that fits on one page has no buttons. */
export const Pages = ({ first, count, set, rows = pageRows }: { first: number; count: number; set: (first: number) => void; rows?: number }) =>
  first || count > rows ? (
    <div class="row">
      <button disabled={!first} onClick={() => set(Math.max(first - rows, 0))}>Previous</button>
      <button disabled={first + rows >= count} onClick={() => set(first + rows)}>Next</button>
      <p class="quiet">{first + 1}–{Math.min(first + rows, count)} of {count}</p>
    </div>
  ) : null;

/** Keeps the first row of a page in a parameter of the address. A row beyond the end of the list gives the last page. */
export function usePage(name: string, count: number, rows = pageRows): State<number> {
  const [wanted, set] = useIndex(name);
  return [firstWithin(wanted, count, rows), set];
}

export const firstWithin = (first: number, count: number, rows: number): number => Math.min(first, Math.max(Math.ceil(count / rows) - 1, 0) * rows);

interface FieldProps {
  label: string;
  value: string;
  set: (value: string) => void;
  options?: string[];
  /** The labels of the options that do not show their value. */
  labels?: Record<string, string>;
  /** The label of the empty option. */
  empty?: string;
  /** The field takes a date and a time. */
  time?: boolean;
}

export const Field = ({ label, value, set, options, labels, empty, time }: FieldProps) => (
  <label>
    {label}
    {options ? (
      <select value={value} onChange={(e) => set(e.currentTarget.value)}>
        {empty && <option value="">{empty}</option>}
        {options.map((option) => <option value={option}>{labels?.[option] ?? option}</option>)}
      </select>
    ) : time ? (
      <input type="datetime-local" value={value} onChange={(e) => set(e.currentTarget.value)} />
    ) : (
      <input value={value} maxLength={128} autocapitalize="off" onInput={(e) => set(e.currentTarget.value)} />
    )}
  </label>
);
