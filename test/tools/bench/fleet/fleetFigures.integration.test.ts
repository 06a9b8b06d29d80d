import assert from "node:assert/strict";
import { it } from "node:test";
import { restFigures } from "../../../../tools/bench/fleet/fleetFigures.ts";
import type { Rates } from "../../../../tools/bench/fleet/ServerMeter.ts";

function received(bytes: number): Rates {
  return { requests: 0, bytes, otherBytes: 0, millicores: 0 };
}

it("agents and polling pods have the same figures, in KB", () => {
  const crowd = { rest: [received(10_000)], agentRest: [], changes: [], takeOvers: [] };
  const figures = restFigures(100, crowd, { pods: 10, rest: [received(2_000_000)] });
  assert.deepEqual(
    figures.filter(({ what }) => what === "fleet of 100, bytes").map(({ of, values }) => [of, values]),
    [
      ["agent", [10]],
      ["plain", [2_000]],
    ],
  );
});
