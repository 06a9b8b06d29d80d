import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { SourceSettings } from "../../../agent/discover/ClusterObserver.ts";
import type { NamespacesStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { RunningDiscovery } from "./RunningDiscovery.ts";

const { namespace, node, slice, endpoint } = objects;
const selected = { "stellar.org/node-type": "Validator", "stellar-network": "testnet" };
const forbidden = new ApiError({ status: 403, reason: "Forbidden", message: "may not list namespaces" });
const down = new ApiError({ status: 503, reason: "ServiceUnavailable", message: "not now" });
const minute = 60_000;

function validator(name: string, namespace: string, ip: string): ReturnType<typeof node>[] {
  const endpoints = [endpoint(ip, { pod: `${name}-0` })];
  return [node(name, { namespace }), slice(name, endpoints, { namespace, labels: selected })];
}

class TwoNamespaces {
  readonly clock = new VirtualClock();
  readonly api = FaultyApi.inMemory(this.clock);
  readonly running: RunningDiscovery;

  /** Creates the agent's enabled namespace `val` and the unlabeled namespace `far`, each with a validator. */
  constructor(t: TestContext, settings: Partial<SourceSettings> = {}, prepare?: (api: FaultyApi) => void) {
    this.api.server.put(namespace("val", "enabled"), namespace("far"));
    this.api.server.put(...validator("a", "val", "10.0.0.1"), ...validator("b", "far", "10.0.0.2"));
    prepare?.(this.api);
    this.running = new RunningDiscovery(this.api, this.clock, settings);
    t.after(() => this.running.stop());
  }

  names(): string | undefined {
    return this.running.discovery
      .current()
      ?.peers.map(({ name }) => name)
      .join();
  }

  omitted(): readonly string[] {
    return this.running.discovery
      .status()
      .omissions.map(({ namespace, name, reason }) => `${namespace}/${name} ${reason}`);
  }

  counted(): NamespacesStatus | null {
    return this.running.discovery.status().namespaces;
  }

  requests(kind: string): number {
    return this.api.calls.filter((call) => call.kind === kind).length;
  }
}

describe("Discovery of enabled namespaces", () => {
  it("counts only namespaces with the label value enabled, and explains omissions", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => {
      api.server.put(namespace("off", "disabled"), namespace("odd", "Enabled"), namespace("near", "enabled"));
      for (const [index, place] of ["off", "odd", "near", "gone"].entries())
        api.server.put(...validator(`c${index}`, place, `10.0.1.${index + 1}`));
    });
    await scene.clock.advance(1_000);
    assert.equal(scene.names(), "c2,a");
    assert.deepEqual(scene.omitted(), [
      "far/b namespace-not-enabled",
      "gone/c3 namespace-not-enabled",
      "odd/c1 namespace-not-enabled",
      "off/c0 namespace-not-enabled",
    ]);
    assert.match(
      scene.running.discovery.status().omissions[0]?.detail ?? "",
      /^namespace far is not enabled: label it peer-discovery\.stellar\.org\/injection=enabled, or set agent\.discovery\.namespaces to all$/,
    );
    assert.deepEqual(scene.counted(), { counted: "enabled", names: ["near", "val"], count: 2 });
  });

  it("does the same with EndpointSlices", async (t) => {
    const scene = new TwoNamespaces(t, { discoverySource: "endpointslices" });
    await scene.clock.advance(1_000);
    assert.equal(scene.names(), "a-0");
    assert.deepEqual(scene.omitted(), ["far/b namespace-not-enabled"]);
  });

  it("updates the view at once when a namespace is enabled or disabled", async (t) => {
    const scene = new TwoNamespaces(t);
    await scene.clock.advance(1_000);
    scene.api.server.put(namespace("far", "enabled"));
    await scene.clock.advance(200);
    assert.equal(scene.names(), "b,a");
    assert.equal(scene.running.changes, 2);
    scene.api.server.put(namespace("far"));
    await scene.clock.advance(200);
    assert.equal(scene.names(), "a");
    assert.deepEqual(scene.omitted(), ["far/b namespace-not-enabled"]);
  });

  it("counts all namespaces without reading any, if configured", async (t) => {
    const scene = new TwoNamespaces(t, { discoveryNamespaces: "all" });
    await scene.clock.advance(1_000);
    assert.equal(scene.names(), "b,a");
    assert.equal(scene.requests("Namespace"), 0);
    assert.deepEqual(scene.counted(), { counted: "all", names: [], count: 0 });
  });

  it("always counts static peers", async (t) => {
    const external = { name: "192.0.2.1:11625", namespace: "", nodeType: "External", network: "" };
    const peer = { ...external, ip: "192.0.2.1", port: 11_625, peerString: "192.0.2.1:11625" };
    const scene = new TwoNamespaces(t, { staticPeers: [peer] });
    await scene.clock.advance(1_000);
    assert.equal(scene.names(), "192.0.2.1:11625,a");
  });

  it("sends one list and one watch in the first half hour, and two watches in two hours", async (t) => {
    const scene = new TwoNamespaces(t);
    await scene.clock.advance(30 * minute);
    assert.equal(scene.requests("Namespace"), 2);
    assert.ok(scene.running.discovery.age() <= 30_000);
    await scene.clock.advance(90 * minute);
    assert.ok(scene.requests("Namespace") <= 4, `${scene.requests("Namespace")} requests in two hours`);
    assert.equal(scene.running.heartbeat.overdue(), 0);
    assert.deepEqual(scene.running.events("warn"), []);
  });
});

