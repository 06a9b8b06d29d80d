import assert from "node:assert/strict";
import { it } from "node:test";
import { findLongestGap } from "./findLongestGap.ts";

const eachSecond = (...ledgers: number[]) => ledgers.map((ledger, atSeconds) => ({ atSeconds, ledger }));

it("a gap lasts from one new ledger to the next", () => {
  assert.equal(findLongestGap(eachSecond(4, 5, 5, 5, 6, 7)), 3);
});

it("a Core that restarts with its old ledger has closed none", () => {
  assert.equal(findLongestGap(eachSecond(4, 0, 0, 4, 4, 6)), 5);
});

it("ledgers that never resume count until the last sample", () => {
  assert.equal(findLongestGap(eachSecond(4, 5, 5, 5, 5, 5)), 4);
});
