import { CandidateGroup } from "./CandidateGroup.ts";
import type { Contender } from "./Contender.ts";

/** Groups run concurrently, so that their 15 s waits after a crash overlap. */
const groups = 8;

/**
 * Measures failover times in seconds, at least `tries` for each contender and signal. Each round stops the leaders of
 * up to eight groups of each contender within five seconds, and starts replacements only after every group has a new
 * leader. Returns the times in the order of `contenders`.
 */
export async function measureTakeOvers(
  contenders: readonly Contender[],
  { kubeconfig, tries }: { readonly kubeconfig: string; readonly tries: number },
): Promise<readonly Readonly<Record<"SIGTERM" | "SIGKILL", readonly number[]>>[]> {
  const sides = contenders.map((contender, side) => ({
    took: { SIGTERM: [] as number[], SIGKILL: [] as number[] },
    groups: Array.from(
      { length: Math.min(groups, tries) },
      (_, index) => new CandidateGroup(contender, { kubeconfig, lease: `takeover-${side}-${index}` }),
    ),
  }));
  const all = sides.flatMap(({ groups, took }) => groups.map((group) => ({ group, took })));
  try {
    for (const signal of ["SIGTERM", "SIGKILL"] as const)
      for (let done = 0; done < tries; done += groups) {
        await Promise.all(all.map(({ group }) => group.fill()));
        await Promise.all(
          all.map(async ({ group, took }) => took[signal].push(await group.takeOver(signal))),
        );
      }
    return sides.map(({ took }) => took);
  } finally {
    await Promise.all(all.map(({ group }) => group.close()));
  }
}
