import assert from "node:assert/strict";
import { it } from "node:test";
import { Findings } from "./Findings.ts";

it("a finding fails if it misses its bound, and only informs if it has none", () => {
  const findings = new Findings(() => undefined);
  findings.within("one component", 1_640, 15_000);
  findings.none("dials of a connected peer", []);
  findings.record("connections", 48);
  findings.equals("config-reloads", 2, 1);
  findings.none("complaints", ["a"]);
  findings.failed(new Error("no Core answers"));
  assert.deepEqual(
    findings.rows.map(({ bound }) => bound?.held),
    [true, true, undefined, false, false, false],
  );
});
