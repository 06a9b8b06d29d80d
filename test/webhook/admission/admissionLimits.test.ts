import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { admissionLimits } from "../../../webhook/admission/admissionLimits.ts";

const mebibyte = 2 ** 20;

describe("the limits of admission", () => {
  it("hold the largest review under the chart's memory limit, and three at a time", () => {
    const { body, inFlight, values } = admissionLimits(256 * mebibyte);
    assert.equal(body, 9.5 * mebibyte);
    assert.equal(inFlight, 32 * mebibyte);
    assert.equal(values, 262_144);
  });

  it("are the chart's where no memory limit is known", () => {
    for (const unknown of [undefined, 0])
      assert.deepEqual(admissionLimits(unknown), admissionLimits(256 * mebibyte));
  });

  it("shrink with the memory, and grow to a point", () => {
    const small = admissionLimits(64 * mebibyte);
    assert.deepEqual([small.body, small.inFlight, small.values], [8 * mebibyte, 8 * mebibyte, 65_536]);
    // Linux reports this value for a cgroup without a limit.
    assert.deepEqual(admissionLimits(2 ** 64), admissionLimits(1024 * mebibyte));
  });
});
