import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { isNamed, type Peer } from "../../../../lib/contract/Peer.ts";
import { renderPeers } from "../../../../lib/contract/renderPeers.ts";
import { staticPeers } from "../../../../lib/contract/settings/staticPeers.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { viewOf } from "../../../../testkit/fixtures/viewOf.ts";

const { node, slice, endpoint } = objects;

function parseStaticPeers(text: string, loopbackPeers = false): readonly Peer[] | undefined {
  return staticPeers(loopbackPeers)
    .parse(text)
    ?.filter((peer) => !isNamed(peer));
}

function listed(view: ReturnType<typeof viewOf>): string[] {
  return view.peers.map((peer) => `${peer.namespace}/${peer.name}@${peer.peerString}`);
}

function reasons(view: ReturnType<typeof viewOf>): Record<string, string> {
  return Object.fromEntries(view.omissions.map(({ name, reason }) => [name, reason]));
}

describe("planPeers from StellarNodes", () => {
  it("lists a validator with its pod's address, its Service's peer port, its network and its pod", () => {
    const { omissions, peers } = viewOf({
      nodes: [node("a")],
      slices: [slice("a", [endpoint("10.0.0.1", { pod: "a-0" })])],
    });
    assert.deepEqual(omissions, []);
    assert.deepEqual(peers, [
      {
        name: "a",
        namespace: "val",
        nodeType: "Validator",
        ip: "10.0.0.1",
        port: 11_625,
        peerString: "10.0.0.1:11625",
        network: "testnet",
        networkPassphrase: "Test SDF Network ; September 2015",
        pod: "a-0",
      },
    ]);
  });

  it("ignores the letter case of the node type, and omits other types", () => {
    const view = viewOf({
      nodes: [
        node("a", { nodeType: "VALIDATOR" }),
        node("b", { nodeType: "validator" }),
        node("h", { nodeType: "Horizon" }),
      ],
      slices: ["a", "b", "h"].map((name, index) => slice(name, [endpoint(`10.0.0.${index + 1}`)])),
    });
    assert.deepEqual(listed(view), ["val/a@10.0.0.1:11625", "val/b@10.0.0.2:11625"]);
    assert.equal(view.peers[0]?.nodeType, "Validator");
    assert.deepEqual(reasons(view), { h: "not-a-validator" });
  });

  it("lists unready pods, but no terminating ones", () => {
    const view = viewOf({
      nodes: [node("a"), node("b")],
      slices: [
        slice("a", [endpoint("10.0.0.1", { ready: false })]),
        slice("b", [endpoint("10.0.0.2", { terminating: true })]),
      ],
    });
    assert.deepEqual(listed(view), ["val/a@10.0.0.1:11625"]);
    assert.deepEqual(reasons(view), { b: "terminating" });
  });

  it("replaces a terminating pod with its successor behind the same Service", () => {
    const endpoints = [
      endpoint("10.0.0.1", { terminating: true, pod: "a-0" }),
      endpoint("10.0.0.9", { pod: "a-0" }),
    ];
    assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices: [slice("a", endpoints)] })), [
      "val/a@10.0.0.9:11625",
    ]);
  });

  it("has a reason for every omitted StellarNode", () => {
    const view = viewOf({
      nodes: [
        node("bare", { network: null }),
        node("empty"),
        node("host"),
        node("none"),
        node("noport"),
        node("resting", { suspended: true }),
        node("six"),
        { metadata: { name: "nothing", namespace: "val" } },
      ],
      slices: [
        slice("empty", null),
        slice("host", [endpoint("a.example")], { addressType: "FQDN" }),
        slice("noport", [endpoint("10.0.0.3")], { ports: [{ name: "http", port: 11_626 }] }),
        slice("resting", [endpoint("10.0.0.4")]),
        slice("six", [endpoint("fd00::1")], { addressType: "IPv6" }),
      ],
    });
    assert.deepEqual(view.peers, []);
    assert.deepEqual(reasons(view), {
      bare: "no-network",
      empty: "no-address",
      host: "hostname-only",
      none: "no-service",
      noport: "no-peer-port",
      nothing: "not-a-validator",
      resting: "suspended",
      six: "ipv6-only",
    });
    for (const omission of view.omissions) assert.notEqual(omission.detail, "");
  });

  it("uses the IPv4 slice of a dual-stack Service, in any order", () => {
    const six = slice("a", [endpoint("fd00::1", { pod: "a-0" })], { addressType: "IPv6", name: "a-1" });
    const four = slice("a", [endpoint("10.0.0.1", { pod: "a-0" })], { name: "a-2" });
    for (const slices of [
      [six, four],
      [four, six],
    ]) {
      const view = viewOf({ nodes: [node("a")], slices });
      assert.deepEqual(listed(view), ["val/a@10.0.0.1:11625"]);
      assert.deepEqual(view.omissions, []);
    }
  });

  it("uses only the Service with the node's name in its namespace", () => {
    const slices = [
      slice("a", [endpoint("10.0.0.1")]),
      slice("a", [endpoint("10.0.0.2")], { namespace: "other" }),
      slice("a-headless", [endpoint("10.0.0.3")]),
      slice("a-service", [endpoint("10.0.0.4")]),
    ];
    assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices })), ["val/a@10.0.0.1:11625"]);
  });

  it("lists a pod once if two slices of its Service have it", () => {
    const slices = ["a-1", "a-2"].map((name) => slice("a", [endpoint("10.0.0.1", { pod: "a-0" })], { name }));
    assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices })), ["val/a@10.0.0.1:11625"]);
  });

  it("uses a pod's latest address if two slices of its Service differ", () => {
    const stale = slice("a", [endpoint("10.0.0.1", { pod: "a-0" })], { name: "a-1", resourceVersion: "99" });
    const fresh = slice("a", [endpoint("10.0.0.9", { pod: "a-0" })], { name: "a-2", resourceVersion: "100" });
    for (const slices of [
      [stale, fresh],
      [fresh, stale],
    ])
      assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices })), ["val/a@10.0.0.9:11625"]);
  });

  it("lists a validator once, at its current pod, however many pods its Service selects", () => {
    const names = Array.from({ length: 100 }, (_, index) => `v${index}`).sort();
    const pods = Array.from({ length: 9 }, (_, index) => endpoint(`10.0.0.${index}`, { pod: `p${index}` }));
    const slices = names.flatMap((name) => [
      slice(name, pods, { name: `${name}-1`, resourceVersion: "99" }),
      slice(name, [endpoint("10.0.0.9", { pod: `${name}-0` })], {
        name: `${name}-2`,
        resourceVersion: "100",
      }),
    ]);
    const view = viewOf({ nodes: names.map((name) => node(name)), slices });
    assert.deepEqual(
      listed(view),
      names.map((name) => `val/${name}@10.0.0.9:11625`),
    );
    assert.deepEqual(view.omissions, []);
    assert.deepEqual(viewOf({ nodes: names.map((name) => node(name)), slices: slices.toReversed() }), view);
  });

  it("lists the validator's own pod, not a read replica or a Job that its Service also selects", () => {
    for (const other of ["a-read-0", "a-snap-push-x7k2p"]) {
      const pods = [endpoint("10.0.0.2", { pod: other }), endpoint("10.0.0.9", { pod: "a-0", ready: false })];
      assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices: [slice("a", pods)] })), [
        "val/a@10.0.0.9:11625",
      ]);
      const alone = viewOf({ nodes: [node("a")], slices: [slice("a", pods.slice(0, 1))] });
      assert.deepEqual([alone.peers, alone.omissions[0]?.reason], [[], "no-address"]);
    }
  });

  it("finds a pod through another Service of its namespace where the operator makes none", () => {
    const pods = ["a-0", "b-0", "c-read-0"].map((pod, index) => endpoint(`10.0.0.${index + 1}`, { pod }));
    const nodes = ["a", "b", "c"].map((name) => node(name));
    const emptied = slice("b", []);
    const shared = slice("stellar-validators", pods);
    const view = viewOf({ nodes, slices: [emptied, shared] });
    assert.deepEqual(listed(view), ["val/a@10.0.0.1:11625", "val/b@10.0.0.2:11625"]);
    assert.deepEqual(
      view.omissions.map(({ name, reason }) => `${name} ${reason}`),
      ["c no-service"],
    );
    const admin = slice("a", pods.slice(0, 1), { ports: [{ name: "http", port: 11_626 }] });
    const readers = slice("b", pods.slice(2));
    const ipv6 = slice("a", [endpoint("2001:db8::1", { pod: "a-0" })], { name: "a-6", addressType: "IPv6" });
    assert.deepEqual(viewOf({ nodes, slices: [admin, readers, ipv6, shared] }).peers, view.peers);
    const elsewhere = slice("stellar-validators", pods, { namespace: "two" });
    const metrics = slice("metrics", pods, { ports: [{ name: "http", port: 11_626 }] });
    assert.deepEqual(viewOf({ nodes, slices: [elsewhere, metrics] }).peers, []);
  });

  it("lists the pod to which a blue/green upgrade has moved the validator", () => {
    const pods = ["a-read-0", "a-green-0"].map((pod, index) => endpoint(`10.0.0.${index}`, { pod }));
    assert.deepEqual(listed(viewOf({ nodes: [node("a")], slices: [slice("a", pods)] })), [
      "val/a@10.0.0.1:11625",
    ]);
  });

  it("knows the latest address of the pod behind an advertised one", () => {
    const gone = slice("a", [endpoint("10.0.0.1", { pod: "a-0" })], { name: "a-1", resourceVersion: "99" });
    const here = slice("a", [endpoint("10.0.0.9", { pod: "a-0" })], {
      name: "a-2",
      resourceVersion: "100",
    });
    const view = viewOf({ nodes: [node("a", { advertise: "198.51.100.9" })], slices: [gone, here] });
    assert.deepEqual([...(view.podAddresses ?? [])], [["198.51.100.9:11625", "10.0.0.9:11625"]]);
  });

  it("separates hostNetwork pods that share an address", () => {
    const ports = (port: number): unknown => [{ name: "peer", port, protocol: "TCP" }];
    const view = viewOf({
      nodes: [node("a"), node("b")],
      slices: [
        slice("a", [endpoint("192.168.1.5")], { ports: ports(11_625) }),
        slice("b", [endpoint("192.168.1.5")], { ports: ports(11_635) }),
      ],
    });
    assert.deepEqual(listed(view), ["val/a@192.168.1.5:11625", "val/b@192.168.1.5:11635"]);
  });

  it("separates namespaces and networks", () => {
    const view = viewOf({
      nodes: [node("a"), node("a", { namespace: "two", network: "Mainnet" })],
      slices: [slice("a", [endpoint("10.0.0.1")]), slice("a", [endpoint("10.0.0.2")], { namespace: "two" })],
    });
    assert.deepEqual(
      view.peers.map(({ namespace, network }) => [namespace, network]),
      [
        ["two", "mainnet"],
        ["val", "testnet"],
      ],
    );
  });

  it("separates private networks that the operator calls by the same name", () => {
    const names = ["a", "b", "c", "d", "e", "f"];
    const view = viewOf({
      nodes: [
        node("a", { network: "custom", passphrase: "Harbour ; 2026" }),
        node("b", { network: { Custom: "custom" }, passphrase: "Harbour ; 2026" }),
        node("c", { network: "custom", passphrase: "Lagoon ; 2026" }),
        node("d", { network: "custom", passphraseSecretRef: "passphrase" }),
        node("e", { network: "custom", passphrase: "Harbour ; 2026", passphraseSecretRef: "passphrase" }),
        node("f", { network: "custom", passphrase: "Test SDF Network ; September 2015" }),
      ],
      slices: names.map((name, index) => slice(name, [endpoint(`10.0.0.${index + 1}`)])),
    });
    const harbour = ["custom-607dc6fbc5aafffe", "Harbour ; 2026"];
    assert.deepEqual(
      view.peers.map(({ network, networkPassphrase }) => [network, networkPassphrase]),
      [
        harbour,
        harbour,
        ["custom-d77a29cc1445ec71", "Lagoon ; 2026"],
        ["custom", undefined],
        ["custom", undefined],
        ["testnet", "Test SDF Network ; September 2015"],
      ],
    );
  });

  it("advertises exactly what is asked for: the pod, the external address or a given one", () => {
    const external = { externalIp: "203.0.113.7" };
    const names = ["pod", "external", "given", "unset", "hostname", "wrong", "nobody"];
    const view = viewOf({
      nodes: [
        node("pod", { advertise: "pod", status: external }),
        node("external", { advertise: "External", status: external }),
        node("given", { advertise: "198.51.100.9" }),
        node("unset", { advertise: "external" }),
        node("hostname", { advertise: "external", status: { externalIp: "lb.example" } }),
        node("wrong", { advertise: "fd00::1" }),
        node("nobody", { advertise: "0.0.0.0" }),
        node("bare", { advertise: "198.51.100.10" }),
      ],
      slices: names.map((name, index) => slice(name, [endpoint(`10.0.0.${index + 1}`)])),
    });
    assert.deepEqual(listed(view), [
      "val/bare@198.51.100.10:11625",
      "val/external@203.0.113.7:11625",
      "val/given@198.51.100.9:11625",
      "val/pod@10.0.0.1:11625",
    ]);
    assert.deepEqual(reasons(view), {
      hostname: "hostname-only",
      nobody: "special-address",
      unset: "no-external-ip",
      wrong: "bad-advertise-address",
    });
  });

  it("omits addresses that can't belong to another host, from any source", () => {
    const special = [
      "127.0.0.1",
      "127.9.9.9",
      "169.254.169.254",
      "0.0.0.0",
      "0.1.2.3",
      "224.0.0.1",
      "239.1.1.1",
    ];
    for (const ip of [...special, "255.255.255.255"]) {
      const nodes = [
        node("advertised", { advertise: ip }),
        node("external", { advertise: "external", status: { externalIp: ip } }),
        node("pod"),
        node("two"),
      ];
      const slices = [
        slice("pod", [endpoint(ip)]),
        slice("two", [endpoint(ip), endpoint("10.0.0.2", { pod: "two-0" })]),
      ];
      const view = viewOf({ nodes, slices });
      assert.deepEqual(listed(view), ["val/two@10.0.0.2:11625"]);
      const reason = "special-address";
      assert.deepEqual(reasons(view), { advertised: reason, external: reason, pod: reason });
      for (const { detail } of view.omissions)
        assert.match(detail, new RegExp(`: ${ip} is an? |: ${ip} is the `));
      const labels = { "stellar-network": "Testnet" };
      const labeled = slice("two", [endpoint(ip), endpoint("10.0.0.2", { pod: "two-0" })], { labels });
      assert.deepEqual(listed(viewOf({ slices: [labeled] })), ["val/two-0@10.0.0.2:11625"]);
      assert.equal(parseStaticPeers(`${ip}:11625`), undefined);
    }
  });

  it("lists addresses in 240.0.0.0/4, which some clouds give to pods", () => {
    const view = viewOf({ nodes: [node("a")], slices: [slice("a", [endpoint("240.10.0.1")])] });
    assert.deepEqual(listed(view), ["val/a@240.10.0.1:11625"]);
  });

  it("lists loopback addresses, but no other special ones, if all validators share one machine", () => {
    const slices = [slice("a", [endpoint("127.0.0.1")]), slice("b", [endpoint("169.254.0.1")])];
    const view = viewOf({ nodes: [node("a"), node("b")], slices, loopbackPeers: true });
    assert.deepEqual(listed(view), ["val/a@127.0.0.1:11625"]);
    assert.equal(parseStaticPeers("127.0.0.1:11625", true)?.length, 1);
    assert.equal(parseStaticPeers("169.254.0.1:11625", true), undefined);
  });

  it("lists static peers without a network, even if another entry claims their address", () => {
    const view = viewOf({
      nodes: [node("a", { advertise: "192.0.2.2", network: "zz" })],
      staticPeers: parseStaticPeers("192.0.2.2:11625") ?? [],
    });
    assert.deepEqual(listed(view), ["/192.0.2.2:11625@192.0.2.2:11625", "val/a@192.0.2.2:11625"]);
    assert.equal(view.peers[0]?.nodeType, "External");
    assert.equal(view.peers[0]?.network, "");
  });
});

