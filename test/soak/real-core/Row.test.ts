import assert from "node:assert/strict";
import { it } from "node:test";
import { atMost, countFailed, inEachRun, inSeconds, renderOutcomes } from "./Row.ts";

const noLater = (ours: number, theirs: number): boolean => ours <= theirs;

it("one run over the bound fails the row, and rows without a bound only inform", () => {
  const times = [1, Infinity, 2];
  const rows = [
    { measured: "connected", agents: inSeconds(times, 30), alone: "3.0 s", bound: atMost(times, 15, " s") },
    { measured: "drops", agents: "1" },
  ];
  const outcomes = [{ scenario: "slots", rows }];
  assert.equal(countFailed(outcomes), 1);
  assert.match(renderOutcomes(outcomes), /\| 1\.0, over 30, 2\.0 s \| 3\.0 s +\| at most 15 s \| FAILED +\|/);
});

it("agents are compared with Core alone run by run", () => {
  assert.equal(inEachRun([1, 2], [1, Infinity], noLater), true);
  assert.equal(inEachRun([1, 3], [4, 2], noLater), false);
});

it("agents that never connect fail, even where Core alone never does", () => {
  assert.equal(inEachRun([Infinity], [Infinity], noLater), false);
});
