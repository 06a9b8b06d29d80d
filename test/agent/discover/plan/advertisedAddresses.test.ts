import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { planPeers } from "../../../../agent/discover/plan/planPeers.ts";
import { readEndpointSlice } from "../../../../agent/discover/read/readEndpointSlice.ts";
import { readLoadBalancer } from "../../../../agent/discover/read/readLoadBalancer.ts";
import { readStellarNode } from "../../../../agent/discover/read/readStellarNode.ts";
import type { PeerView } from "../../../../agent/PeerView.ts";
import { isNamed } from "../../../../lib/contract/Peer.ts";
import { staticPeers } from "../../../../lib/contract/settings/staticPeers.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { viewOf } from "../../../../testkit/fixtures/viewOf.ts";

const { balancer, endpoint, node, slice } = objects;

const testnet = { "stellar-network": "Testnet", "stellar.org/node-type": "Validator" };

const advertise = "peer-discovery.stellar.org/advertise-address";

function addresses({ named = [], peers }: PeerView): readonly string[] {
  return [...peers, ...named].map(({ name, peerString }) => `${name}@${peerString}`);
}

function reasons({ omissions }: PeerView): Readonly<Record<string, string>> {
  return Object.fromEntries(omissions.map(({ name, reason }) => [name, reason]));
}

/** The slice of a Service with the pod `a-0`. */
function sliceOfA(service: string, labels: Readonly<Record<string, string>> = {}): unknown {
  return slice(service, [endpoint("10.0.0.1", { pod: "a-0" })], { labels });
}

describe("the advertised address of a StellarNode", () => {
  const external = node("a", { advertise: "external" });

  it("may have its own port", () => {
    const slices = [sliceOfA("a")];
    const at = (text: string): PeerView => viewOf({ nodes: [node("a", { advertise: text })], slices });
    assert.deepEqual(addresses(at("198.51.100.1:21625")), ["a@198.51.100.1:21625"]);
    for (const wrong of ["198.51.100.1:0", "198.51.100.1:", "198.51.100.1:1:1", "a.example:11625"])
      assert.deepEqual(reasons(at(wrong)), { a: "bad-advertise-address" });
  });

  it("is the address and the port of the load balancer in front of its pod, whatever the Service is called", () => {
    for (const service of ["a", "a-public"]) {
      const services = [
        balancer(service, { port: 21_625, ingress: [{ ip: "203.0.113.1" }] }),
        balancer("other", { ingress: [{ ip: "203.0.113.9" }] }),
        balancer(service, { namespace: "far", ingress: [{ ip: "203.0.113.8" }] }),
      ];
      const slices = [sliceOfA("a"), sliceOfA("a-public"), slice("other", [endpoint("10.0.0.9")])];
      assert.deepEqual(addresses(viewOf({ nodes: [external], slices, services })), ["a@203.0.113.1:21625"]);
    }
  });

  it("is that of the first load balancer by name if several are in front of its pod", () => {
    const named = ["c-public", "a", "b-public"];
    const services = named.map((name, index) =>
      balancer(name, { ingress: [{ ip: `203.0.113.${index + 1}` }] }),
    );
    const pods = [endpoint("10.0.0.1", { pod: "a-0" })];
    const slices = ["a", "c-public", "b-public"].map((name) => slice(name, pods));
    const at = (count: number): readonly string[] =>
      addresses(viewOf({ nodes: [external], slices, services: services.toSpliced(count) }));
    assert.deepEqual([1, 2, 3].map(at), [
      ["a@203.0.113.1:11625"],
      ["a@203.0.113.2:11625"],
      ["a@203.0.113.2:11625"],
    ]);
    assert.deepEqual(addresses(viewOf({ nodes: [external], slices, services: services.toSpliced(1, 1) })), [
      "a@203.0.113.3:11625",
    ]);
  });

  it("is found without scanning all pods again for each StellarNode", () => {
    const services = Array.from({ length: 20 }, (_, index) =>
      balancer(`lb${index}`, { ingress: [{ ip: "203.0.113.1" }] }),
    );
    const readsFor = (count: number): number => {
      let reads = 0;
      const counting = Array.from({ length: 20 }, (_, index) => {
        const observed = readEndpointSlice(slice(`lb${index}`, [endpoint("10.0.0.1", { pod: "a-0" })]));
        assert.ok(observed);
        const { endpoints } = observed;
        return Object.defineProperty({ ...observed }, "endpoints", { get: () => ((reads += 1), endpoints) });
      });
      const nodes = Array.from({ length: count }, (_, index) => node(`n${index}`, { advertise: "external" }));
      planPeers({
        nodes: nodes.map(readStellarNode).filter((each) => each !== undefined),
        slices: counting,
        selected: new Set(),
        loadBalancers: services.map(readLoadBalancer).filter((each) => each !== undefined),
        counted: { which: "all" },
        loopbackPeers: false,
        staticPeers: [],
        peersNamespace: "stellar-system",
        ownNamespace: "",
      });
      return reads;
    };
    assert.equal(readsFor(50), readsFor(1));
  });

  it("is status.externalIp without a load balancer", () => {
    const nodes = [node("a", { advertise: "external", status: { externalIp: "203.0.113.7" } })];
    const view = viewOf({ nodes, slices: [sliceOfA("a")], services: [balancer("a")] });
    assert.deepEqual(addresses(view), ["a@203.0.113.7:11625"]);
    assert.deepEqual(reasons(viewOf({ nodes: [external], slices: [sliceOfA("a")] })), {
      a: "no-external-ip",
    });
  });

  it("is dialed but not listed if the load balancer has only a hostname", () => {
    const services = [balancer("a", { port: 443, ingress: [{ hostname: "lb.example" }] })];
    const view = viewOf({ nodes: [external], slices: [sliceOfA("a")], services });
    assert.deepEqual([view.peers, addresses(view)], [[], ["a@lb.example:443"]]);
    assert.deepEqual(reasons(view), { a: "hostname-only" });
    assert.match(view.omissions[0]?.detail ?? "", /only a hostname, lb\.example: agents dial it/);
  });

  it("comes with its pod's own, unless several validators claim it", () => {
    const advertising = (name: string): unknown => node(name, { advertise: "203.0.113.1" });
    const slices = [sliceOfA("a"), slice("b", [endpoint("10.0.0.2", { pod: "b-0" })])];
    const { podAddresses } = viewOf({ nodes: [advertising("a"), node("b")], slices });
    assert.deepEqual([...(podAddresses ?? [])], [["203.0.113.1:11625", "10.0.0.1:11625"]]);
    const contested = viewOf({ nodes: [advertising("a"), advertising("b")], slices });
    assert.deepEqual([...(contested.podAddresses ?? [])], []);
    const [fixed] = staticPeers().parse("203.0.113.1:11625") ?? [];
    assert.ok(fixed && !isNamed(fixed));
    const claimed = viewOf({ nodes: [advertising("a")], slices, staticPeers: [fixed] });
    assert.deepEqual([...(claimed.podAddresses ?? [])], []);
    const known = viewOf({ nodes: [advertising("a")], slices, staticPeers: [fixed], ownNamespace: "val" });
    assert.deepEqual(known.podAddresses, podAddresses, "for agents of the same namespace");
  });

  it("comes with its pod's own, even if validators without a pod claim it", () => {
    const advertising = (namespace: string): unknown => node("a", { namespace, advertise: "203.0.113.1" });
    const nodes = [advertising("mallory"), advertising("val"), advertising("zoe")];
    const { podAddresses } = viewOf({ nodes, slices: [sliceOfA("a")] });
    assert.deepEqual([...(podAddresses ?? [])], [["203.0.113.1:11625", "10.0.0.1:11625"]]);
    const six = slice("a", [endpoint("fd00::1")], { namespace: "zoe", addressType: "IPv6" });
    const hidden = viewOf({ nodes, slices: [sliceOfA("a"), six] });
    assert.deepEqual([...(hidden.podAddresses ?? [])], [], "one with an IPv6 pod may be who answers there");
  });
});

