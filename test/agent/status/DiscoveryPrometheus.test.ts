import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { NetworkLabels } from "../../../agent/status/NetworkLabels.ts";

describe("networks as labels", () => {
  it("are their names if there are few", () => {
    const counts = new Map([
      ["testnet", 3],
      ["custom-a", 1],
    ]);
    assert.deepEqual(new NetworkLabels().apply(counts), counts);
  });

  it("are the largest and the public ones; the rest is summed up", () => {
    const counts = new Map([...Array(50).keys()].map((number) => [`custom-${number}`, 100 - number]));
    counts.set("mainnet", 1);
    const labelled = new NetworkLabels().apply(counts);
    assert.equal(labelled.size, 22);
    assert.equal(labelled.get("custom-0"), 100);
    assert.equal(labelled.get("custom-20"), undefined);
    assert.equal(labelled.get("mainnet"), 1);
    const sum = (all: ReadonlyMap<string, number>): number => [...all.values()].reduce((a, b) => a + b, 0);
    assert.equal(sum(labelled), sum(counts));
  });

  it("are at most a hundred per process, and never very long", () => {
    const labels = new NetworkLabels();
    const seen = new Set<string>();
    for (let round = 0; round < 1_000; round += 1) {
      const counts = new Map([
        [`made-up-${round}`, 2],
        ["x".repeat(100), 1],
        ["testnet", 1],
      ]);
      for (const label of labels.apply(counts).keys()) seen.add(label);
    }
    assert.equal(seen.size, 102);
    assert.ok([...seen].every((label) => label.length <= 63));
    assert.equal(labels.apply(new Map([["made-up-0", 5]])).get("made-up-0"), 5);
  });
});
