import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import * as fc from "fast-check";
import type { SourceSettings } from "../../../agent/discover/ClusterObserver.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { makeDocument } from "../../../testkit/fixtures/makeDocument.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { RunningDiscovery } from "./RunningDiscovery.ts";

const { namespace, node, slice, endpoint } = objects;
const selected = { "stellar.org/node-type": "Validator", "stellar-network": "testnet" };

function failure(status: number): ApiError {
  return new ApiError({
    status,
    reason: status === 404 ? "NotFound" : "Failed",
    message: `status ${status}`,
  });
}

function validator(name: string, ip: string, namespace = "val"): ReturnType<typeof node>[] {
  const endpoints = [endpoint(ip, { pod: `${name}-0` })];
  return [node(name, { namespace }), slice(name, endpoints, { namespace, labels: selected })];
}

interface StartedDiscovery {
  readonly clock: VirtualClock;
  readonly api: FaultyApi;
  readonly running: RunningDiscovery;
}

function start(
  t: TestContext,
  settings: Partial<SourceSettings> = {},
  prepare?: (api: FaultyApi) => void,
): StartedDiscovery {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  api.server.put(namespace("val", "enabled"), ...validator("a", "10.0.0.1"), ...validator("b", "10.0.0.2"));
  prepare?.(api);
  const running = new RunningDiscovery(api, clock, settings);
  t.after(() => running.stop());
  return { clock, api, running };
}

describe("Discovery", () => {
  it("has no view and an infinite age until both collections are complete", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.trouble("EndpointSlice", failure(503)));
    await clock.advance(5_000);
    assert.equal(running.discovery.current(), undefined);
    assert.equal(running.discovery.age(), Infinity);
    assert.equal(running.discovery.unchangedFor(), 0);
    api.trouble("EndpointSlice", "none");
    await clock.advance(30_000);
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625"]);
    assert.ok(running.discovery.age() <= 30_000);
  });

  it("reports the first failed request at once, and remembers it", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.trouble("EndpointSlice", failure(503)));
    assert.equal(running.discovery.hasFailed(), false);
    await clock.advance(100);
    assert.deepEqual([running.discovery.hasFailed(), running.changes], [true, 1]);
    await clock.advance(60_000);
    assert.equal(running.changes, 1);
    api.trouble("EndpointSlice", "none");
    await clock.advance(30_000);
    assert.deepEqual([running.discovery.hasFailed(), running.changes], [true, 2]);
  });

  it("has the same hash as the published list", async (t) => {
    const { clock, api, running } = start(t);
    assert.equal(running.discovery.hash(), undefined);
    await clock.advance(1_000);
    const made = (): string => makeDocument(running.discovery.current()?.peers ?? []).hash;
    assert.equal(running.discovery.hash(), made());
    api.server.put(...validator("c", "10.0.0.3"));
    await clock.advance(1_000);
    assert.equal(running.discovery.hash(), made());
  });

  it("updates the view only if the API shows a change", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    const { views } = running;
    await clock.advance(600_000);
    assert.equal(running.views, views);
    assert.ok(running.discovery.age() <= 31_000);
    api.server.put(...validator("c", "10.0.0.3"));
    await clock.advance(1_000);
    assert.ok(running.views > views);
    assert.equal(running.peers()?.length, 3);
  });

  it("is not fresh after a long failure until it has caught up", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("StellarNode", failure(410));
    await clock.advance(60_000);
    api.server.put(...validator("c", "10.0.0.3"));
    await clock.advance(60_000);
    assert.ok(running.discovery.age() > 60_000);
    api.trouble("StellarNode", "none");
    for (let passed = 0; passed < 60_000 && running.discovery.age() > 60_000; passed += 5)
      await clock.advance(5);
    assert.ok(running.discovery.age() < 60_000, "it recovers");
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625", "c@10.0.0.3:11625"]);
  });

  it("knows how long its peers have been unchanged", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(60_000);
    api.server.put(slice("b", [endpoint("10.0.0.2", { pod: "b-0" })], { labels: selected, name: "b-more" }));
    await clock.advance(30_000);
    assert.ok(running.discovery.unchangedFor() > 89_000);
    api.server.put(...validator("c", "10.0.0.3"));
    await clock.advance(1_000);
    assert.ok(running.discovery.unchangedFor() < 1_000);
  });

  it("follows StellarNodes and slices that are created, changed, suspended and deleted", async (t) => {
    const { clock, api, running } = start(t, { discoverySource: "stellarnodes" });
    await clock.advance(1_000);
    assert.equal(running.changes, 1);
    api.server.put(...validator("c", "10.0.0.3"));
    await clock.advance(200);
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625", "c@10.0.0.3:11625"]);
    assert.equal(running.changes, 2);
    api.server.put(slice("a", [endpoint("10.0.0.9")], { labels: selected }));
    await clock.advance(200);
    api.server.put(node("b", { suspended: true }));
    await clock.advance(200);
    api.server.remove(node("c"));
    await clock.advance(200);
    assert.deepEqual(running.peers(), ["a@10.0.0.9:11625"]);
    assert.deepEqual(running.events("info"), [
      "discovery.source",
      "discovery.synced",
      ...Array<string>(4).fill("discovery.changed"),
    ]);
  });

  it("reports nothing if a change does not affect the list", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.server.put(node("a", { status: { phase: "Running" } }));
    await clock.advance(1_000);
    assert.equal(running.changes, 1);
    assert.equal(running.events().includes("discovery.changed"), false);
  });

  it("is never older than the poll interval while the API answers, with two requests per interval", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    const before = api.calls.length;
    for (let second = 0; second < 300; second += 1) {
      await clock.advance(1_000);
      assert.ok(running.discovery.age() <= 30_000, `age ${running.discovery.age()} at second ${second}`);
    }
    assert.ok(api.calls.length - before <= 20, `${api.calls.length - before} requests in 300 s`);
  });

  it("keeps the view of a silent watch, lets it grow old, and logs that once", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("EndpointSlice", "silent");
    await clock.advance(120_000);
    assert.ok(running.discovery.age() > 60_000);
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625"]);
    assert.deepEqual(running.levels("discovery.failed"), ["info"]);
    assert.equal(running.failing.get("EndpointSlice"), true);
    assert.ok(Object.keys(running.discovery.status().failures).includes("EndpointSlice"));
    api.trouble("EndpointSlice", "none");
    await clock.advance(60_000);
    assert.ok(running.discovery.age() < 30_000);
    assert.equal(running.failing.get("EndpointSlice"), false);
    assert.equal(running.events().filter((event) => event === "discovery.recovered").length, 1);
  });

  it("keeps its heartbeat during an API outage", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("StellarNode", "hang");
    api.trouble("EndpointSlice", "hang");
    for (let minute = 0; minute < 30; minute += 1) {
      await clock.advance(60_000);
      assert.equal(running.heartbeat.overdue(), 0);
    }
  });

  it("reports the first hundred omissions and their total number in its status", async (t) => {
    const { clock, running } = start(t, {}, (api) => {
      for (let index = 0; index < 150; index += 1)
        api.server.put(node(`h${String(index).padStart(3, "0")}`, { nodeType: "Horizon" }));
    });
    await clock.advance(1_000);
    const { omissions, omissionCount } = running.discovery.status();
    assert.deepEqual([omissions.length, omissions.at(-1)?.name, omissionCount], [100, "h099", 150]);
  });

  it("reports omissions in its status, and logs each once at debug", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.server.put(node("h", { nodeType: "Horizon" })));
    await clock.advance(1_000);
    api.server.put(node("h", { nodeType: "Horizon", status: {} }));
    await clock.advance(60_000);
    assert.deepEqual(
      running.discovery.status().omissions.map(({ name, reason }) => [name, reason]),
      [["h", "not-a-validator"]],
    );
    assert.deepEqual(running.events("debug"), ["discovery.omitted"]);
    const status = running.discovery.status();
    assert.deepEqual(
      [status.source, status.peers, status.peersByNetwork],
      ["stellarnodes", 2, { testnet: 2 }],
    );
  });
});

