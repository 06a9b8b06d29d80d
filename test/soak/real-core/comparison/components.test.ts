import assert from "node:assert/strict";
import { it } from "node:test";
import { largestComponent, rankLosses } from "./components.ts";

const seen = (name: string, ...peers: string[]) => ({ name, key: name, peers });

it("a connection that only one Core shows joins no components", () => {
  assert.equal(largestComponent([seen("a", "b"), seen("b", "a", "c"), seen("c")]), 2);
});

it("the worst two to lose from a ring of four are opposite each other", () => {
  const ring = [seen("a", "d", "b"), seen("b", "a", "c"), seen("c", "b", "d"), seen("d", "c", "a")];
  assert.deepEqual(
    rankLosses(ring, 2).map(({ largest, names }) => `${names.join("")} ${largest}`),
    ["ac 1", "bd 1", "ab 2", "ad 2", "bc 2", "cd 2"],
  );
});
