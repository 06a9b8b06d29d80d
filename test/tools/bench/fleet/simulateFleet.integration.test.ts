import assert from "node:assert/strict";
import { it } from "node:test";
import { simulateFleet } from "../../../../tools/bench/fleet/simulateFleet.ts";

it("a list that fits is published whole", async () => {
  const { outcome, synced, changed } = await simulateFleet(20);
  assert.equal(outcome, "whole");
  assert.ok(synced > 0 && changed > 0);
});
