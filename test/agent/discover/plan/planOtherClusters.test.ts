import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { planDialing } from "../../../../agent/apply/choose/planDialing.ts";
import { parsePeerDocument } from "../../../../lib/contract/parsePeerDocument.ts";
import { renderPeers } from "../../../../lib/contract/renderPeers.ts";
import { viewOf } from "../../../../testkit/fixtures/viewOf.ts";

const { endpoint, node, slice } = objects;

const service = {
  "stellar.org/node-type": "Validator",
  "stellar-network": "testnet",
};

/**
 * As Cilium writes it for a global Service that both clusters have (cilium 1.19, pkg/clustermesh/endpointslicesync).
 */
function ciliumSlice(cluster: string, addresses: readonly string[], labels = service): unknown {
  return slice(
    "core",
    addresses.map((ip) => endpoint(ip)),
    {
      name: `core-${cluster}-x1`,
      labels: {
        ...labels,
        "endpointslice.kubernetes.io/managed-by": "endpointslice-mesh-controller.cilium.io",
        "multicluster.kubernetes.io/source-cluster": cluster,
      },
    },
  );
}

/** As Submariner writes it (submariner-io/lighthouse, service_endpoint_slices.go; submariner-io/admiral, federate). */
function submarinerSlice(cluster: string, addresses: readonly string[], isOwnCopy = false): unknown {
  const { metadata, ...rest } = slice(
    "",
    addresses.map((ip) => endpoint(ip)),
  );
  const labels = {
    ...service,
    "endpointslice.kubernetes.io/managed-by": "lighthouse-agent.submariner.io",
    "lighthouse.submariner.io/sourceNamespace": "val",
    "multicluster.kubernetes.io/service-name": "core",
    "multicluster.kubernetes.io/source-cluster": cluster,
    ...(!isOwnCopy && { "submariner-io/clusterID": cluster, "submariner-io/originatingNamespace": "val" }),
  };
  return { ...rest, metadata: { ...metadata, name: `core-${cluster}`, labels } };
}

function linkedSlice(cluster: string, name: string, address: string, namespace = "stellar-system"): unknown {
  const target = { kind: "Validator", namespace: "core", name };
  return slice(
    `stellar-peers-${cluster}`,
    [{ addresses: [address], conditions: { ready: true }, targetRef: target }],
    { namespace, labels: { ...service, "peer-discovery.stellar.org/cluster": cluster } },
  );
}

function ownSlice(address: string): unknown {
  return slice("core", [endpoint(address, { pod: "core-0" })], { labels: service });
}

function listed(view: ReturnType<typeof viewOf>): readonly string[] {
  return view.peers
    .map(
      ({ cluster = "here", name, namespace, peerString }) => `${cluster}:${namespace}/${name}@${peerString}`,
    )
    .sort();
}

