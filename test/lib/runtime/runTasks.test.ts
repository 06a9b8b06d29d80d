import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { runTasks, type Task } from "../../../lib/runtime/runTasks.ts";

const untilAborted: Task = (signal) =>
  new Promise((_resolve, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason as Error), { once: true });
  });

describe("parallel tasks", () => {
  it("end without an error when the signal aborts", async () => {
    const ending = new AbortController();
    const ended = runTasks({ one: untilAborted, two: untilAborted }, ending.signal);
    ending.abort();
    await ended;
  });

  it("end when one of them fails, with its error", async () => {
    let aborted = false;
    const other: Task = (signal) => untilAborted(signal).finally(() => (aborted = true));
    const failing: Task = () => Promise.reject(new Error("broken"));
    await assert.rejects(runTasks({ other, failing }, new AbortController().signal), /broken/);
    assert.equal(aborted, true);
  });

  it("fail if one ends unexpectedly, and the error names it", async () => {
    const short: Task = () => Promise.resolve();
    await assert.rejects(
      runTasks({ short, other: untilAborted }, new AbortController().signal),
      /the short loop/,
    );
  });
});
