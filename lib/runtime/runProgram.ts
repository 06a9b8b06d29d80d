import { exitCodes } from "./exitCodes.ts";
import { ConfigurationError } from "./ConfigurationError.ts";
import type { Log } from "./Log.ts";

/** The parts of `process` that a program uses. */
export interface Host {
  on(signal: "SIGTERM" | "SIGINT", listener: () => void): unknown;
  exit(code: number): void;
}

export interface Program {
  readonly name: "agent" | "webhook";
  readonly log: Log;
  /** Runs until the signal aborts, then cleans up and settles. Rejects on a fatal error. */
  readonly run: (signal: AbortSignal) => Promise<void>;
}

/**
 * Runs a program until SIGTERM or SIGINT, then exits with a code of `exitCodes`. A second signal exits at once. Each
 * configuration error gets its own log line.
 */
export async function runProgram(host: Host, program: Program): Promise<void> {
  const { name, log } = program;
  const ending = new AbortController();
  const onSignal = (signal: string) => (): void => {
    if (ending.signal.aborted) {
      host.exit(exitCodes.failed);
      return;
    }
    log.info(
      { event: `${name}.stopping`, signal },
      `received ${signal}, shutting down; a second signal exits at once`,
    );
    ending.abort();
  };
  host.on("SIGTERM", onSignal("SIGTERM"));
  host.on("SIGINT", onSignal("SIGINT"));
  try {
    await program.run(ending.signal);
    log.info({ event: `${name}.stopped` }, "shut down");
    host.exit(exitCodes.ended);
  } catch (error) {
    host.exit(explain(error, program));
  }
}

function explain(error: unknown, { name, log }: Program): number {
  if (error instanceof ConfigurationError) {
    for (const problem of error.problems) log.error({ event: "configuration.invalid" }, problem);
    return exitCodes.wrongConfiguration;
  }
  const message = error instanceof Error ? error.message : String(error);
  log.error({ event: `${name}.failed`, err: error }, `exiting after a fatal error: ${message}`);
  return exitCodes.failed;
}
