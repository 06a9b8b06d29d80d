import assert from "node:assert/strict";
import { it } from "node:test";
import { findMost } from "../../../../tools/bench/growth/measureGrowth.ts";
import { maxListBytes } from "../../../../agent/discover/plan/planPeers.ts";
import { renderPeers } from "../../../../lib/contract/renderPeers.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

function bytes(count: number): number {
  const peers = Array.from({ length: count }, (_, index) => makeValidator(index + 1));
  return Object.values(renderPeers(peers)).reduce((sum, text) => sum + Buffer.byteLength(text), 0);
}

it("the most validators that a list holds are the most that fit into its bytes", () => {
  const most = findMost(makeValidator);
  assert.ok(bytes(most) <= maxListBytes, `${most}: ${bytes(most)}`);
  assert.ok(bytes(most + 1) > maxListBytes, `${most + 1}: ${bytes(most + 1)}`);
});
