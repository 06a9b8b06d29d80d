import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";

const forever = new AbortController().signal;

describe("a notifier", () => {
  it("keeps notifications without a waiter as one", async () => {
    const clock = new VirtualClock();
    const notifier = new Notifier();
    notifier.notify();
    notifier.notify();
    await notifier.wait(clock, 1000, forever);
    let woken = false;
    const second = notifier.wait(clock, 1000, forever).then(() => (woken = true));
    await clock.advance(999);
    assert.equal(woken, false);
    await clock.advance(1);
    await second;
  });

  it("wakes its waiter early", async () => {
    const clock = new VirtualClock();
    const notifier = new Notifier();
    const waiting = notifier.wait(clock, 60_000, forever);
    notifier.notify();
    await waiting;
    assert.equal(clock.monotonic(), 0);
  });

  it("rejects with the signal's reason, and stays usable", async () => {
    const clock = new VirtualClock();
    const notifier = new Notifier();
    const ending = new AbortController();
    const waiting = notifier.wait(clock, 60_000, ending.signal);
    ending.abort(new Error("enough"));
    await assert.rejects(waiting, /enough/);
    notifier.notify();
    await notifier.wait(clock, 1000, forever);
  });
});
