import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { TokenBucket } from "../../../lib/runtime/TokenBucket.ts";

const rate = { burst: 3, interval: 1_000 };

describe("a TokenBucket", () => {
  it("gives a burst at once, and delays each further token by the interval", () => {
    const bucket = new TokenBucket(rate);
    const waits = Array.from({ length: 5 }, () => bucket.take(0.1));
    assert.deepEqual(waits, [0, 0, 0, 1_000, 2_000]);
  });

  it("refills evenly, and never beyond its burst", () => {
    const bucket = new TokenBucket(rate);
    bucket.take(0, 3);
    const tokens = [0, 500, 2_000, 60_000].map((now) => bucket.tokens(now));
    assert.deepEqual(tokens, [0, 0.5, 2, 3]);
    assert.deepEqual([bucket.isFull(2_999), bucket.isFull(3_000)], [false, true]);
  });

  it("says when the next token is available", () => {
    const bucket = new TokenBucket(rate);
    assert.equal(bucket.untilAvailable(0), 0);
    bucket.take(0, 4);
    assert.equal(bucket.untilAvailable(500), 1_500);
  });
});
