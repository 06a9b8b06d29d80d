import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Heartbeat } from "../../../lib/runtime/Heartbeat.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import { sleepWithHeartbeat } from "../../../lib/runtime/sleepWithHeartbeat.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";

const { signal } = new AbortController();

describe("sleepWithHeartbeat", () => {
  it("sleeps for the whole time, and the loop is never overdue", async () => {
    const clock = new VirtualClock();
    const heartbeat = new Heartbeat("test", clock, 1_000);
    let ended = false;
    const sleeping = sleepWithHeartbeat(10_500, { clock, heartbeat }, signal).then(() => (ended = true));
    await clock.advance(10_499);
    assert.deepEqual([ended, heartbeat.overdue()], [false, 0]);
    await clock.advance(1);
    await sleeping;
  });

  it("ends at a notification only if its condition holds", async () => {
    const clock = new VirtualClock();
    let [isOver, ended] = [false, false];
    const early = { changed: new Notifier(), isOver: () => isOver };
    const sleeping = sleepWithHeartbeat(60_000, { clock }, signal, early).then(() => (ended = true));
    early.changed.notify();
    await clock.advance(1_000);
    assert.equal(ended, false);
    isOver = true;
    early.changed.notify();
    await sleeping;
  });

  it("rejects with the signal's reason", async () => {
    const stop = new AbortController();
    const sleeping = sleepWithHeartbeat(60_000, { clock: new VirtualClock() }, stop.signal);
    stop.abort(new Error("stopped"));
    await assert.rejects(sleeping, /stopped/);
  });
});