describe("the advertised address of a Service", () => {
  it("may have a port, after an underscore in the label", () => {
    const labels = { ...testnet, [advertise]: "198.51.100.1_21625" };
    assert.deepEqual(addresses(viewOf({ slices: [sliceOfA("core", labels)] })), ["a-0@198.51.100.1:21625"]);
  });

  it("is its own load balancer's", () => {
    const labels = { ...testnet, [advertise]: "external" };
    const services = [balancer("core", { port: 21_625, ingress: [{ ip: "203.0.113.1" }] })];
    const slices = [sliceOfA("core", labels)];
    assert.deepEqual(addresses(viewOf({ slices, services })), ["a-0@203.0.113.1:21625"]);
    assert.deepEqual(reasons(viewOf({ slices, services: [balancer("core")] })), { core: "no-external-ip" });
  });

  it("is that of its first pod by name, and the others are listed at their own", () => {
    const labels = { ...testnet, [advertise]: "203.0.113.1" };
    const listed = (...pods: readonly (readonly [string, string])[]): readonly string[] => {
      const endpoints = pods.map(([pod, ip]) => endpoint(ip, { pod, ready: pod !== "core-0" }));
      return addresses(viewOf({ slices: [slice("core", endpoints, { labels })] }));
    };
    const others = [
      ["core-1", "10.0.0.2"],
      ["core-2", "10.0.0.3"],
    ] as const;
    const expected = ["core-0@203.0.113.1:11625", "core-1@10.0.0.2:11625", "core-2@10.0.0.3:11625"];
    assert.deepEqual(listed(["core-0", "10.0.0.1"], ...others), expected);
    assert.deepEqual(listed(["core-0", "10.0.0.9"], ...others), expected, "after a restart");
  });
});

describe("a pod behind Services of two networks", () => {
  const futurenet = { ...testnet, "stellar-network": "Futurenet" };

  it("is left out with the reason", () => {
    const view = viewOf({ slices: [sliceOfA("a", testnet), sliceOfA("b", futurenet)] });
    assert.deepEqual([view.peers, reasons(view)], [[], { "a-0": "two-networks" }]);
    assert.match(
      view.omissions[0]?.detail ?? "",
      /^a-0 is behind Services of two networks, futurenet and testnet/,
    );
  });

  it("does not concern other pods, or one that moved from one address to another", () => {
    const other = slice("c", [endpoint("10.0.0.3", { pod: "c-0" })], { labels: futurenet });
    const former = slice("b", [endpoint("10.0.0.7", { pod: "a-0" })], { labels: futurenet });
    const slices = [sliceOfA("a", testnet), former, other];
    const view = viewOf({ slices });
    assert.equal(view.peers.length, 2);
    assert.deepEqual(view.omissions, []);
  });

  it("is left out if two StellarNodes have it", () => {
    const nodes = [node("a"), node("b", { network: "futurenet" })];
    const slices = nodes.map(({ metadata: { name = "" } }) => slice(name, [endpoint("10.0.0.1")]));
    const view = viewOf({ nodes, slices });
    assert.deepEqual([view.peers, reasons(view)], [[], { a: "two-networks", b: "two-networks" }]);
  });
});
