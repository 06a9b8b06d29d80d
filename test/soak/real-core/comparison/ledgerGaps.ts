import { inEachRun, inSeconds, type BoundedRow } from "../Row.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";
import { findLongestGap, type Sample } from "../findLongestGap.ts";
import { laterSeconds } from "./Comparison.ts";

/** Three times the usual time between ledgers. */
const longestGapSeconds = 15;

/** Polls these validators while `act` runs, and adds to its result the longest gap between the ledgers of any of them. */
export async function withLedgerGap<Result>(
  validators: readonly ValidatorPod[],
  act: () => Promise<Result>,
): Promise<Result & { readonly gapSeconds: number }> {
  const watched = validators.map(({ core }) => ({ core, samples: [] as Sample[] }));
  const sample = (): Promise<unknown> =>
    Promise.all(
      watched.map(async ({ core, samples }) => {
        const { ledger } = await core.info();
        samples.push({ atSeconds: performance.now() / 1_000, ledger });
      }),
    );
  await sample();
  // A question to a pod that has just gone may hang, so the next one does not wait for it.
  const polling = setInterval(() => void sample().catch(() => undefined), 500);
  const result = await act().finally(() => clearInterval(polling));
  await sample();
  return { ...result, gapSeconds: Math.max(...watched.map(({ samples }) => findLongestGap(samples))) };
}

type Runs = readonly { readonly gapSeconds: number }[];

function isTolerable(agents: number, alone: number): boolean {
  return agents <= (alone > longestGapSeconds ? alone + laterSeconds : longestGapSeconds);
}

/** A gap of Infinity did not end within `limit` seconds. */
export function gapRow(measured: string, agents: Runs, alone: Runs, limit?: number): BoundedRow {
  const ours = agents.map(({ gapSeconds }) => gapSeconds);
  const theirs = alone.map(({ gapSeconds }) => gapSeconds);
  return {
    measured,
    agents: inSeconds(ours, limit),
    alone: inSeconds(theirs, limit),
    bound: {
      text: `over ${longestGapSeconds} s only as Core alone`,
      held: inEachRun(ours, theirs, isTolerable),
    },
  };
}