describe("validators of other clusters", () => {
  it("behind a global Service of Cilium are listed once, with their cluster", () => {
    const slices = [
      ownSlice("10.0.0.1"),
      ciliumSlice("east", ["10.1.0.1"]),
      ciliumSlice("west", ["10.0.0.1"]),
    ];
    const view = viewOf({ slices });
    assert.deepEqual(listed(view), ["east:val/core@10.1.0.1:11625", "here:val/core-0@10.0.0.1:11625"]);
    assert.deepEqual(view.omissions, []);
  });

  it("behind an exported Service of Submariner are listed once, with their cluster", () => {
    const slices = [
      ownSlice("10.0.0.1"),
      submarinerSlice("west", ["10.0.0.1", "10.0.0.9"], true),
      submarinerSlice("east", ["10.1.0.1"]),
    ];
    assert.deepEqual(listed(viewOf({ slices })), [
      "east:val/core@10.1.0.1:11625",
      "here:val/core-0@10.0.0.1:11625",
    ]);
  });

  it("are listed beside StellarNodes, if their Service says that it is a validator's", () => {
    const slices = [
      slice("core", [endpoint("10.0.0.1", { pod: "core-0" })]),
      ciliumSlice("east", ["10.1.0.1"]),
      ciliumSlice("north", ["10.2.0.1"], { ...service, "stellar.org/node-type": "Horizon" }),
      ciliumSlice("south", ["10.3.0.1"], { ...service, "stellar.org/node-type": "" }),
    ];
    assert.deepEqual(listed(viewOf({ nodes: [node("core")], slices })), [
      "east:val/core@10.1.0.1:11625",
      "here:val/core@10.0.0.1:11625",
    ]);
  });

  it("are listed once for each linked cluster and each namespace that has them", () => {
    const slices = [
      ciliumSlice("east", ["10.1.0.1"]),
      ciliumSlice("north", ["10.1.0.1"]),
      linkedSlice("east", "alpha", "10.1.0.1"),
      linkedSlice("west", "zeta", "10.1.0.1"),
    ];
    assert.deepEqual(listed(viewOf({ slices })), [
      "east:core/alpha@10.1.0.1:11625",
      "north:val/core@10.1.0.1:11625",
      "west:core/zeta@10.1.0.1:11625",
    ]);
  });

  it("neither displace one of this cluster nor are displaced by it", () => {
    const view = viewOf({ slices: [ownSlice("10.0.0.1"), linkedSlice("east", "alpha", "10.0.0.1")] });
    assert.deepEqual(listed(view), ["east:core/alpha@10.0.0.1:11625", "here:val/core-0@10.0.0.1:11625"]);
    assert.deepEqual(view.omissions, []);
  });

  it("stay when others claim their address, for any network and with or without a pod", () => {
    const slices = [linkedSlice("east", "alpha", "198.51.100.7"), ciliumSlice("east", ["198.51.100.7"])];
    const before = listed(viewOf({ slices }));
    const pod = slice("x", [endpoint("10.0.0.9", { pod: "x-0" })], { namespace: "mallory" });
    const fake = slice("x", [endpoint("198.51.100.7", { pod: "x-0" })], { namespace: "mallory" });
    for (const network of ["testnet", "futurenet"])
      for (const [advertise, claims] of [
        ["198.51.100.7:11625", []],
        ["198.51.100.7:11625", [pod]],
        ["pod", [fake]],
      ] as const) {
        const nodes = [node("x", { namespace: "mallory", network, advertise })];
        const view = viewOf({ nodes, slices: [...slices, ...claims] });
        assert.deepEqual(listed(view), [...before, "here:mallory/x@198.51.100.7:11625"].sort());
        assert.deepEqual(
          [...(view.podAddresses ?? [])],
          [],
          "their connections are not those of the claimant's pod",
        );
      }
  });

  it("stay when a linked cluster claims their address for another network", () => {
    const other = linkedSlice("west", "zeta", "198.51.100.7") as { readonly metadata: object };
    const labels = {
      ...service,
      "stellar-network": "futurenet",
      "peer-discovery.stellar.org/cluster": "west",
    };
    const slices = [
      linkedSlice("east", "alpha", "198.51.100.7"),
      { ...other, metadata: { ...other.metadata, labels } },
    ];
    assert.ok(listed(viewOf({ slices })).includes("east:core/alpha@198.51.100.7:11625"));
  });

  it("are not those that Submariner's broker keeps for all clusters", () => {
    const { metadata, ...rest } = submarinerSlice("east", ["10.1.0.1"]) as { readonly metadata: object };
    const kept = { ...rest, metadata: { ...metadata, namespace: "submariner-k8s-broker" } };
    assert.deepEqual(viewOf({ slices: [ownSlice("10.0.0.1"), kept] }).peers.length, 1);
  });

  it("are listed once if a multi-cluster Service shows what a linked cluster lists", () => {
    const { metadata, ...rest } = ciliumSlice("east", ["10.1.0.1"]) as { readonly metadata: object };
    const labels = {
      ...service,
      "kubernetes.io/service-name": "alpha",
      "multicluster.kubernetes.io/source-cluster": "east",
    };
    const copy = { ...rest, metadata: { ...metadata, namespace: "core", labels } };
    const linked = linkedSlice("east", "alpha", "10.1.0.1");
    assert.deepEqual(viewOf({ slices: [copy, linked] }).peers, viewOf({ slices: [linked] }).peers);
  });

  it("count as one namespace behind its Services, however many clusters these name", () => {
    const honest = Array.from({ length: 20 }, (_, index) =>
      slice(`core${index}`, [endpoint(`10.0.0.${index + 1}`, { pod: `core${index}-0` })], {
        labels: service,
      }),
    );
    const strangers = Array.from({ length: 100 }, (_, index) =>
      slice(`s${index}`, [endpoint(`10.9.0.${index + 1}`)], {
        namespace: "mallory",
        labels: { ...service, "multicluster.kubernetes.io/source-cluster": `c${index}` },
      }),
    );
    const { peers } = viewOf({ slices: [...honest, ...strangers] });
    const result = parsePeerDocument({ ...renderPeers(peers), revision: "1.1" });
    assert.ok(result.ok && result.document.peers.length === 120);
    for (const list of [peers, result.document.peers])
      for (const self of list.filter(({ namespace }) => namespace === "val")) {
        const others = list.filter((peer) => peer !== self);
        const dialed = planDialing({ self, others, maxDialed: 8 });
        assert.ok(dialed.filter(({ namespace }) => namespace === "mallory").length <= 4, self.name);
      }
  });

  it("count although their namespace is not enabled, but only beside the list", () => {
    const counted = { which: "enabled", names: new Set(["val"]) } as const;
    const slices = [
      linkedSlice("east", "alpha", "10.1.0.1"),
      linkedSlice("east", "forged", "10.1.0.2", "mallory"),
    ];
    const view = viewOf({ slices, counted });
    assert.deepEqual(listed(view), ["east:core/alpha@10.1.0.1:11625"]);
    assert.deepEqual(
      view.omissions.map(({ reason }) => reason),
      ["namespace-not-enabled"],
    );
  });
});
