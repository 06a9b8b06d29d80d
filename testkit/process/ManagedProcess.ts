import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, createWriteStream, openSync } from "node:fs";
import { constants } from "node:os";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { loopbackOnly } from "./loopbackOnly.ts";

/** A parsed log line. If the line is not JSON, `event` is empty and `msg` is the raw text. */
export interface LogLine {
  readonly event: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface ProcessCircumstances {
  /** All writes to standard output fail, as on a full disk. */
  readonly diskIsFull?: boolean;
  /** Milliseconds by which its wall clock is off. */
  readonly clockOffset?: number;
  /** Node flags to use instead of --enable-source-maps, which costs memory. */
  readonly flags?: readonly string[];
  /** The variables that its image sets. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The cgroup.procs file of a cgroup. The process joins before the program starts, so all its memory counts. */
  readonly cgroup?: string;
}

/** A command line that enters a cgroup first. */
function entering(cgroup: string | undefined, command: readonly string[]): readonly string[] {
  if (cgroup === undefined) return command;
  return ["/bin/sh", "-c", 'echo $$ > "$0" && exec "$@"', cgroup, ...command];
}

/**
 * Whether this process shuts down gracefully on terminal signals. If so, it stops its children itself. They then need
 * their own process group, which terminal signals don't reach, because a second signal would kill them immediately.
 */
function handlesTerminal(): boolean {
  return process.listenerCount("SIGINT") > 0 && process.listenerCount("SIGHUP") > 0;
}

const shiftedClock = fileURLToPath(new URL("shiftedClock.ts", import.meta.url));

const running = new Set<ChildProcess>();

process.once("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

function parseLine(text: string): LogLine {
  try {
    return JSON.parse(text) as LogLine;
  } catch {
    return { event: "", msg: text };
  }
}

/**
 * A Node program that a test or the demo starts. Its log is kept in memory and in a file. It never outlives this
 * process.
 */
export class ManagedProcess {
  readonly name: string;
  readonly lines: LogLine[] = [];
  readonly exited: Promise<ProcessExit>;
  readonly #child: ChildProcess;

  constructor(options: {
    readonly name: string;
    readonly program: string;
    readonly environment: Readonly<Record<string, string>>;
    readonly logFile: string;
    readonly onLine?: (line: LogLine) => void;
    readonly circumstances?: ProcessCircumstances;
  }) {
    const {
      clockOffset = 0,
      diskIsFull = false,
      flags = ["--enable-source-maps"],
      environment = {},
      cgroup,
    } = options.circumstances ?? {};
    this.name = options.name;
    const full = diskIsFull ? openSync("/dev/full", "w") : undefined;
    const shifted = clockOffset === 0 ? [] : ["--import", shiftedClock];
    const command = [process.execPath, ...flags, ...loopbackOnly, ...shifted, options.program];
    const [file = "", ...args] = entering(cgroup, command);
    const child = spawn(file, args, {
      env: {
        PATH: process.env["PATH"] ?? "",
        NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
        CLOCK_OFFSET: String(clockOffset),
        ...environment,
        ...options.environment,
      },
      stdio: ["ignore", full ?? "pipe", "pipe"],
      detached: handlesTerminal(),
    });
    if (full !== undefined) closeSync(full);
    this.#child = child;
    running.add(child);
    const log = createWriteStream(options.logFile, { flags: "a" });
    if (child.stdout)
      createInterface({ input: child.stdout }).on("line", (text) => {
        const line = parseLine(text);
        this.lines.push(line);
        log.write(`${text}\n`);
        options.onLine?.(line);
      });
    if (child.stderr)
      createInterface({ input: child.stderr }).on("line", (text) => {
        this.lines.push({ event: "", msg: text });
        log.write(`${text}\n`);
      });
    this.exited = new Promise((resolve) => {
      child.once("close", (code, signal) => {
        running.delete(child);
        log.end();
        resolve({ code, signal });
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get alive(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** As a container runtime reports it: 128 and the number of a signal that ended the process. Null while it runs. */
  get exitCode(): number | null {
    const { exitCode, signalCode } = this.#child;
    return signalCode === null ? exitCode : 128 + constants.signals[signalCode];
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends SIGTERM, then SIGKILL if the process has not exited after the 30 s that a kubelet allows. */
  async stop(): Promise<ProcessExit> {
    this.kill("SIGTERM");
    const timer = setTimeout(() => this.kill("SIGKILL"), 30_000);
    try {
      return await this.exited;
    } finally {
      clearTimeout(timer);
    }
  }

  logged(event: string): readonly LogLine[] {
    return this.lines.filter((line) => line.event === event);
  }
}
