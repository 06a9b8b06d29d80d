import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { type Membership, peersOfNetwork } from "../../../../agent/apply/choose/peersOfNetwork.ts";
import { networkOf } from "../../../../lib/contract/networks.ts";
import type { AnyPeer, Peer } from "../../../../lib/contract/Peer.ts";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const passphrase = "Test SDF Network ; September 2015";

const self = { namespace: "validators", pod: "v1-0", ip: "10.0.0.1", peerPort: 11_625 };

const [own, two, three] = [makeValidator(1), makeValidator(2), makeValidator(3)];

const membership: Membership = { self, network: "testnet", passphrase, loopbackPeers: false };

function select(peers: readonly Peer[], differing: Partial<Membership> = {}): readonly AnyPeer[] {
  return peersOfNetwork(peers, { ...membership, ...differing }).others;
}

describe("the possible peers of a Core", () => {
  it("are all others on its network", () => {
    assert.deepEqual(select([own, two, three]), [two, three]);
  });

  it("never include itself, under any entry or address", () => {
    const disguised = makeValidator(7, { ip: self.ip });
    const outside = makeValidator(1, { ip: "203.0.113.1" });
    const behindOutside = makeValidator(8, { ip: "203.0.113.1" });
    assert.deepEqual(select([own, disguised, outside, behindOutside, two]), [two]);
  });

  it("come with the entries that claim its address, on any network", () => {
    const zz = makeValidator(7, { ip: self.ip, namespace: "elsewhere", network: "zz" });
    const { others, claimants } = peersOfNetwork([own, zz, two], membership);
    assert.deepEqual([others, claimants], [[two], [zz]]);
  });

  it("exclude addresses that can't belong to another host", () => {
    const special = ["127.0.0.1", "169.254.169.254", "0.0.0.0", "224.0.0.1", "255.255.255.255"];
    const entries = special.flatMap((ip, index) => [
      makeValidator(10 + index, { ip }),
      { ...makeExternal(10 + index), ip, peerString: `${ip}:11625` },
    ]);
    const { others, special: refused } = peersOfNetwork([own, two, ...entries], membership);
    assert.deepEqual([others, refused], [[two], entries]);
    const allowed = select(entries, { loopbackPeers: true }).map(({ ip }) => ip);
    assert.deepEqual([...new Set(allowed)], ["127.0.0.1"]);
  });

  it("exclude other networks, even with the same name and another passphrase", () => {
    const mainnet = makeValidator(4, { network: "mainnet" });
    const impostor = makeValidator(5, { networkPassphrase: "else" });
    const peers = [own, two, mainnet, impostor];
    assert.deepEqual(select(peers), [two]);
    assert.equal(peersOfNetwork(peers, membership).otherNetworks, 2);
  });

  it("include a private network whose passphrase is unknown or Core's", () => {
    const plain = makeValidator(2, { network: "lab" });
    const stated = makeValidator(3, { network: "lab", networkPassphrase: "secret" });
    const other = makeValidator(4, { network: "lab", networkPassphrase: "another" });
    const lab = { network: "lab", passphrase: "secret" };
    assert.deepEqual(select([plain, stated, other], lab), [plain, stated]);
  });

  it("include a private network by its hash or as `custom`", () => {
    const hash = networkOf("secret");
    const hidden = makeValidator(2, { network: "custom" });
    const shown = makeValidator(3, { network: hash, networkPassphrase: "secret" });
    const labeled = makeValidator(4, { network: hash });
    const other = makeValidator(5, { network: networkOf("another"), networkPassphrase: "another" });
    const peers = [hidden, shown, labeled, other];
    for (const network of ["custom", hash])
      assert.deepEqual(select(peers, { network, passphrase: "secret" }), [hidden, shown, labeled]);
  });

  it("exclude an entry without a passphrase if its own namespace shows another network of that name", () => {
    const theirs = { namespace: "theirs", network: "lab" };
    const hidden = makeValidator(2, theirs);
    const shown = makeValidator(3, { ...theirs, networkPassphrase: "another" });
    const third = makeValidator(4, { namespace: "third", network: "lab" });
    const near = makeValidator(5, { network: "lab" });
    const mine = { network: "lab", passphrase: "secret" };
    assert.deepEqual(select([hidden, third, near], mine), [hidden, third, near]);
    assert.deepEqual(select([hidden, shown, third, near], mine), [third, near]);
    const both = makeValidator(6, { ...theirs, networkPassphrase: "secret" });
    assert.deepEqual(select([hidden, shown, both, third], mine), [hidden, both, third]);
  });

  it("are uncertain where neither a passphrase nor two chosen names decide", () => {
    const hash = networkOf("secret");
    const names = ["", "custom", "custom-0123456789abcdef", hash, "lab", "acme", "testnet"];
    const peers = names.map((network, index) => makeValidator(index + 2, { network }));
    const judged = (differing: Partial<Membership>) => {
      const { others, uncertain } = peersOfNetwork(peers, { ...membership, ...differing });
      return others.map(({ network, peerString }) => network + (uncertain.has(peerString) ? "?" : ""));
    };
    const generic = ["?", "custom?", "custom-0123456789abcdef?", hash];
    assert.deepEqual(judged({}), ["?", "testnet"]);
    assert.deepEqual(judged({ network: "lab", passphrase: "secret" }), [...generic, "lab"]);
    for (const network of ["custom", hash])
      assert.deepEqual(judged({ network, passphrase: "secret" }), [...generic, "lab?", "acme?"]);
  });

  it("stay certain if another tenant lists their address without a network", () => {
    const claim = makeValidator(9, { ip: two.ip, namespace: "elsewhere", network: "" });
    assert.equal(peersOfNetwork([own, two, claim], membership).uncertain.size, 0);
  });

  it("do not shrink in other namespaces, whatever a tenant shows", () => {
    const entry = fc.record({
      index: fc.integer({ min: 2, max: 9 }),
      network: fc.constantFrom("lab", "custom", networkOf("secret"), networkOf("another")),
      passphrase: fc.constantFrom(undefined, "secret", "another"),
    });
    const place =
      (namespace: string) => (each: { index: number; network: string; passphrase?: string | undefined }) =>
        makeValidator(each.index + (namespace === "tenant" ? 20 : 0), {
          namespace,
          network: each.network,
          ...(each.passphrase !== undefined && { networkPassphrase: each.passphrase }),
        });
    fc.assert(
      fc.property(
        fc.array(entry),
        fc.array(entry),
        fc.constantFrom("lab", networkOf("secret")),
        (a, b, network) => {
          const mine = { network, passphrase: "secret" };
          const honest = a.map(place("honest"));
          const before = select(honest, mine);
          const after = select([...b.map(place("tenant")), ...honest], mine);
          for (const peer of before)
            assert.ok(after.some(({ peerString }) => peerString === peer.peerString));
        },
      ),
    );
  });

  it("exclude testnet if Core is not on testnet", () => {
    assert.deepEqual(select([two], { passphrase: "else" }), []);
  });

  it("include every static peer on any network", () => {
    const external = makeExternal(1);
    for (const network of ["testnet", "mainnet"])
      assert.deepEqual(select([own, external], { network }), [external]);
  });

  it("have each address once per namespace that lists it", () => {
    const twin = makeValidator(9, { ip: two.ip });
    const claim = makeValidator(9, { ip: two.ip, namespace: "elsewhere" });
    assert.deepEqual(
      select([two, twin, claim, three]).map(({ namespace, peerString }) => `${namespace} ${peerString}`),
      [`validators ${two.peerString}`, `elsewhere ${two.peerString}`, `validators ${three.peerString}`],
    );
  });

  it("never include itself or another network, whatever the list", () => {
    const peer = fc
      .record({
        index: fc.integer({ min: 1, max: 6 }),
        network: fc.constantFrom("testnet", "mainnet"),
        external: fc.boolean(),
        differing: fc.record(
          { networkPassphrase: fc.constantFrom(passphrase, "else"), ip: fc.constantFrom(self.ip, two.ip) },
          { requiredKeys: [] },
        ),
      })
      .map(({ index, network, external, differing }) =>
        external ? makeExternal(index) : makeValidator(index, { network, ...differing }),
      );
    fc.assert(
      fc.property(fc.array(peer, { maxLength: 12 }), (peers) => {
        const selected = select(peers);
        for (const each of selected) {
          assert.notEqual(each.peerString, own.peerString);
          assert.notEqual(each.pod, self.pod);
          assert.ok(each.nodeType === "External" || each.network === "testnet");
          assert.notEqual(each.networkPassphrase, "else");
        }
        const places = selected.map(({ namespace, peerString }) => `${namespace} ${peerString}`);
        assert.equal(new Set(places).size, selected.length);
      }),
    );
  });
});
