import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { fitList } from "../../../../agent/discover/plan/fitList.ts";
import type { PeerView } from "../../../../agent/PeerView.ts";
import { hasUnknownNetwork, networkOf } from "../../../../lib/contract/networks.ts";
import { comparePeers, type Peer } from "../../../../lib/contract/Peer.ts";
import { renderPeers } from "../../../../lib/contract/renderPeers.ts";

function makePeer(namespace: string, name: string, network = "testnet", passphrase?: string): Peer {
  const [ip, port] = ["10.0.0.1", 11_625];
  const base = { name, namespace, nodeType: "Validator", ip, port, peerString: `${ip}:${port}`, network };
  return passphrase === undefined ? base : { ...base, networkPassphrase: passphrase };
}

/** `count` peers in one namespace, in document order. */
function many(namespace: string, count: number, network?: string): readonly Peer[] {
  return Array.from({ length: count }, (_, index) =>
    makePeer(namespace, `v${String(index).padStart(5, "0")}`, network),
  );
}

function bytesOf(peers: readonly Peer[]): number {
  return Object.values(renderPeers(peers)).reduce((sum, value) => sum + Buffer.byteLength(value), 0);
}

function countIn(peers: readonly Peer[], namespace: string): number {
  return peers.filter((peer) => peer.namespace === namespace).length;
}

function idsOf(items: readonly { readonly namespace: string; readonly name: string }[]): readonly string[] {
  return items.map(({ namespace, name }) => `${namespace}/${name}`);
}

const one = bytesOf(many("ns-a", 2)) - bytesOf(many("ns-a", 1));

/** The bytes needed for `count` peers from `many`, in a namespace with a four-character name. */
const bytesFor = (count: number): number => count * one + 16;

describe("a list that is too large", () => {
  it("loses only entries of the largest namespace beyond its share", () => {
    const peers = [...many("ns-a", 40), ...many("ns-b", 3), ...many("ns-c", 5)];
    const { peers: kept, omissions } = fitList(peers, bytesFor(28));
    assert.deepEqual(idsOf(kept), idsOf([...many("ns-a", 20), ...many("ns-b", 3), ...many("ns-c", 5)]));
    assert.deepEqual(idsOf(omissions), idsOf(many("ns-a", 40).slice(20)));
  });

  it("explains how much the namespace needs and may use", () => {
    const { omissions } = fitList([...many("ns-a", 40), ...many("ns-b", 8)], bytesFor(28));
    const detail = `its namespace needs ${40 * one} bytes of the list and may use ${20 * one}`;
    assert.deepEqual(omissions[0], { namespace: "ns-a", name: "v00020", reason: "list-full", detail });
  });

  it("is shared evenly by large namespaces", () => {
    const { peers } = fitList([...many("ns-a", 500), ...many("ns-b", 40), ...many("ns-c", 4)], bytesFor(24));
    assert.deepEqual(
      ["ns-a", "ns-b", "ns-c"].map((namespace) => countIn(peers, namespace)),
      [10, 10, 4],
    );
  });

  it("counts static peers as one namespace", () => {
    const statics = many("", 40).map((peer) => ({ ...peer, nodeType: "External", network: "" }));
    const { peers, omissions } = fitList([...statics, ...many("ns-b", 10)], bytesFor(20));
    assert.equal(countIn(peers, "ns-b"), 10);
    assert.ok(countIn(peers, "") >= 10);
    assert.match(omissions[0]?.detail ?? "", /^the static peers need \d+ bytes of the list and may use \d+$/);
  });

  it("counts the validators of multi-cluster Services as their namespace's, and each linked cluster by itself", () => {
    const foreign = many("ns-a", 40).map((peer, index) => ({ ...peer, cluster: `c${index}` }));
    const imported = foreign.map((peer) => ({ ...peer, imported: true }));
    const bytes = bytesOf([...imported.slice(0, 20), ...many("ns-b", 10)]) + 16;
    assert.equal(countIn(fitList([...imported, ...many("ns-b", 10)], bytes).peers, "ns-b"), 10);
    assert.ok(countIn(fitList([...foreign, ...many("ns-b", 10)], bytes).peers, "ns-b") < 10);
  });

  it("keeps the first by name if each of many namespaces has one entry", () => {
    const peers = Array.from({ length: 50 }, (_, index) => makePeer(`ns${index + 10}`, "v00000"));
    const { peers: kept } = fitList(peers, bytesFor(30));
    assert.deepEqual(idsOf(kept), idsOf(peers.slice(0, 30)));
  });

  it("keeps the single entry of a namespace beyond its share while space is left", () => {
    const peers = ["ns-a", "ns-b", "ns-c"].flatMap((namespace) => many(namespace, 2));
    assert.deepEqual(idsOf(fitList(peers, bytesFor(2)).peers), ["ns-a/v00000", "ns-b/v00000"]);
    assert.deepEqual(fitList(peers, 0).peers, []);
  });

  it("counts the key of a network with a long name", () => {
    const network = "n".repeat(100);
    const short = { ...makePeer("a", "b", network), ip: "1.1.1.1", port: 1, peerString: "1.1.1.1:1" };
    const peers = Array.from({ length: 10 }, (_, index) => ({ ...short, name: String(index) }));
    const { peers: kept } = fitList(peers, 16 + 10 * 255);
    assert.ok(bytesOf(peers) < 10 * 240 && kept.length === 9, `${bytesOf(peers)} bytes, ${kept.length} kept`);
  });
});

