import type { Progress } from "./runWorkers.ts";
import { simulate } from "./simulate.ts";

async function live(seed: number): Promise<Progress> {
  const { duration, exempted, faults, publications, shortened, violations } = await simulate(seed);
  const failures = violations.length > 0 ? [{ seed, violations, shortened }] : [];
  return { faults, publications, simulated: duration, exempted, failures };
}

/**
 * A process that `runWorkers` starts. It simulates each seed that it receives, reports the result, and exits when the
 * channel closes.
 */

process.on("message", (seed) => void live(seed as number).then((progress) => process.send?.(progress)));
