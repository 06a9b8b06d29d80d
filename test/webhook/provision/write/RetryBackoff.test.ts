import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { RetryBackoff } from "../../../../webhook/provision/write/RetryBackoff.ts";

describe("RetryBackoff", () => {
  const random = { next: () => 1 };

  it("retries a permanent failure with backoff up to 30 s, without delaying other work", () => {
    const retries = new RetryBackoff(random);
    const tries: number[] = [];
    for (let now = 0; now < 120_000; now += 100) {
      assert.ok(retries.isDue("well", now));
      if (!retries.isDue("ill", now)) continue;
      tries.push(now / 1000);
      retries.failed("ill", now);
    }
    assert.deepEqual(tries, [0, 0.5, 1.5, 3.5, 7.5, 15.5, 31.5, 61.5, 91.5]);
  });

  it("waits as long as the server asks", () => {
    const retries = new RetryBackoff(random);
    retries.failed("it", 0, 9_000);
    assert.equal(retries.untilNext(1_000), 8_000);
    assert.equal(retries.untilNext(1_000, new Set(["it"])), Infinity, "it waits for something else");
    assert.equal(retries.isDue("it", 8_999), false);
    assert.equal(retries.isDue("it", 9_000), true);
  });

  it("starts over when it has worked, or when it was no longer to be done", () => {
    const retries = new RetryBackoff(random);
    for (const forget of [() => retries.forget("it"), () => retries.retain(new Set(["another"]))]) {
      for (const now of [0, 1_000, 3_000]) retries.failed("it", now);
      assert.equal(retries.untilNext(3_000), 2_000);
      forget();
      assert.equal(retries.untilNext(3_000), Infinity);
      retries.failed("it", 4_000);
      assert.equal(retries.untilNext(4_000), 500);
      retries.forget("it");
    }
  });
});
