import assert from "node:assert/strict";
import { it } from "node:test";
import { findWitness } from "./findWitness.ts";

/** Seed 3 fails in any case, and seed 7 only with the mutant. */
const runs = {
  mutated: async (first: number, seeds: number) => {
    const seed = [3, 7].find((each) => each >= first && each < first + seeds);
    return seed === undefined ? undefined : { seed, violation: "wrong" };
  },
  passes: async (seed: number) => seed !== 3,
};

it("a seed that fails without the mutant too is passed over", async () => {
  assert.equal((await findWitness(runs, 1, 7))?.seed, 7);
});

it("a mutant survives if only such seeds fail", async () => {
  assert.equal(await findWitness(runs, 1, 6), undefined);
  assert.equal(await findWitness(runs, 3, 1), undefined);
});
