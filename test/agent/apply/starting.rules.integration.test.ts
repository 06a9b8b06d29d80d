import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { StartingValidators, type PodStart } from "../../../testkit/programs/StartingValidators.ts";

/** Milliseconds from the last start of a Core until all are in one component that closes ledgers. */
const bound = 15_000;
const longestSpread = 6_000;
/** Each size and its number of runs in `npm run test:long -- starts`, 500 in total. CI does a fifth of them. */
const sizes = [
  [3, 340],
  [9, 70],
  [10, 40],
  [12, 30],
  [20, 12],
  [40, 8],
] as const;
const times = Number(process.env["STARTS"] ?? 0.2);

const pod: fc.Arbitrary<PodStart> = fc.record({
  coreAt: fc.integer({ min: 0, max: longestSpread }),
  agentAfter: fc.integer({ min: -2_000, max: 3_000 }).map((after) => Math.max(0, after)),
  listedAfter: fc.integer({ min: 0, max: 3_000 }),
});

/** Milliseconds within which all start. */
const spreads = fc.constantFrom(0, 1_000, longestSpread);

function together(pods: readonly PodStart[], spread: number): readonly PodStart[] {
  return pods.map((each) => ({ ...each, coreAt: Math.floor((each.coreAt * spread) / longestSpread) }));
}

describe("validators that start together with new addresses and empty peer tables,", () => {
  for (const [size, draws] of sizes)
    it(`${size} of them, form one network that closes ledgers within 15 s of the last start`, async () => {
      const draw = fc.record({
        pods: fc.tuple(fc.array(pod, { minLength: size, maxLength: size }), spreads),
        ledger: fc.constantFrom(1, 1_000),
        strangers: fc.boolean(),
        seed: fc.integer({ min: 1 }),
      });
      await fc.assert(
        fc.asyncProperty(draw, async ({ pods, ...rest }) => {
          const fleet = new StartingValidators({ ...rest, pods: together(...pods) });
          await fleet.time.runUntil(fleet.lastStart + bound);
          assert.equal(fleet.component().size, size, "one component");
          for (const core of fleet.cores) {
            const closedAt = fleet.closedAt(core) ?? -Infinity;
            assert.ok(closedAt > fleet.lastStart, `${core.options.name}: a ledger after the last start`);
          }
          fleet.end();
        }),
        { numRuns: Math.ceil(draws * times) },
      );
    });
});
