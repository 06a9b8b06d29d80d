import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { describe, it } from "node:test";
import { systemClock } from "../../../lib/runtime/Clock.ts";

const reason = new Error("stopped");

function timers(): number {
  return process.getActiveResourcesInfo().filter((type) => type === "Timeout").length;
}

describe("a sleep on the system's clock", () => {
  it("ends in the order of the durations, and leaves no listener on its signal", async () => {
    const { signal } = new AbortController();
    const ended: number[] = [];
    await Promise.all([200, -1].map((time) => systemClock.sleep(time, signal).then(() => ended.push(time))));
    assert.deepEqual(ended, [-1, 200]);
    assert.deepEqual(getEventListeners(signal, "abort"), []);
  });

  it("rejects with the reason of an abort, and leaves no timer", async () => {
    const stop = new AbortController();
    const before = timers();
    const sleeping = systemClock.sleep(60_000, stop.signal);
    stop.abort(reason);
    assert.equal(timers(), before);
    await assert.rejects(sleeping, (error) => error === reason);
  });

  it("rejects if its signal is already aborted", async () => {
    await assert.rejects(systemClock.sleep(0, AbortSignal.abort(reason)), (error) => error === reason);
  });
});
