import assert from "node:assert/strict";
import { it } from "node:test";
import { ReflectorSet } from "../../../../lib/kube/reflector/ReflectorSet.ts";
import { FaultyApi } from "../../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

const collection = { apiVersion: "v1", kind: "Namespace" };

it("a fixed watch of a ReflectorSet lasts as long as its run, and reports only to its own handler", async () => {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  const calls: string[] = [];
  const set = new ReflectorSet({
    api,
    clock,
    random: { next: () => 0 },
    maxAge: 30_000,
    onChange: () => calls.push("set"),
    onFailure: () => calls.push("failure"),
  });
  const reflector = set.add({ collection }, { onChange: () => calls.push("own") });
  await clock.advance(1_000);
  assert.equal(reflector.synced(), false);

  const stop = new AbortController();
  const running = set.run(stop.signal);
  await clock.advance(1_000);
  set.prune();
  api.server.put({ ...collection, metadata: { name: "new" } });
  await clock.advance(1_000);
  assert.ok(reflector.items().has("/new"));
  assert.deepEqual(calls, ["own", "own"]);

  stop.abort(new Error("stopped"));
  await assert.rejects(running, /stopped/);
});
