import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";

/** A worker's report on a finished world. */
export interface Progress {
  readonly faults: number;
  readonly publications: number;
  /** Milliseconds of simulated time. */
  readonly simulated: number;
  /** Milliseconds, by exemption; see QuorumRules. */
  readonly exempted: Readonly<Record<string, number>>;
  readonly failures: readonly Failure[];
}

export interface Failure {
  readonly seed: number;
  readonly violations: readonly string[];
  readonly shortened: readonly string[];
}

export interface WorkerRun {
  readonly first: number;
  readonly seeds: number;
  /** Number of processes, capped at the number of seeds. */
  readonly workers: number;
}

/** Worlds are short and throw many errors whose stacks are not read. Each worker has its own CPU. */
const flags = [
  "--min-semi-space-size=256",
  "--max-semi-space-size=256",
  "--initial-old-space-size=512",
  "--no-incremental-marking",
  "--no-allocation-site-pretenuring",
  "--no-flush-bytecode",
  "--stack-trace-limit=0",
  "--single-threaded",
];

async function ended(worker: ChildProcess): Promise<void> {
  const [code, signal] = await new Promise<[number | null, NodeJS.Signals | null]>((resolve) =>
    worker.once("exit", (...how) => resolve(how)),
  );
  if (code !== 0 && signal !== "SIGTERM")
    throw new Error(`a worker of the simulation ended with ${signal ?? code}`);
}

/**
 * Runs each seed's world in the first free worker. Calls `onProgress` after each world, and stops if it returns false.
 * Rejects if a worker dies for any other reason.
 */
export async function runWorkers(run: WorkerRun, onProgress: (progress: Progress) => boolean): Promise<void> {
  let next = run.first;
  let end = run.first + run.seeds;
  const workers = Array.from({ length: Math.min(run.workers, run.seeds) }, () =>
    fork(join(import.meta.dirname, "worker.ts"), [], {
      execArgv: flags,
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    }),
  );
  const send = (worker: ChildProcess): void => {
    if (next < end) worker.send(next);
    else if (worker.connected) worker.disconnect();
    next += 1;
  };
  const stop = (): void => {
    end = next;
    workers.forEach((worker) => worker.kill());
  };
  for (const worker of workers) {
    worker.on("message", (progress) => (onProgress(progress as Progress) ? send(worker) : stop()));
    send(worker);
  }
  try {
    await Promise.all(workers.map(ended));
  } finally {
    stop();
  }
}
