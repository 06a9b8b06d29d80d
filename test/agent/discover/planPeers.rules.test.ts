import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { type CountedNamespaces, explainExclusion } from "../../../agent/discover/plan/CountedNamespaces.ts";
import { readEndpointSlice } from "../../../agent/discover/read/readEndpointSlice.ts";
import { readStellarNode } from "../../../agent/discover/read/readStellarNode.ts";
import { parsePeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { viewOf } from "../../../testkit/fixtures/viewOf.ts";

const name = fc.constantFrom("a", "b", "c", "d");

const namespace = fc.constantFrom("one", "two");

const ip = fc.constantFrom("10.0.0.1", "10.0.0.2", "10.0.0.3", "fd00::1", "lb.example", "999.1.1.1", "");

const network = fc.oneof(
  fc.constantFrom(
    "testnet",
    "Mainnet",
    "Public",
    "lab",
    "custom",
    { custom: "lab" },
    { Custom: "testnet" },
    null,
  ),
  fc.string({ maxLength: 300 }),
);

const advertise = fc.constantFrom(undefined, "pod", "external", "198.51.100.1", "no");

const passphrase = fc.constantFrom(undefined, "one", "two", "Test SDF Network ; September 2015");

const suspended = fc.constantFrom(undefined, true, false, "yes");

const node = fc
  .record({ name, namespace, network, passphrase, advertise, suspended })
  .map(({ name, namespace, network, passphrase, advertise, suspended }) =>
    objects.node(name, {
      namespace,
      network,
      suspended,
      ...(passphrase && { passphrase }),
      ...(advertise && { advertise }),
      status: { externalIp: "203.0.113.1" },
    }),
  );

const endpoint = fc
  .record({
    ip,
    pod: fc.option(name, { nil: undefined }),
    serving: fc.boolean(),
    terminating: fc.boolean(),
  })
  .map(({ ip, pod, serving, terminating }) =>
    objects.endpoint(ip, { serving, terminating, ...(pod && { pod }) }),
  );

const slice = fc
  .record({
    service: name,
    namespace,
    name,
    endpoints: fc.array(endpoint, { maxLength: 4 }),
    labels: fc.constantFrom<Record<string, string>>(
      {},
      { "stellar-network": "testnet" },
      {
        "stellar-network": "lab",
        "peer-discovery.stellar.org/advertise-address": "198.51.100.2",
      },
    ),
    addressType: fc.constantFrom("IPv4", "IPv6"),
    resourceVersion: fc.constantFrom("9", "10", "11", "other", ""),
    creationTimestamp: fc.constantFrom("2026-11-01T00:00:00Z", "2026-11-02T00:00:00Z"),
  })
  .map(({ service, endpoints, ...shape }) =>
    objects.slice(service, endpoints, { ...shape, name: `${service}-${shape.name}` }),
  );

function key(object: { readonly metadata: { readonly namespace?: string; readonly name?: string } }): string {
  return `${object.metadata.namespace}/${object.metadata.name}`;
}

const counted = fc.constantFrom<CountedNamespaces>(
  { which: "all" },
  { which: "enabled", names: new Set(["one", "two"]) },
  { which: "enabled", names: new Set(["two"]) },
  { which: "enabled", names: new Set() },
  { which: "own", name: "one" },
);

const observed = fc.record({
  nodes: fc.option(fc.uniqueArray(node, { maxLength: 8, selector: key }), { nil: undefined }),
  slices: fc.uniqueArray(slice, { maxLength: 8, selector: key }),
  counted,
});

const shuffled = observed.chain(({ nodes, slices, counted }) =>
  fc.tuple(
    fc.constant({ ...(nodes && { nodes }), slices, counted }),
    fc.record({
      counted: fc.constant(counted),
      nodes: fc
        .constant(nodes)
        .chain((list) =>
          list ? fc.shuffledSubarray(list, { minLength: list.length }) : fc.constant(undefined),
        ),
      slices: fc.shuffledSubarray(slices, { minLength: slices.length }),
    }),
  ),
);

describe("planPeers with any observation", () => {
  it("returns the same bytes and omissions for any order of the input", () => {
    fc.assert(
      fc.property(shuffled, ([one, { nodes, slices, counted }]) => {
        const first = viewOf(one);
        const second = viewOf({ ...(nodes && { nodes }), slices, counted });
        assert.deepEqual(renderPeers(second.peers), renderPeers(first.peers));
        assert.deepEqual(second.omissions, first.omissions);
      }),
    );
  });

  it("returns a document that every reader accepts", () => {
    fc.assert(
      fc.property(observed, ({ nodes, slices, counted }) => {
        const { peers } = viewOf({ ...(nodes && { nodes }), slices, counted });
        const result = parsePeerDocument({ ...renderPeers(peers), revision: "1.1" });
        assert.ok(result.ok, result.ok ? "" : result.detail);
      }),
    );
  });

  it("lists every StellarNode or explains its omission", () => {
    fc.assert(
      fc.property(observed, ({ nodes = [], slices, counted }) => {
        const { peers, omissions } = viewOf({ nodes, slices, counted });
        const accounted = new Set([...peers, ...omissions].map((item) => `${item.namespace}/${item.name}`));
        assert.deepEqual([...accounted].sort(), nodes.map(key).sort());
      }),
    );
  });

  it("lists the same in counted namespaces as if all counted, and nothing elsewhere", () => {
    fc.assert(
      fc.property(observed, ({ nodes, slices, counted }) => {
        const counts = ({ namespace }: { readonly namespace: string }): boolean =>
          explainExclusion(counted, namespace) === undefined;
        const all = viewOf({ ...(nodes && { nodes }), slices });
        const some = viewOf({ ...(nodes && { nodes }), slices, counted });
        assert.deepEqual(some.peers, all.peers.filter(counts));
        assert.deepEqual(some.omissions.filter(counts), all.omissions.filter(counts));
        const reasons = some.omissions.filter((omission) => !counts(omission)).map(({ reason }) => reason);
        for (const reason of reasons) assert.match(reason, /^(namespace-not-enabled|not-a-validator)$/);
      }),
    );
  });

  it("gives networks called custom one name per passphrase", () => {
    const called = (name: string, passphrase: string): unknown =>
      objects.node(name, { network: "custom", passphrase, advertise: "198.51.100.1" });
    fc.assert(
      fc.property(fc.string({ minLength: 1 }), fc.string({ minLength: 1 }), (one, other) => {
        const { peers } = viewOf({ nodes: [called("a", one), called("b", other)] });
        assert.equal(peers.length, 2);
        assert.equal(peers[0]?.network === peers[1]?.network, one === other);
      }),
    );
  });

  it("never throws", () => {
    fc.assert(
      fc.property(fc.anything(), (value) => {
        readStellarNode(value);
        readEndpointSlice(value);
        readStellarNode({
          metadata: { name: "a", annotations: value, namespace: value },
          spec: value,
          status: value,
        });
        readEndpointSlice({
          metadata: { name: "a", labels: { "kubernetes.io/service-name": "a" } },
          addressType: value,
          ports: [value, { name: "peer", port: value }],
          endpoints: [value, { addresses: value, conditions: value, targetRef: value }],
        });
      }),
    );
  });
});
