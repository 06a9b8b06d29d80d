import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Freshness } from "../../../../lib/kube/reflector/Freshness.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

const maxAge = 30_000;

describe("the age of content", () => {
  it("starts with the request for a list", async () => {
    const clock = new VirtualClock();
    const freshness = new Freshness(clock, maxAge);
    assert.deepEqual([freshness.known(), freshness.age()], [false, Infinity]);
    await clock.advance(3_000);
    freshness.listed(1_000);
    assert.deepEqual([freshness.known(), freshness.age()], [true, 2_000]);
  });

  it("is reset by an event, but not after a failure", async () => {
    const clock = new VirtualClock();
    const freshness = new Freshness(clock, maxAge);
    freshness.listed(0);
    await clock.advance(10_000);
    freshness.eventSeen();
    assert.equal(freshness.age(), 0);
    freshness.failed();
    await clock.advance(10_000);
    freshness.eventSeen();
    assert.deepEqual([freshness.age(), freshness.failing()], [10_000, true]);
    assert.equal(freshness.watchCompleted(), true);
    assert.deepEqual([freshness.age(), freshness.failing()], [0, false]);
  });

  it("is not reset by an event if it is too high", async () => {
    const clock = new VirtualClock();
    const freshness = new Freshness(clock, maxAge);
    freshness.listed(0);
    await clock.advance(maxAge + 1_001);
    freshness.eventSeen();
    assert.equal(freshness.age(), maxAge + 1_001);
  });

  it("comes with a report of the first failure only", () => {
    const freshness = new Freshness(new VirtualClock(), maxAge);
    assert.deepEqual([freshness.failed(), freshness.failed(), freshness.failing()], [true, false, true]);
  });
});