describe("Discovery without access to namespaces", () => {
  it("has no view until they are known, and reports the failure", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => api.trouble("Namespace", down));
    await scene.clock.advance(10 * minute);
    assert.equal(scene.running.discovery.current(), undefined);
    assert.equal(scene.running.discovery.age(), Infinity);
    assert.equal(scene.running.discovery.hasFailed(), true);
    assert.equal(scene.counted(), null);
    assert.equal(scene.running.failing.get("Namespace"), true);
    scene.api.trouble("Namespace", "none");
    await scene.clock.advance(minute);
    assert.equal(scene.names(), "a");
    assert.equal(scene.running.failing.get("Namespace"), false);
  });

  it("counts only its own after half a minute of 403s, and logs that once", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => {
      api.server.put(namespace("far", "enabled"));
      api.trouble("Namespace", forbidden);
    });
    await scene.clock.advance(25_000);
    assert.equal(scene.running.discovery.current(), undefined);
    await scene.clock.advance(35_000);
    assert.equal(scene.names(), "a");
    assert.deepEqual(scene.omitted(), ["far/b namespace-not-enabled"]);
    assert.match(
      scene.running.discovery.status().omissions[0]?.detail ?? "",
      /agents can't read namespaces, so only this agent's own, val, counts/,
    );
    assert.deepEqual(scene.counted(), { counted: "own", names: ["val"], count: 1 });
    await scene.clock.advance(20 * minute);
    assert.deepEqual(scene.running.events("warn"), ["discovery.failed", "discovery.failed"]);
    assert.ok(scene.running.discovery.age() <= 30_000);
  });

  it("retries at most twice a minute, and counts all enabled ones once it may", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => {
      api.server.put(namespace("far", "enabled"));
      api.trouble("Namespace", forbidden);
    });
    await scene.clock.advance(5 * minute);
    const before = scene.requests("Namespace");
    await scene.clock.advance(10 * minute);
    assert.ok(scene.requests("Namespace") - before <= 27, `${scene.requests("Namespace") - before} requests`);
    scene.api.trouble("Namespace", "none");
    await scene.clock.advance(30_000);
    assert.equal(scene.names(), "b,a");
    assert.equal(scene.counted()?.counted, "enabled");
  });

  it("does not blame namespaces if everything is refused", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => {
      api.server.put(namespace("far", "enabled"));
      for (const kind of ["Namespace", "StellarNode", "EndpointSlice"]) api.trouble(kind, forbidden);
    });
    await scene.clock.advance(5 * minute);
    for (const kind of ["Namespace", "StellarNode", "EndpointSlice"]) scene.api.trouble(kind, "none");
    for (let passed = 0; passed < minute; passed += 100) {
      await scene.clock.advance(100);
      assert.notEqual(scene.names(), "a");
    }
    assert.equal(scene.names(), "b,a");
  });

  it("keeps the known ones through every other failure", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => api.server.put(namespace("far", "enabled")));
    await scene.clock.advance(1_000);
    for (const status of [0, 401, 404, 410, 429, 500, 503]) {
      scene.api.trouble("Namespace", new ApiError({ status, reason: "Failed", message: `status ${status}` }));
      await scene.clock.advance(2 * minute);
      assert.equal(scene.names(), "b,a", `status ${status}`);
      assert.ok(scene.running.discovery.age() <= 30_000, "the view's age is not that of namespaces");
    }
    assert.deepEqual(scene.running.levels("discovery.failed"), ["info"]);
  });

  it("keeps the known ones while 403s come and go, and if everything is refused", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => api.server.put(namespace("far", "enabled")));
    await scene.clock.advance(1_000);
    for (let round = 0; round < 20; round += 1) {
      scene.api.trouble("Namespace", round % 2 === 0 ? forbidden : down);
      await scene.clock.advance(20_000);
      assert.equal(scene.names(), "b,a");
    }
    for (const kind of ["Namespace", "StellarNode", "EndpointSlice"]) scene.api.trouble(kind, forbidden);
    await scene.clock.advance(10 * minute);
    assert.equal(scene.names(), "b,a");
  });

  it("counts only its own after it lost the right to read them", async (t) => {
    const scene = new TwoNamespaces(t, {}, (api) => api.server.put(namespace("far", "enabled")));
    await scene.clock.advance(1_000);
    scene.api.trouble("Namespace", forbidden);
    await scene.clock.advance(25_000);
    assert.equal(scene.names(), "b,a");
    await scene.clock.advance(35_000);
    assert.equal(scene.names(), "a");
    scene.api.trouble("Namespace", "none");
    await scene.clock.advance(minute);
    assert.equal(scene.names(), "b,a");
    assert.equal(scene.running.events("info").filter((event) => event === "discovery.recovered").length, 1);
  });
});
