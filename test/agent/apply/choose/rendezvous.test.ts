import assert from "node:assert/strict";
import { it } from "node:test";
import * as fc from "fast-check";
import { lowestRanked } from "../../../../agent/apply/choose/rendezvous.ts";

it("the lowest ranked items are those at the start of the sorted list", () => {
  const item = fc.record({ rank: fc.integer({ min: -3, max: 3 }), name: fc.string({ maxLength: 2 }) });
  type Item = { readonly rank: number; readonly name: string };
  const compare = (a: Item, b: Item): number => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
  fc.assert(
    fc.property(fc.array(item), fc.nat({ max: 12 }), (items, count) => {
      const sorted = items.toSorted((a, b) => a.rank - b.rank || compare(a, b));
      assert.deepEqual(
        lowestRanked(items, count, ({ rank }) => rank, compare),
        sorted.slice(0, count),
      );
    }),
  );
});