describe("planPeers with too many validators for a ConfigMap", () => {
  const crowd = (count: number, namespace: string): unknown[] =>
    Array.from({ length: count }, (_, index) =>
      node(`v${index}`, { namespace, advertise: `10.1.${index >> 8}.${index & 255}` }),
    );
  const bytesOf = (view: ReturnType<typeof viewOf>): number =>
    Object.values(renderPeers(view.peers)).reduce((sum, value) => sum + Buffer.byteLength(value), 0);

  it("lists as many as possible, and omits the rest as too many", () => {
    const view = viewOf({ nodes: [...crowd(6_000, "crowd"), node("a"), ...crowd(10, "few")] });
    assert.ok(bytesOf(view) <= 1024 * 1024 - 33, "the revision does not fit");
    assert.ok(bytesOf(view) > 1024 * 1024 - 2_048, `only ${bytesOf(view)} bytes are used`);
    const excess = view.omissions.filter(({ reason }) => reason === "list-full");
    assert.deepEqual(new Set(excess.map(({ namespace }) => namespace)), new Set(["crowd"]));
    assert.equal(view.peers.length + excess.length, 6_010);
    assert.deepEqual(view.omissions.at(-1), {
      namespace: "val",
      name: "a",
      reason: "no-service",
      detail: "no Service shows its pod",
    });
  });
});

