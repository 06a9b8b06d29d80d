import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { findEndpoints } from "../../../../agent/discover/plan/findEndpoints.ts";
import { readEndpointSlice } from "../../../../agent/discover/read/readEndpointSlice.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import type { SliceShape } from "../../../../testkit/fixtures/objects.ts";

const { endpoint } = objects;

/** `pod@ip:port` of each endpoint found in the slices, best first. */
function found(...slices: readonly (readonly [SliceShape, ...unknown[]])[]): readonly string[] | string {
  const observed = slices
    .map(([shape, ...endpoints], index) => objects.slice("a", endpoints, { name: `a-${index}`, ...shape }))
    .map(readEndpointSlice)
    .filter((slice) => slice !== undefined);
  const one = findEndpoints(observed, false);
  assert.deepEqual(findEndpoints(observed.toReversed(), false), one, "the order of the slices matters");
  return "reason" in one ? one.reason : one.map(({ ip, port, pod }) => `${pod ?? "?"}@${ip}:${port}`);
}

const [old, recent] = [{ resourceVersion: "99" }, { resourceVersion: "100" }];

describe("of two addresses of one pod", () => {
  it("the serving one wins, whichever slice is newer", () => {
    const serves = endpoint("10.0.0.2", { pod: "a-0" });
    const idle = endpoint("10.0.0.1", { pod: "a-0", ready: false });
    assert.deepEqual(found([old, serves], [recent, idle]), ["a-0@10.0.0.2:11625"]);
    assert.deepEqual(found([{}, idle, serves]), ["a-0@10.0.0.2:11625"]);
  });

  for (const ready of [true, false])
    it(`the one of the slice that was written last counts where both ${ready ? "serve" : "do not"}`, () => {
      const first = endpoint("10.0.0.1", { pod: "a-0", ready });
      const second = endpoint("10.0.0.2", { pod: "a-0", ready });
      assert.deepEqual(found([old, first], [recent, second]), ["a-0@10.0.0.2:11625"]);
      assert.deepEqual(found([recent, first], [old, second]), ["a-0@10.0.0.1:11625"]);
    });

  it("the one in the later created slice wins if versions are not integers", () => {
    const early = { resourceVersion: "b", creationTimestamp: "2026-10-31T23:59:59Z" };
    const late = { resourceVersion: "a", creationTimestamp: "2026-11-01T00:00:00Z" };
    const one = endpoint("10.0.0.1", { pod: "a-0" });
    const other = endpoint("10.0.0.2", { pod: "a-0" });
    assert.deepEqual(found([early, one], [late, other]), ["a-0@10.0.0.2:11625"]);
  });

  it("the lowest one wins a tie", () => {
    const [one, other] = ["10.0.0.1", "10.0.0.2"].map((ip) => endpoint(ip, { pod: "a-0" }));
    assert.deepEqual(found([old, other], [old, one]), ["a-0@10.0.0.1:11625"]);
  });

  it("a terminating one never wins", () => {
    const ending = endpoint("10.0.0.1", { pod: "a-0", terminating: true });
    const begun = endpoint("10.0.0.2", { pod: "a-0", ready: false });
    assert.deepEqual(found([recent, ending], [old, begun]), ["a-0@10.0.0.2:11625"]);
  });
});

describe("of two pods at one address", () => {
  it("the one in the newer slice wins", () => {
    const [gone, here] = ["a-0", "a-1"].map((pod) => endpoint("10.0.0.1", { pod }));
    assert.deepEqual(found([old, gone], [recent, here]), ["a-1@10.0.0.1:11625"]);
  });

  it("the one that has moved loses, however old the other slice is", () => {
    const moved = [endpoint("10.0.0.1", { pod: "a-0" }), endpoint("10.0.0.2", { pod: "a-0" })];
    const other = endpoint("10.0.0.1", { pod: "a-1" });
    assert.deepEqual(found([{ resourceVersion: "98" }, other], [old, moved[0]], [recent, moved[1]]), [
      "a-0@10.0.0.2:11625",
      "a-1@10.0.0.1:11625",
    ]);
  });

  it("a named one wins over an unnamed one", () => {
    const named = endpoint("10.0.0.1", { pod: "a-0", ready: false });
    assert.deepEqual(found([old, named], [recent, endpoint("10.0.0.1")]), ["a-0@10.0.0.1:11625"]);
  });
});

it("endpoints are sorted: serving and recently written ones first", () => {
  assert.deepEqual(
    found(
      [old, endpoint("10.0.0.1", { pod: "a-0" }), endpoint("10.0.0.2", { pod: "a-1", ready: false })],
      [recent, endpoint("10.0.0.4", { pod: "a-3" }), endpoint("10.0.0.3", { pod: "a-2" })],
      [recent, endpoint("10.0.0.5")],
    ),
    [
      "a-2@10.0.0.3:11625",
      "a-3@10.0.0.4:11625",
      "a-0@10.0.0.1:11625",
      "a-1@10.0.0.2:11625",
      "?@10.0.0.5:11625",
    ],
  );
});
