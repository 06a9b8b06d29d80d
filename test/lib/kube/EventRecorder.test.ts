import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { EventRecorder, type EventNote } from "../../../lib/kube/EventRecorder.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";

const note = (text: string, namespace = "default"): EventNote => ({
  regarding: { apiVersion: "v1", kind: "Pod", namespace, name: "v0" },
  type: "Warning",
  reason: "Test",
  action: "Test",
  note: text,
});

/** A recorder in virtual time, and the number of Events that it has written in each namespace. */
function open() {
  const clock = new VirtualClock();
  const written = new Map<string, number>();
  const api = {
    create: async <T extends KubeObject>(object: T): Promise<T> => {
      const { namespace = "" } = object.metadata;
      written.set(namespace, (written.get(namespace) ?? 0) + 1);
      return object;
    },
  };
  const ending = new AbortController();
  const recorder = new EventRecorder({
    api,
    clock,
    log: new RecordedLog(),
    controller: "peer-discovery.stellar.org/test",
    instance: "v0",
  });
  const running = recorder.run(ending.signal).catch(() => undefined);
  const close = async (): Promise<void> => {
    ending.abort();
    await running;
  };
  return { clock, written, recorder, close };
}

describe("an event recorder", () => {
  it("writes at most two thousand Events an hour in one namespace", async () => {
    const { clock, written, recorder, close } = open();
    const record = async (from: number, to: number): Promise<void> => {
      for (let number = from; number < to; number += 1) {
        recorder.record(note(`number ${number}`));
        if (number % 50 === 49) await clock.advance(1_000);
      }
      await clock.advance(1_000);
    };
    await record(0, 3_000);
    assert.equal(written.get("default"), 2_000);
    await clock.advance(3_600_000);
    await record(3_000, 3_100);
    assert.equal(written.get("default"), 2_100);
    await close();
  });

  it("writes what other namespaces need, however many Events one of them causes", async () => {
    const { clock, written, recorder, close } = open();
    for (let round = 0; round < 100; round += 1) {
      for (let pod = 0; pod < 200; pod += 1) recorder.record(note(`round ${round}, pod ${pod}`, "greedy"));
      recorder.record(note(`round ${round}`, "modest"));
      await clock.advance(30_000);
    }
    assert.equal(written.get("modest"), 100);
    await close();
  });

  it("writes at most ten thousand Events an hour, and some in each of twenty greedy namespaces", async () => {
    const { clock, written, recorder, close } = open();
    for (let number = 0; number < 42_000; number += 1) {
      recorder.record(note(`number ${number}`, `n${Math.floor(number / 2_100)}`));
      if (number % 50 === 49) await clock.advance(1_000);
    }
    const counts = [...written.values()];
    assert.equal(counts.length, 20);
    assert.ok(counts.reduce((sum, count) => sum + count, 0) <= 10_000);
    await close();
  });
});