describe("Discovery with source auto", () => {
  it("uses EndpointSlices at once if StellarNodes are not served", async (t) => {
    const { clock, running } = start(t, {}, (api) => api.trouble("StellarNode", failure(404)));
    await clock.advance(1_000);
    assert.deepEqual(running.peers(), ["a-0@10.0.0.1:11625", "b-0@10.0.0.2:11625"]);
    assert.equal(running.discovery.status().source, "endpointslices");
    assert.deepEqual(running.events("warn"), []);
    assert.equal(running.discovery.hasFailed(), false);
    await clock.advance(300_000);
    assert.deepEqual([...running.failing.values()].filter(Boolean), [], "no alert, either");
    assert.deepEqual(running.discovery.status().failures, {});
  });

  it("raises no alert for StellarNodes that do not exist, although the first request failed otherwise", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.trouble("StellarNode", failure(403)));
    await clock.advance(5_000);
    api.trouble("StellarNode", failure(404));
    await clock.advance(300_000);
    assert.deepEqual([...running.failing.values()].filter(Boolean), []);
    assert.deepEqual(running.discovery.status().failures, {});
  });

  it("has a first view although no watch can be opened", async (t) => {
    const { clock, running } = start(t, {}, (api) => {
      const error = failure(503);
      api.watch = async function* () {
        yield { type: "ENDED", end: { reason: "failed", error } };
      };
    });
    await clock.advance(10_000);
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625"]);
  });

  it("uses StellarNodes as soon as they are served", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.trouble("StellarNode", failure(404)));
    await clock.advance(300_000);
    api.trouble("StellarNode", "none");
    await clock.advance(40_000);
    assert.deepEqual(running.peers(), ["a@10.0.0.1:11625", "b@10.0.0.2:11625"]);
    assert.equal(running.lines.findLast((line) => line.event === "discovery.source")?.source, "stellarnodes");
  });

  it("lets no tenant's StellarNode decide which validators of others count", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => {
      for (const name of ["a", "b"]) api.server.remove(node(name));
    });
    await clock.advance(5_000);
    const before = running.peers();
    api.server.put(node("x", { namespace: "not-enabled" }));
    await clock.advance(10_000);
    assert.deepEqual(running.peers(), before);
    assert.equal(running.discovery.status().source, "stellarnodes");
  });

  it("limits its requests while StellarNodes are not served", async (t) => {
    const { clock, api } = start(t, {}, (api) => api.trouble("StellarNode", failure(404)));
    await clock.advance(300_000);
    const before = api.calls.length;
    await clock.advance(300_000);
    assert.ok(api.calls.length - before <= 30, `${api.calls.length - before} requests in 300 s`);
  });

  it("keeps the view if the CRD disappears for less than a minute", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("StellarNode", failure(404));
    await clock.advance(50_000);
    api.trouble("StellarNode", "none");
    await clock.advance(120_000);
    assert.equal(running.changes, 1);
    assert.equal(running.discovery.status().source, "stellarnodes");
  });

  it("names entries after their pods once the CRD has been gone for a minute", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("StellarNode", failure(404));
    await clock.advance(59_000);
    assert.equal(running.discovery.status().source, "stellarnodes");
    await clock.advance(40_000);
    assert.equal(running.discovery.status().source, "endpointslices");
    assert.deepEqual(running.peers(), ["a-0@10.0.0.1:11625", "b-0@10.0.0.2:11625"]);
  });

  it("keeps every validator if the CRD goes while slices can't be read", async (t) => {
    const { clock, api, running } = start(t);
    await clock.advance(1_000);
    api.trouble("StellarNode", failure(404));
    api.trouble("EndpointSlice", failure(503));
    await clock.advance(600_000);
    assert.deepEqual(running.peers(), ["a-0@10.0.0.1:11625", "b-0@10.0.0.2:11625"]);
    assert.ok(running.discovery.age() > 600_000);
  });

  it("has no view while it can't tell which validators are suspended", async (t) => {
    for (const status of [403, 500, 0]) {
      const { clock, running } = start(t, {}, (api) => api.trouble("StellarNode", failure(status)));
      await clock.advance(120_000);
      assert.equal(running.discovery.current(), undefined);
      assert.deepEqual(running.levels("discovery.failed"), [status === 403 ? "warn" : "info"]);
    }
  });

  it("starts with EndpointSlices if the API first fails and then serves no StellarNodes", async (t) => {
    const { clock, api, running } = start(t, {}, (api) => api.trouble("StellarNode", failure(0)));
    await clock.advance(20_000);
    api.trouble("StellarNode", failure(404));
    await clock.advance(30_000);
    assert.equal(running.discovery.status().source, "endpointslices");
  });
});

