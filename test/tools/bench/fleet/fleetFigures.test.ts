import assert from "node:assert/strict";
import { it } from "node:test";
import { restFigures } from "../../../../tools/bench/fleet/fleetFigures.ts";
import type { Rates } from "../../../../tools/bench/fleet/ServerMeter.ts";

function received(bytes: number): Rates {
  return { requests: 0, bytes, otherBytes: 0, millicores: 0 };
}

it("each period of a fleet is compared with the median of polling pods, and only a thousand agents have a bar", () => {
  const crowd = { rest: [10, 20].map(received), agentRest: [], changes: [], takeOvers: [] };
  const plain = { pods: 10, rest: [1_000, 2_000, 9_000].map(received) };
  const ratio = (size: number) => restFigures(size, crowd, plain).find(({ unit }) => unit === "x");
  assert.deepEqual(ratio(1_000)?.values, [200, 100]);
  assert.deepEqual([ratio(1_000)?.bar, ratio(100)?.bar], [1_500, undefined]);
});