it("uses all the space of a ConfigMap if each namespace has many entries", () => {
  const peers = [...many("ns-a", 6_000), ...many("ns-b", 6_000)];
  const { peers: kept } = fitList(peers, 1024 * 1024);
  assert.ok(bytesOf(kept) <= 1024 * 1024);
  assert.ok(bytesOf(kept) > 1024 * 1024 - 2 * one, `${bytesOf(kept)} bytes`);
});

const namespace = fc.constantFrom("", "a", "b", "c", "longer-than-the-others", "d");

const network = fc.oneof(
  fc.constantFrom("testnet", "mainnet"),
  fc.string({ unit: "binary", maxLength: 8 }),
  fc.constant("n".repeat(120)),
);

const passphrase = fc.option(fc.constantFrom("Test SDF Network ; September 2015", '"\u0001'.repeat(80)), {
  nil: undefined,
});

const peer = fc
  .tuple(namespace, fc.stringMatching(/^[a-z0-9]{1,12}$/), network, passphrase)
  .map((parts) => makePeer(...parts));

const idOf = (peer: Peer): string => `${peer.namespace}/${peer.name}`;

const list = fc
  .uniqueArray(peer, { selector: idOf, maxLength: 40, size: "max" })
  .map((peers) => peers.toSorted(comparePeers));

const crowded = list.chain((peers) =>
  fc.tuple(fc.constant(peers), fc.integer({ min: 0, max: bytesOf(peers) + 100 })),
);

/** A peer's cost: its bytes or twice the bytes of its network's keys, whichever is larger. */
function cost(peer: Peer): number {
  // The leader may name an unknown network.
  const named = hasUnknownNetwork(peer) ? { ...peer, network: networkOf("any") } : peer;
  const rendered = bytesOf([named]) - bytesOf([]);
  const keys = Object.keys(renderPeers([peer])).length - Object.keys(renderPeers([])).length;
  return Math.max(rendered, 2 * keys * (Math.min(peer.network.length, 100) + 30));
}

function sizes(peers: readonly Peer[]): ReadonlyMap<string, number> {
  const all = new Map<string, number>();
  for (const peer of peers) all.set(peer.namespace, (all.get(peer.namespace) ?? 0) + cost(peer));
  return all;
}

