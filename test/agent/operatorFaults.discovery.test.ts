import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { explainNobody } from "../../agent/discover/plan/omissions.ts";
import { planPublication, type PublicationPlan } from "../../agent/publish/planPublication.ts";
import { readStoredDocument, type StoredDocument } from "../../agent/publish/readStoredDocument.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import { renderPeers } from "../../lib/contract/renderPeers.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { FaultyApi } from "../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";
import { ApplierAmongCores } from "../../testkit/programs/ApplierAmongCores.ts";
import { objects } from "../../testkit/fixtures/objects.ts";
import { viewOf } from "../../testkit/fixtures/viewOf.ts";
import { RunningDiscovery } from "./discover/RunningDiscovery.ts";
import { makePeer } from "../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../testkit/fixtures/makeStored.ts";

const { namespace, node, slice, endpoint } = objects;

/** Validators v1 to vCOUNT of testnet as the operator makes them, at 10.0.0.1 and on. */
function validators(count: number): { nodes: unknown[]; slices: unknown[] } {
  const names = Array.from({ length: count }, (_, index) => `v${index + 1}`);
  const shape = { namespace: "validators" };
  return {
    nodes: names.map((name) => node(name, shape)),
    slices: names.map((name, index) =>
      slice(name, [endpoint(`10.0.0.${index + 1}`, { pod: `${name}-0` })], shape),
    ),
  };
}

/** Starts a Discovery that finds `v` in pod `v-0`, and waits for its first view. */
async function discover(
  t: TestContext,
): Promise<{ api: FaultyApi; clock: VirtualClock; running: RunningDiscovery }> {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  api.server.put(namespace("val", "enabled"), node("v"), slice("v", [endpoint("10.0.0.1", { pod: "v-0" })]));
  const running = new RunningDiscovery(api, clock);
  t.after(() => running.stop());
  await clock.advance(1_000);
  return { api, clock, running };
}

/** The plan of a new leader that has just seen these peers. */
function planFirst(stored: StoredDocument, peers: readonly Peer[]): PublicationPlan {
  const memory = { epoch: 3, lastHash: undefined, restoredAt: -Infinity, shrink: undefined };
  return planPublication({ stored, view: { peers, age: 0, unchangedFor: 0 }, memory, now: 0 });
}