describe("Discovery with any API failure", () => {
  const steps = fc.record({
    kind: fc.constantFrom("StellarNode", "EndpointSlice", "Namespace"),
    trouble: fc.constantFrom<"none" | "hang" | "silent" | number>(
      "none",
      "hang",
      "silent",
      0,
      401,
      403,
      404,
      410,
      429,
      500,
      503,
    ),
    seconds: fc.integer({ min: 0, max: 90 }),
  });
  // A 403 for namespaces is a valid result: peers in other namespaces then do not count.
  const trouble = steps.filter(({ kind, trouble }) => kind !== "Namespace" || trouble !== 403);

  it("never removes a peer because of errors", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.constantFrom("stellarnodes" as const, "endpointslices" as const),
        fc.array(trouble, { maxLength: 12 }),
        async (discoverySource, troubles) => {
          const clock = new VirtualClock();
          const api = FaultyApi.inMemory(clock);
          api.server.put(namespace("val", "enabled"), namespace("far", "enabled"));
          api.server.put(...validator("a", "10.0.0.1"), ...validator("b", "10.0.0.2", "far"));
          const running = new RunningDiscovery(api, clock, { discoverySource });
          await clock.advance(1_000);
          for (const { kind, trouble, seconds } of troubles) {
            api.trouble(kind, typeof trouble === "number" ? failure(trouble) : trouble);
            await clock.advance(seconds * 1_000);
            assert.equal(running.peers()?.length, 2);
          }
          assert.deepEqual(
            running.events().filter((event) => event === "discovery.changed"),
            [],
          );
          await running.stop();
        },
      ),
      { numRuns: 25 },
    );
  });
});
