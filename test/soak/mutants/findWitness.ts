/** A seed that fails with a mutant, and its first violation. */
export interface Witness {
  readonly seed: number;
  readonly violation: string;
}

interface Runs {
  /** The first of these seeds that fails with the mutant. */
  readonly mutated: (first: number, seeds: number) => Promise<Witness | undefined>;
  /** True if the seed passes without the mutant. */
  readonly passes: (seed: number) => Promise<boolean>;
}

/** The first of `seeds` seeds from `first` on that fails with the mutant and passes without it. */
export async function findWitness(runs: Runs, first: number, seeds: number): Promise<Witness | undefined> {
  const end = first + seeds;
  for (let next = first; next < end;) {
    const found = await runs.mutated(next, end - next);
    if (!found || (await runs.passes(found.seed))) return found;
    next = found.seed + 1;
  }
  return undefined;
}
