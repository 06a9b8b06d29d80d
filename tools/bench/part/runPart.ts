import { fork } from "node:child_process";
import { once } from "node:events";
import type { Figure } from "../../report/Figure.ts";

/** A part reports that it has built what it needs, and then its figures. */
export type PartMessage = "prepared" | readonly Figure[];

type PartOutcome = { readonly figures: readonly Figure[] } | { readonly failure: string };

/** Milliseconds that a part has to end its programs. */
const grace = 10_000;

/**
 * Runs a part in a process of its own, so that neither a crash nor its garbage affects the next part. Stops it if it
 * measures for more than `seconds`; the time for building does not count.
 */
export async function runPart(
  program: string,
  args: readonly string[],
  seconds?: number,
): Promise<PartOutcome> {
  const child = fork(program, args, { serialization: "advanced" });
  const timers: NodeJS.Timeout[] = [];
  let outcome: PartOutcome = { failure: "it ended with the error above" };
  const stop = (): void => {
    outcome = { failure: `it took more than ${seconds} s; --timeout allows more` };
    child.kill("SIGTERM");
    timers.push(setTimeout(() => child.kill("SIGKILL"), grace));
  };
  child.on("message", (message: PartMessage) => {
    if (message !== "prepared") outcome = { figures: message };
    else if (seconds !== undefined) timers.push(setTimeout(stop, seconds * 1000));
  });
  await once(child, "close");
  for (const timer of timers) clearTimeout(timer);
  return outcome;
}