describe("planPeers from EndpointSlices", () => {
  const testnet = { "stellar-network": "Testnet", "stellar.org/node-type": "Validator" };

  it("lists each pod under its name, with the network in its Service's label", () => {
    const endpoints = [
      endpoint("10.0.0.2", { pod: "core-1" }),
      endpoint("10.0.0.1", { pod: "core-0", ready: false }),
    ];
    const view = viewOf({ slices: [slice("core", endpoints, { labels: testnet })] });
    assert.deepEqual(listed(view), ["val/core-0@10.0.0.1:11625", "val/core-1@10.0.0.2:11625"]);
    assert.equal(view.peers[0]?.network, "testnet");
    assert.equal(view.peers[0]?.networkPassphrase, "Test SDF Network ; September 2015");
  });

  it("lists a pod behind two Services once, in any order", () => {
    const one = slice("core", [endpoint("10.0.0.1", { pod: "core-0" })], { labels: testnet });
    const two = slice("core-public", [endpoint("10.0.0.1", { pod: "core-0" })], {
      labels: { ...testnet, "peer-discovery.stellar.org/advertise-address": "198.51.100.1" },
    });
    for (const slices of [
      [one, two],
      [two, one],
    ])
      assert.deepEqual(listed(viewOf({ slices })), ["val/core-0@198.51.100.1:11625"]);
  });

  it("uses the latest address of a pod if two Services differ", () => {
    const stale = slice("a", [endpoint("10.0.0.1", { pod: "core-0" })], {
      labels: testnet,
      resourceVersion: "99",
    });
    const fresh = slice("b", [endpoint("10.0.0.9", { pod: "core-0" })], {
      labels: testnet,
      resourceVersion: "100",
    });
    for (const slices of [
      [stale, fresh],
      [fresh, stale],
    ])
      assert.deepEqual(listed(viewOf({ slices })), ["val/core-0@10.0.0.9:11625"]);
  });

  it("stays with one of two Services that give a pod two ports, whichever was written last", () => {
    const ports = [{ name: "peer", port: 11_999 }];
    for (const [a, b] of [
      ["99", "100"],
      ["100", "99"],
    ] as const) {
      const slices = [
        slice("a", [endpoint("10.0.0.1", { pod: "core-0" })], { labels: testnet, resourceVersion: a }),
        slice("b", [endpoint("10.0.0.1", { pod: "core-0" })], { labels: testnet, resourceVersion: b, ports }),
      ];
      assert.deepEqual(listed(viewOf({ slices })), ["val/core-0@10.0.0.1:11625"]);
    }
  });

  it("stays with one of two Services that advertise an address for a pod, whichever was written last", () => {
    const advertising = (service: string, ip: string, resourceVersion: string): unknown =>
      slice(service, [endpoint("10.0.0.1", { pod: "core-0" })], {
        labels: { ...testnet, "peer-discovery.stellar.org/advertise-address": ip },
        resourceVersion,
      });
    for (const [a, b] of [
      ["99", "100"],
      ["100", "99"],
    ] as const) {
      const slices = [advertising("a", "198.51.100.2", a), advertising("b", "198.51.100.1", b)];
      assert.deepEqual(listed(viewOf({ slices })), ["val/core-0@198.51.100.2:11625"]);
    }
  });

  it("uses the latest address in any Service", () => {
    const at = (service: string, ip: string, resourceVersion: string): unknown =>
      slice(service, [endpoint(ip, { pod: "core-0" })], { labels: testnet, resourceVersion });
    const slices = [at("a", "10.0.0.1", "98"), at("b", "10.0.0.9", "99"), at("c", "10.0.0.1", "100")];
    assert.deepEqual(listed(viewOf({ slices })), ["val/core-0@10.0.0.1:11625"]);
  });

  it("separates pods with the same name or address in two namespaces", () => {
    const at = (namespace: string, ip: string, pod: string): unknown =>
      slice(pod, [endpoint(ip, { pod })], { namespace, labels: testnet });
    const slices = [
      at("one", "10.0.0.1", "core-0"),
      at("two", "10.0.0.2", "core-0"),
      at("two", "10.0.0.1", "core-1"),
    ];
    assert.deepEqual(listed(viewOf({ slices })), [
      "one/core-0@10.0.0.1:11625",
      "two/core-0@10.0.0.2:11625",
      "two/core-1@10.0.0.1:11625",
    ]);
  });

  it("assigns an address to the latest pod", () => {
    const gone = slice("a", [endpoint("10.0.0.1", { pod: "core-0" })], {
      labels: testnet,
      resourceVersion: "99",
    });
    const here = slice("b", [endpoint("10.0.0.1", { pod: "core-9" })], {
      labels: testnet,
      resourceVersion: "100",
    });
    assert.deepEqual(listed(viewOf({ slices: [gone, here] })), ["val/core-9@10.0.0.1:11625"]);
  });

  it("reads a Service's labels from its latest slice", () => {
    const former = slice("core", [endpoint("10.0.0.1", { pod: "core-0" })], {
      name: "core-1",
      labels: { ...testnet, "stellar-network": "Futurenet" },
      resourceVersion: "99",
    });
    const current = slice("core", [endpoint("10.0.0.2", { pod: "core-1" })], {
      name: "core-2",
      labels: testnet,
      resourceVersion: "100",
    });
    const { peers } = viewOf({ slices: [former, current] });
    assert.deepEqual(new Set(peers.map(({ network }) => network)), new Set(["testnet"]));
  });

  it("uses the Service's name for each address without a pod", () => {
    const view = viewOf({
      slices: [slice("core", [endpoint("10.0.0.2"), endpoint("10.0.0.1")], { labels: testnet })],
    });
    assert.deepEqual(listed(view), ["val/core@10.0.0.1:11625", "val/core@10.0.0.2:11625"]);
  });

  it("recognizes the port core-peer of SDF's chart", () => {
    const ports = [{ name: "core-peer", port: 11_655 }];
    const view = viewOf({ slices: [slice("core", [endpoint("10.0.0.1")], { labels: testnet, ports })] });
    assert.deepEqual(listed(view), ["val/core@10.0.0.1:11655"]);
  });

  it("has a reason for every omitted Service", () => {
    const view = viewOf({
      slices: [
        slice("horizon", [endpoint("10.0.0.1")], {
          labels: { ...testnet, "stellar.org/node-type": "Horizon" },
        }),
        slice("six", [endpoint("fd00::1")], { labels: testnet, addressType: "IPv6" }),
        slice("outside", [endpoint("10.0.0.3")], {
          labels: { ...testnet, "peer-discovery.stellar.org/advertise-address": "external" },
        }),
      ],
    });
    assert.deepEqual(view.peers, []);
    assert.deepEqual(reasons(view), {
      horizon: "not-a-validator",
      outside: "no-external-ip",
      six: "ipv6-only",
    });
  });
});
