import assert from "node:assert/strict";
import { it } from "node:test";
import { findMissingPairs } from "./pairs.ts";

it("a pair is missing unless both Cores show each other, so a dead socket does not count", () => {
  const seen = [
    { name: "v1", key: "G1", peers: ["G2", "G3", "Gpublic"] },
    { name: "v2", key: "G2", peers: ["G1", "G3"] },
    { name: "v3", key: "G3", peers: [] },
  ];
  assert.deepEqual(findMissingPairs(seen), ["v1-v3", "v2-v3"]);
});