/** The highest byte limit per namespace at which the total fits. */
function fairShare(peers: readonly Peer[], maxBytes: number): number {
  let level = 0;
  const holds = [...sizes(peers).values()];
  const filled = (at: number): number => holds.reduce((sum, size) => sum + Math.min(size, at), 0);
  while (level < maxBytes && filled(level + 1) <= maxBytes - 16) level += 1;
  return level;
}

describe("with any list and any limit", () => {
  it("the kept peers fit, and every other peer is omitted", () => {
    fc.assert(
      fc.property(crowded, ([peers, maxBytes]) => {
        const { peers: kept, omissions } = fitList(peers, maxBytes);
        assert.ok(kept.length === 0 || bytesOf(kept) <= maxBytes);
        assert.deepEqual(idsOf([...kept, ...omissions]).toSorted(), idsOf(peers).toSorted());
        assert.deepEqual(kept, kept.toSorted(comparePeers));
      }),
    );
  });

  it("a list is cut only if it does not fit", () => {
    fc.assert(
      fc.property(list, fc.nat(100), (peers, spare) => {
        const needed = 16 + peers.reduce((sum, peer) => sum + cost(peer), 0);
        const fitting = fitList(peers, needed + spare);
        assert.equal(fitting.peers, peers);
        assert.deepEqual(fitting.omissions, []);
        if (peers.length > 0) assert.notEqual(fitList(peers, needed - 1).omissions.length, 0);
      }),
    );
  });

  it("a namespace within its fair share loses nothing", () => {
    fc.assert(
      fc.property(crowded, ([peers, maxBytes]) => {
        const level = fairShare(peers, maxBytes);
        const { omissions } = fitList(peers, maxBytes);
        const held = sizes(peers);
        for (const { namespace } of omissions) assert.ok((held.get(namespace) ?? 0) > level, namespace);
      }),
    );
  });

  it("each namespace keeps its first entries", () => {
    fc.assert(
      fc.property(crowded, ([peers, maxBytes]) => {
        const kept = fitList(peers, maxBytes).peers;
        for (const [namespace, all] of Object.entries(Object.groupBy(peers, (peer) => peer.namespace))) {
          const count = countIn(kept, namespace);
          assert.deepEqual(
            kept.filter((peer) => peer.namespace === namespace),
            all?.slice(0, count),
          );
        }
      }),
    );
  });

  it("the order of the input does not matter", () => {
    const shuffled = crowded.chain(([peers, maxBytes]) =>
      fc.tuple(
        fc.constant(peers),
        fc.shuffledSubarray([...peers], { minLength: peers.length }),
        fc.constant(maxBytes),
      ),
    );
    fc.assert(
      fc.property(shuffled, ([peers, other, maxBytes]) => {
        const sorted = ({ peers, omissions }: PeerView) => [peers.toSorted(comparePeers), omissions];
        assert.deepEqual(sorted(fitList(other, maxBytes)), sorted(fitList(peers, maxBytes)));
      }),
    );
  });

  it("a growing namespace never takes space from a smaller one", () => {
    fc.assert(
      fc.property(crowded, list, namespace, ([peers, maxBytes], more, grows) => {
        const known = new Set(peers.map(idOf));
        const added = more
          .map((peer) => ({ ...peer, namespace: grows }))
          .filter((peer) => !known.has(idOf(peer)));
        const unique = [...new Map(added.map((peer) => [idOf(peer), peer])).values()];
        const before = sizes(peers);
        const after = fitList([...peers, ...unique].toSorted(comparePeers), maxBytes).peers;
        const listed = new Set(after.map(idOf));
        for (const peer of fitList(peers, maxBytes).peers) {
          if ((before.get(peer.namespace) ?? 0) >= (before.get(grows) ?? 0)) continue;
          assert.ok(listed.has(idOf(peer)), `${idOf(peer)} is gone`);
        }
      }),
    );
  });
});