describe("faults of the operator's own discovery, in discovery", () => {
  it("1: the agent uses the Service NAME that exists, not NAME-service", () => {
    const impostor = slice("v-service", [endpoint("10.9.9.9")]);
    const real = slice("v", [endpoint("10.0.0.1", { pod: "v-0" })]);
    const { peers } = viewOf({ nodes: [node("v")], slices: [impostor, real] });
    assert.deepEqual(
      peers.map((peer) => peer.peerString),
      ["10.0.0.1:11625"],
    );
  });

  it("2: a validator is found without reading pods, whatever their labels", async (t) => {
    const { api, running } = await discover(t);
    assert.deepEqual(running.peers(), ["v@10.0.0.1:11625"]);
    assert.equal(running.discovery.current()?.peers[0]?.pod, "v-0");
    assert.deepEqual(
      new Set(api.calls.map(({ kind }) => kind)),
      new Set(["ConfigMap", "Namespace", "StellarNode", "EndpointSlice"]),
    );
  });

  it("5: the address is the pod's, as in Core's /peers, so a connected peer is not dialed again", async () => {
    const { peers } = viewOf(validators(3));
    const scene = await new ApplierAmongCores({ validators: 3 }).startHealthy();
    scene.publish(peers).run();
    await scene.clock.advance(120_000);
    assert.deepEqual(scene.states(), { v2: "connected", v3: "connected" });
    assert.deepEqual(scene.dialed(), ["10.0.0.3:11625"]);
    await scene.end();
  });

  it("7: files and dials never mix networks, and no validator dials itself", async () => {
    const stranger = [
      node("m", { namespace: "validators", network: "Mainnet" }),
      slice("m", [endpoint("10.0.9.1")], { namespace: "validators" }),
    ];
    const { nodes, slices } = validators(3);
    const { peers } = viewOf({ nodes: [...nodes, stranger[0]], slices: [...slices, stranger[1]] });
    const files = renderPeers(peers);
    assert.equal(files["peers.mainnet.txt"], "10.0.9.1:11625\n");
    assert.doesNotMatch(files["peers.testnet.txt"] ?? "", /10\.0\.9\.1/);
    const scene = await new ApplierAmongCores({ validators: 3 }).startHealthy();
    scene.publish(peers).run();
    await scene.clock.advance(120_000);
    assert.deepEqual(Object.keys(scene.states()), ["v2", "v3"]);
    assert.equal(scene.status().otherNetworks, 1);
    assert.deepEqual(scene.dialed(), ["10.0.0.3:11625"]);
    await scene.end();
  });

  it("8: the list is sorted by namespace and name, so another order of the API causes no write", () => {
    const { nodes, slices } = validators(12);
    const forward = viewOf({ nodes, slices }).peers;
    const backward = viewOf({ nodes: nodes.toReversed(), slices: slices.toReversed() }).peers;
    assert.deepEqual(renderPeers(backward), renderPeers(forward));
    const stored = readStoredDocument(makeStored(forward, "3.1"));
    assert.equal(planFirst(stored, backward).action, "nothing");
  });

  it("9: an API error removes no peer", async (t) => {
    const { api, clock, running } = await discover(t);
    for (const status of [404, 500, 0]) {
      const error = new ApiError({ status, reason: "Failed", message: `status ${status}` });
      for (const kind of ["StellarNode", "EndpointSlice"]) api.trouble(kind, error);
      await clock.advance(45_000);
      assert.deepEqual(running.peers(), ["v@10.0.0.1:11625"]);
    }
  });

  it("9: an empty list is not written at the first check", () => {
    const stored = readStoredDocument(makeStored([makePeer(1), makePeer(2)], "3.1"));
    const plan = planFirst(stored, []);
    assert.deepEqual([plan.action, "reason" in plan && plan.reason], ["withhold", "shrinking"]);
  });

  it("13: a dual-stack Service is listed with IPv4; without IPv4 it is left out with a reason", () => {
    const six = slice("v", [endpoint("fd00::1", { pod: "v-0" })], { addressType: "IPv6", name: "v-six" });
    const four = slice("v", [endpoint("10.0.0.1", { pod: "v-0" })], { name: "v-zfour" });
    const name = slice("v", [endpoint("v.example.com")], { addressType: "FQDN" });
    const of = (...slices: readonly unknown[]): readonly string[] => {
      const { peers, omissions } = viewOf({ nodes: [node("v")], slices });
      return [...peers.map((peer) => peer.peerString), ...omissions.map((omission) => omission.reason)];
    };
    assert.deepEqual(of(six, four), ["10.0.0.1:11625"]);
    assert.deepEqual(of(six), ["ipv6-only"]);
    assert.deepEqual(of(name), ["hostname-only"]);
  });

  it("13: a cluster without IPv4 is named as the reason for an empty list", () => {
    const six = (name: string) =>
      slice(name, [endpoint("fd00::1", { pod: `${name}-0` })], { addressType: "IPv6" });
    const view = viewOf({ nodes: [node("v"), node("w")], slices: [six("v"), six("w")] });
    assert.match(explainNobody(view) ?? "", /^ipv6-only: none of 2 validators can be listed/);
    const mixed = viewOf({
      nodes: [node("v"), node("w")],
      slices: [six("v"), slice("w", [endpoint("10.0.0.1")])],
    });
    assert.equal(explainNobody(mixed), undefined);
    assert.equal(explainNobody(viewOf({ nodes: [node("v")], slices: [] })), undefined);
  });
});
