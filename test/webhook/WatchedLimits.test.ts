import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { WatchedLimits } from "../../webhook/WatchedLimits.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { RecordedLog } from "../../testkit/programs/RecordedLog.ts";
import { FaultyApi } from "../../testkit/api/FaultyApi.ts";
import { MemoryApi } from "../../testkit/api/memory/MemoryApi.ts";
import { openNamespace } from "../../testkit/api/memory/openNamespace.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";
import { SeededRandom } from "../../testkit/time/SeededRandom.ts";

describe("the limits of namespaces", () => {
  it("are followed, each for its namespace, and quotas only where injection is enabled", async () => {
    const clock = new VirtualClock();
    const api = new MemoryApi({ clock });
    const end = new AbortController();
    const { signal } = end;
    const limits = new WatchedLimits({ api, clock, random: new SeededRandom(1), log: new RecordedLog() });
    assert.equal(limits.ready(), false);
    const running = limits.run(signal).catch(() => undefined);
    await openNamespace(api, "a", { "peer-discovery.stellar.org/injection": "enabled" });
    await openNamespace(api, "b");
    await clock.advance(1_000);
    assert.deepEqual([limits.ready(), limits.synced()], [true, true]);
    assert.deepEqual(limits.of("a"), { ranges: [], quotas: [] });
    const metadata = { name: "one", namespace: "a" };
    const spec = { limits: [{ type: "Pod", max: { cpu: "1" } }] };
    await api.create({ apiVersion: "v1", kind: "LimitRange", metadata, spec }, { signal });
    await api.create(
      { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard: { cpu: "1" } } },
      { signal },
    );
    await api.create(
      { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "one", namespace: "b" }, spec: {} },
      { signal },
    );
    await clock.advance(1_000);
    const { ranges, quotas } = limits.of("a");
    assert.deepEqual([ranges.length, quotas.length], [1, 1]);
    assert.deepEqual(ranges[0]?.items[0]?.max, { cpu: 1e9 });
    assert.deepEqual(limits.of("b"), { ranges: [], quotas: [] });
    await api.delete({ apiVersion: "v1", kind: "LimitRange", ...metadata }, { signal });
    await clock.advance(1_000);
    assert.deepEqual(limits.of("a").ranges, []);
    end.abort();
    await running;
  });

  it("are unknown, not none, while they can't be read; pods get their agents all the same", async () => {
    const clock = new VirtualClock();
    const api = FaultyApi.inMemory(clock);
    const end = new AbortController();
    await openNamespace(api, "a", { "peer-discovery.stellar.org/injection": "enabled" });
    api.trouble("ResourceQuota", new ApiError({ status: 429, reason: "TooManyRequests", message: "later" }));
    const limits = new WatchedLimits({ api, clock, random: new SeededRandom(1), log: new RecordedLog() });
    const running = limits.run(end.signal).catch(() => undefined);
    await clock.advance(1_000);
    assert.deepEqual([limits.ready(), limits.synced()], [true, false]);
    end.abort();
    await running;
  });
});
