import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { RunningDiscovery } from "./RunningDiscovery.ts";

const { balancer, endpoint, namespace, node, slice } = objects;
const minute = 60_000;

function open(t: TestContext) {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  api.server.put(namespace("val", "enabled"), node("a"), slice("a", [endpoint("10.0.0.1", { pod: "a-0" })]));
  api.server.put(balancer("a", { port: 21_625, ingress: [{ ip: "203.0.113.1" }] }));
  const running = new RunningDiscovery(api, clock);
  t.after(() => running.stop());
  const requests = (): number => api.calls.filter(({ kind }) => kind === "Service").length;
  return { api, clock, running, requests };
}

describe("Discovery of load balancers", () => {
  it("reads no Service until a validator advertises its load balancer", async (t) => {
    const { api, clock, requests, running } = open(t);
    await clock.advance(10 * minute);
    assert.deepEqual([running.peers(), requests()], [["a@10.0.0.1:11625"], 0]);
    api.server.put(node("a", { advertise: "external" }));
    await clock.advance(1_000);
    assert.deepEqual(running.peers(), ["a@203.0.113.1:21625"]);
    api.server.put(balancer("a", { port: 21_625, ingress: [{ ip: "203.0.113.2" }] }));
    await clock.advance(1_000);
    assert.deepEqual(running.peers(), ["a@203.0.113.2:21625"]);
    assert.equal(requests(), 2, "one list and one watch");
    api.server.put(node("a"));
    await clock.advance(70 * minute);
    assert.deepEqual([running.peers(), requests()], [["a@10.0.0.1:11625"], 2]);
  });

  it("keeps a first view back until they are known, so that no validator leaves the list", async (t) => {
    const { api, clock, running } = open(t);
    api.server.put(node("a", { advertise: "external" }));
    api.trouble("Service", new ApiError({ status: 503, reason: "ServiceUnavailable", message: "not now" }));
    await clock.advance(minute);
    assert.equal(running.peers(), undefined);
    api.trouble("Service", "none");
    await clock.advance(minute);
    assert.deepEqual(running.peers(), ["a@203.0.113.1:21625"]);
  });

  it("reports no failure of theirs once no validator advertises its load balancer", async (t) => {
    const { api, clock, running } = open(t);
    api.server.put(node("a", { advertise: "external" }));
    await clock.advance(minute);
    api.trouble("Service", new ApiError({ status: 503, reason: "ServiceUnavailable", message: "not now" }));
    await clock.advance(minute);
    assert.equal(running.failing.get("Service"), true);
    api.server.put(node("a"));
    await clock.advance(minute);
    assert.equal(running.failing.get("Service"), false);
    assert.deepEqual(running.discovery.status().failures, {});
  });

  it("does without them if Services may not be read", async (t) => {
    const { api, clock, running } = open(t);
    api.server.put(node("a", { advertise: "external" }), node("b"), slice("b", [endpoint("10.0.0.2")]));
    api.trouble("Service", new ApiError({ status: 403, reason: "Forbidden", message: "may not" }));
    await clock.advance(2 * minute);
    assert.deepEqual(running.peers(), ["b@10.0.0.2:11625"]);
    assert.equal(running.discovery.status().omissions[0]?.reason, "no-external-ip");
  });
});
