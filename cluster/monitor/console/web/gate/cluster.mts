import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";

export const { PROGRAM: program = "", FOLDER: folder = "" } = process.env;
const options = { cwd: folder, env: { ...process.env, RPP_PASSPHRASE: "only for this test", RPP_REMEMBER: "off" } };
const children: ChildProcess[] = [];
process.on("exit", () => children.forEach((child) => child.kill("SIGKILL")));

export const run = (...args: string[]) => execFileSync(program, args, { ...options, encoding: "utf8", stdio: "pipe" }).trim();
export const operator = (...args: string[]) => run(...args, "--data", "voter-1");

/** Starts a command that goes on, and returns what it says first. */
export async function start(...args: string[]) {
  const log = openSync(join(folder, `${children.length + 1}-${args[0]}.log`), "w"); // A failed test prints it.
  const child = spawn(program, [...args, "--json"], { ...options, stdio: ["ignore", "pipe", log] });
  closeSync(log);
  children.push(child);
  const [said] = await once(child.stdout!, "data", { signal: AbortSignal.timeout(300e3) });
  return { child, said: JSON.parse(String(said)) as Record<string, string> };
}

export const nodes = new Map<string, Awaited<ReturnType<typeof start>>>();

const hosts = new Map<string, string>();

/** Gives a new voter or worker, as its name says, a loopback address of its own. The first node founds the cluster. */
export function enrol(name: string): void {
  hosts.set(name, `127.74.${process.pid % 250}.${hosts.size + 1}`);
  const command = hosts.size === 1 ? ["init"] : ["join", operator("tokens", "create", name.split("-")[0]!)];
  execFileSync(program, [...command, "--data", name, "--name", name, "--listen", `${hosts.get(name)}:7400`], { ...options, stdio: "pipe" });
}

export async function startNode(name: string): Promise<void> {
  if (!hosts.has(name)) enrol(name);
  nodes.set(name, await start(name.startsWith("voter") ? "start" : "worker", "--data", name, "--threads", "1"));
}

export async function stopNode(name: string, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  const { child } = nodes.get(name)!;
  child.kill(signal);
  await once(child, "exit");
  nodes.delete(name);
}

/** Three voters and two workers, each a process; two validators, an auditor. */
export async function found() {
  for (const name of ["voter-1", "voter-2", "voter-3", "worker-1", "worker-2"]) await startNode(name);
  for (const tenant of ["acme", "rival"]) run("join", operator("tokens", "create", "validator", "--tenant", tenant), "--data", tenant);
  run("join", operator("tokens", "create", "auditor"), "--data", "auditor");
}

export function witness(family: string, seed: number): string {
  const file = join(folder, `${family}-${seed}.json`);
  run("witness", "sample", "--family", family, "--seed", String(seed), "-o", file);
  return file;
}
