import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import {
  compareWritten,
  readEndpointSlice,
  type Written,
} from "../../../../agent/discover/read/readEndpointSlice.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";

function written(resourceVersion?: string, creationTimestamp?: string): Written {
  return { resourceVersion, creationTimestamp };
}

const any: fc.Arbitrary<Written> = fc.record({
  resourceVersion: fc.constantFrom(undefined, "", "9", "10", "010", "11", "x", "y"),
  creationTimestamp: fc.constantFrom(undefined, "2026-11-01T00:00:00Z", "2026-11-02T00:00:00Z"),
});

describe("the later of two objects", () => {
  it("has the higher resourceVersion, an integer of any length, whenever it was created", () => {
    assert.ok(
      compareWritten(written("9", "2026-11-02T00:00:00Z"), written("10", "2026-11-01T00:00:00Z")) < 0,
    );
    assert.ok(compareWritten(written("9".repeat(40)), written(`1${"0".repeat(40)}`)) < 0);
    assert.equal(compareWritten(written("10"), written("10")), 0);
  });

  it("was created later, if resourceVersions are missing or not integers", () => {
    for (const [a, b] of [
      ["z", "a"],
      [undefined, undefined],
      ["same", "same"],
    ])
      assert.ok(compareWritten(written(a, "2026-11-01T00:00:00Z"), written(b, "2026-11-02T00:00:00Z")) < 0);
    assert.ok(compareWritten(written(), written(undefined, "2026-11-02T00:00:00Z")) < 0);
  });

  it("has an integer version, if only one of them does", () => {
    assert.ok(compareWritten(written("z", "2026-11-02T00:00:00Z"), written("1", "2026-11-01T00:00:00Z")) < 0);
  });

  it("does not depend on the order of comparison", () => {
    fc.assert(
      fc.property(any, any, any, (a, b, c) => {
        const sign = (left: Written, right: Written): number => Math.sign(compareWritten(left, right));
        assert.equal(sign(a, b) + sign(b, a), 0);
        if (sign(a, b) <= 0 && sign(b, c) <= 0) assert.ok(sign(a, c) <= 0);
      }),
    );
  });
});

function endpointWith(conditions: unknown) {
  return readEndpointSlice(objects.slice("a", [{ addresses: ["10.0.0.1"], conditions }]))?.endpoints[0];
}

describe("an EndpointSlice", () => {
  for (const conditions of [undefined, {}, { serving: null, terminating: null }, { serving: "no" }])
    it(`has a serving endpoint with the conditions ${JSON.stringify(conditions)}`, () => {
      const { serving, terminating } = endpointWith(conditions) ?? {};
      assert.deepEqual([serving, terminating], [true, false]);
    });

  it("tells whether an endpoint serves, independent of ready and terminating", () => {
    assert.equal(endpointWith({ ready: true, serving: false })?.serving, false);
    assert.equal(endpointWith({ ready: false, serving: true, terminating: true })?.serving, true);
  });

  it("tells when it was created and written", () => {
    const creationTimestamp = "2026-11-01T00:00:00Z";
    const slice = readEndpointSlice(objects.slice("a", [], { resourceVersion: "123", creationTimestamp }));
    assert.deepEqual([slice?.resourceVersion, slice?.creationTimestamp], ["123", creationTimestamp]);
  });
});
