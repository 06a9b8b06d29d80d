import assert from "node:assert/strict";
import { it } from "node:test";
import { countAllocations } from "../../../../tools/bench/allocations/countAllocations.ts";

/**
 * Bytes allocated per call at the last measurement, plus 5%, by pod size in bytes or number of validators. On a given
 * Node version the count varies by only a byte or two, regardless of machine load.
 */
const most = [
  ["review", 2_048, 62_500],
  ["review", 10_240, 91_900],
  ["review", 102_400, 412_700],
  ["look", 3, 15_300],
  ["look", 100, 170_000],
] as const;

for (const [what, size, limit] of most)
  it(`one ${what} allocates no more than it did, with ${size} ${what === "look" ? "validators" : "bytes"}`, async (t) => {
    const bytes = await countAllocations(what, size);
    t.diagnostic(`${bytes} bytes`);
    assert.ok(bytes > size && bytes <= limit, `${bytes} bytes, at most ${limit}`);
  });
