import assert from "node:assert/strict";
import { it } from "node:test";
import { gapRow } from "./ledgerGaps.ts";

const holds = (agents: number, alone: number) =>
  gapRow("gap", [{ gapSeconds: agents }], [{ gapSeconds: alone }]).bound?.held;

it("a gap may exceed 15 s only if that of Core alone does", () => {
  assert.equal(holds(15, 5), true);
  assert.equal(holds(16, 15), false);
  assert.equal(holds(20, 16), true);
});

it("a long gap of Core alone excuses at most 10 s more", () => {
  assert.equal(holds(27, 16), false);
});
