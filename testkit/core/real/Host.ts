import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";

export interface Program {
  readonly command: readonly string[];
  readonly directory: string;
  /** The file that its output is appended to. */
  readonly log: string;
  /** In addition to PATH. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

/** A pod's default terminationGracePeriodSeconds. */
const graceSeconds = 30;

const running = new Set<ChildProcess>();

process.once("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

export function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

/** A pod or a machine: the programs that run at one address. They end with this process at the latest. */
export class Host {
  readonly ip: string;
  /** Programs that ended unasked, with their exit codes. */
  readonly crashes: string[] = [];
  readonly #launcher: readonly string[];
  readonly #programs: ChildProcess[] = [];
  readonly #askedToEnd = new Set<ChildProcess>();

  /** Without a `launcher`, a command that takes a program to this host, `ip` is an address of this machine. */
  constructor(ip = "127.0.0.1", launcher: readonly string[] = []) {
    this.ip = ip;
    this.#launcher = launcher;
  }

  run({ command, directory, environment, log }: Program): ChildProcess {
    const [file = "", ...args] = [...this.#launcher, ...command];
    const output = openSync(log, "a");
    const child = spawn(file, args, {
      cwd: directory,
      env: { PATH: process.env["PATH"], ...environment },
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    running.add(child);
    child.once("exit", (code, signal) => {
      running.delete(child);
      if (!this.#askedToEnd.has(child))
        this.crashes.push(`the program of ${log} ended with ${code ?? signal}`);
    });
    this.#programs.push(child);
    return child;
  }

  /** Ends these programs, or all, as the kubelet does: with SIGTERM, and with SIGKILL after the grace period. */
  async stopPrograms(programs: readonly ChildProcess[] = this.#programs): Promise<void> {
    const last = setTimeout(() => void this.killPrograms(programs), graceSeconds * 1_000);
    await this.#end(programs, "SIGTERM");
    clearTimeout(last);
  }

  async killPrograms(programs: readonly ChildProcess[] = this.#programs): Promise<void> {
    await this.#end(programs, "SIGKILL");
  }

  /** Ends its programs gracefully, so their sockets close, and then the host. */
  async stop(): Promise<void> {
    await this.stopPrograms();
    await this.kill();
  }

  /** Ends the host and its programs at once. */
  async kill(): Promise<void> {
    await this.killPrograms();
  }

  async #end(children: readonly ChildProcess[], signal: NodeJS.Signals): Promise<void> {
    for (const child of children) this.#askedToEnd.add(child);
    const alive = children.filter((child) => !hasEnded(child));
    const exits = alive.map((child) => once(child, "exit"));
    for (const child of alive) child.kill(signal);
    await Promise.all(exits);
  }
}
