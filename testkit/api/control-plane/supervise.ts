/**
 * A separate process that runs a control plane's servers. It stops them and exits when its standard input closes, no
 * matter how its parent exited. The first input line is a SupervisedPlan, and each later line is a ServerCommand. It
 * prints a line for each server that exits before shutdown.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { closeSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ServerCommand, SupervisedPlan } from "./Supervisor.ts";

const children = new Map<string, ChildProcess>();
let plan: SupervisedPlan | undefined;
let ending = false;

function take(line: string): void {
  if (plan) {
    command(JSON.parse(line) as ServerCommand);
    return;
  }
  plan = JSON.parse(line) as SupervisedPlan;
  for (const { name } of plan.servers) start(name);
}

function command({ name, action }: ServerCommand): void {
  if (action === "start") start(name);
  else children.get(name)?.kill(action);
}

function start(name: string): void {
  const server = plan?.servers.find((planned) => planned.name === name);
  if (!plan || !server || ending || children.has(name)) return;
  const log = openSync(join(plan.directory, `${name}.log`), "a");
  const child = spawn(server.file, server.args, { stdio: ["ignore", log, log], cwd: plan.directory });
  closeSync(log);
  children.set(name, child);
  const ended = (reason: string): void => {
    children.delete(name);
    if (ending) finish();
    else process.stdout.write(`${JSON.stringify({ name, reason })}\n`);
  };
  child.once("error", (error) => ended(error.message));
  child.once("exit", (code, signal) => ended(`exit ${code ?? signal}`));
}

function finish(): void {
  if (children.size > 0) return;
  if (plan) rmSync(plan.directory, { recursive: true, force: true, maxRetries: 5 });
  process.exit(0);
}

/** Their data is discarded, so they need no graceful shutdown. */
function end(): void {
  if (ending) return;
  ending = true;
  for (const child of children.values()) child.kill("SIGKILL");
  finish();
}

// The servers must be stopped even if stdout is closed.
process.stdout.on("error", () => undefined);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, end);
createInterface({ input: process.stdin }).on("line", take).once("close", end);
