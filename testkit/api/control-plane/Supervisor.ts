import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

/** The servers for supervise.ts to run. */
export interface SupervisedPlan {
  /** Where logs and data go; removed at the end. */
  readonly directory: string;
  readonly servers: readonly {
    readonly name: string;
    readonly file: string;
    readonly args: readonly string[];
  }[];
}

/** Signals a running server, or restarts a server that has exited. */
export interface ServerCommand {
  readonly name: string;
  readonly action: "start" | "SIGKILL" | "SIGSTOP" | "SIGCONT";
}

/** A handle to a supervise.ts process, which does not keep this process alive and exits with it. */
export class Supervisor {
  /** Resolves with a message when a server exits unexpectedly. */
  readonly failure: Promise<string>;
  /** Called with the name of each server that exits unexpectedly. */
  onEnd: (name: string) => void = () => undefined;
  readonly #child: ChildProcess;

  constructor(plan: SupervisedPlan) {
    const script = fileURLToPath(new URL("supervise.ts", import.meta.url));
    // Use a separate process group, so that Ctrl-C at a terminal reaches only this process.
    const child = spawn(process.execPath, [script], { stdio: ["pipe", "pipe", "ignore"], detached: true });
    this.#child = child;
    child.stdin.on("error", () => undefined);
    child.stdin.write(`${JSON.stringify(plan)}\n`);
    this.failure = new Promise((resolve) => {
      createInterface({ input: child.stdout }).on("line", (line) => {
        const { name, reason } = JSON.parse(line) as { name: string; reason: string };
        resolve(`${name} ended: ${reason}`);
        this.onEnd(name);
      });
      child.once("error", (error) => resolve(`the supervisor can't be started: ${error.message}`));
      child.once("exit", () => resolve("the supervisor has ended"));
    });
    child.unref();
    for (const stream of [child.stdin, child.stdout]) (stream as unknown as { unref(): void }).unref();
  }

  command(command: ServerCommand): void {
    this.#child.stdin?.write(`${JSON.stringify(command)}\n`);
  }

  /** Stops the servers and removes the plan's directory. */
  async close(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, "exit");
    this.#child.ref();
    this.#child.stdin?.end();
    await ended;
  }
}
