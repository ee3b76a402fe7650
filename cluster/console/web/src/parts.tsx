import type { ComponentChildren as Children } from "preact";
import type { Problem } from "./contracts";
import { hex, visible } from "./format";

export const Card = ({ title, wide, children }: { title: string; wide?: boolean; children: Children }) => (
  <section class={wide ? "card wide" : "card"}>
    <h2>{title}</h2>
    {children}
  </section>
);

const tones: Record<string, string> = Object.fromEntries(
  Object.entries({
    good: "healthy alive ready released",
    busy: "accepted running assembled fetching",
    bad: "unhealthy dead failed quarantined corrupt frozen",
  }).flatMap(([tone, words]) => words.split(" ").map((word) => [word, tone])),
);

/** A state as word, shape and colour: any one of them tells it. */
export const Mark = ({ is }: { is: string }) => <span class={`mark ${tones[is] ?? "warn"}`}>{is}</span>;

export function Table({ heads, rows, none }: { heads: string[]; rows?: Children[][]; none: string }) {
  if (!rows?.length) return <p class="quiet">{rows ? none : "…"}</p>;
  return (
    <table>
      <thead><tr>{heads.map((head) => <th scope="col">{head}</th>)}</tr></thead>
      <tbody>
        {rows.map((row) => <tr>{row.map((cell, i) => <td data-head={heads[i]}>{typeof cell === "string" ? visible(cell) : cell}</td>)}</tr>)}
      </tbody>
    </table>
  );
}

export const Facts = ({ of, large }: { of: [string, Children][]; large?: boolean }) => (
  <dl class={large ? "figures wide" : "facts"}>
    {of.map(([name, value]) => value !== "" && <div><dt>{name}</dt><dd>{typeof value === "string" ? visible(value) : value}</dd></div>)}
  </dl>
);

/** Sets the commands in a remedy apart, to be copied; those that call a cluster get the flags. */
export const Remedy = ({ text, flags = "" }: { text: string; flags?: string }) =>
  text ? <p class="remedy"><b>What to do:</b> {text.split(/'(rpp-node [^']*)'/).map((part, i) => (i % 2 ? <code>{part}{/^rpp-node (cluster|incident|validator) /.test(part) && flags}</code> : part))}</p> : null;

export const Trouble = ({ problem }: { problem?: Problem }) =>
  problem ? (
    <div class="trouble wide" role="alert">
      <p>{visible(problem.message)} <span class="quiet">({problem.code})</span></p>
      <Remedy text={problem.remedy} />
    </div>
  ) : null;

export function JobLink({ id }: { id: string }) {
  const text = hex(id);
  return <a class="id" href={`#job/${text}`}>{text.slice(0, 12)}</a>;
}

interface FieldProps {
  label: string;
  value: string;
  set: (value: string) => void;
  options?: string[];
  /** What the empty option is called. */
  empty?: string;
}

export const Field = ({ label, value, set, options, empty }: FieldProps) => (
  <label>
    {label}
    {options ? (
      <select value={value} onChange={(e) => set(e.currentTarget.value)}>
        {empty && <option value="">{empty}</option>}
        {options.map((option) => <option value={option}>{option}</option>)}
      </select>
    ) : (
      <input value={value} maxLength={128} autocapitalize="off" onInput={(e) => set(e.currentTarget.value)} />
    )}
  </label>
);
