import assert from "node:assert/strict";
import { describe, it } from "node:test";
import {
  assessPeering,
  type Peering,
  type PeeringInput,
} from "../../../../agent/apply/choose/assessPeering.ts";
import { coreFailure } from "../../../../agent/core/readAnswer.ts";
import type { CoreInfo } from "../../../../lib/contract/status/AgentStatus.ts";
import type { AnyPeer, Peer } from "../../../../lib/contract/Peer.ts";
import { makeInfo } from "../../../../testkit/fixtures/makeInfo.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const settings = {
  pod: { namespace: "validators", name: "v1-0", uid: "", ip: "10.0.0.1" },
  corePeerPort: 11_625,
  maxDialedPeers: 8,
  loopbackPeers: false,
};
const three = [makeValidator(1), makeValidator(2), makeValidator(3)];

function found(peers: readonly Peer[] | undefined, info: Partial<CoreInfo> = {}): PeeringInput {
  return {
    chosen: peers && { source: "picture", reason: "why", peers, hash: "hash", since: 0 },
    mounted: undefined,
    info: { ok: true, value: makeInfo(info) },
    answeredAt: 2_000,
  };
}

/** An earlier check, without peers, that began the proof of Core's health. */
const earlier = assessPeering(
  { ...found(undefined, { ledgerNumber: makeInfo().ledgerNumber - 1 }), answeredAt: 0 },
  settings,
);

function assess(findings: PeeringInput, previous = earlier): Peering {
  return assessPeering(findings, settings, previous);
}

function namesOf(peers: readonly AnyPeer[]): readonly string[] {
  return peers.map(({ name }) => name);
}

function reasonOf({ obstacle }: Peering): string | undefined {
  return obstacle?.reason;
}

describe("the assessment of peers and Core", () => {
  it("is a plan without an obstacle if all is well", () => {
    const { health, obstacle, own, planned } = assess(found(three));
    assert.deepEqual([health.verdict, obstacle, own?.network], ["healthy", undefined, "testnet"]);
    assert.deepEqual(namesOf(planned), ["v2", "v3"]);
  });

  const able: readonly Partial<CoreInfo>[] = [
    { authenticatedPeers: 0 },
    { state: "Catching up" },
    { ledgerAgeSeconds: 600 },
    { ledgerNumber: 1 },
  ];
  for (const info of able)
    it(`is a plan without an obstacle for an able Core that is not healthy (${JSON.stringify(info)})`, () => {
      const { health, obstacle, planned } = assess(found(three, info));
      assert.deepEqual([health.verdict, obstacle], ["able", undefined]);
      assert.deepEqual(namesOf(planned), ["v2", "v3"]);
    });

  it("has a plan and an obstacle while Core must not be touched", () => {
    const peering = assess(found(three, { state: "Booting" }));
    assert.equal(reasonOf(peering), "booting");
    assert.deepEqual(namesOf(peering.planned), ["v2", "v3"]);
  });

  it("has the mounted addresses of Core's network, without Core's own", () => {
    const other = makeValidator(4, { network: "mainnet" });
    assert.equal(assess(found(three)).mounted, undefined);
    const { mounted } = assess({ ...found(three), mounted: [...three, other] });
    assert.equal(
      mounted,
      three
        .slice(1)
        .map(({ peerString }) => peerString)
        .join(),
    );
  });

  it("is an obstacle without a plan if there are no peers, whatever Core answers", () => {
    for (const authenticatedPeers of [0, 2]) {
      const peering = assess(found(undefined, { authenticatedPeers }));
      assert.deepEqual([reasonOf(peering), peering.planned], ["no-list", []]);
    }
  });

  it("is a plan for Core's own network if it is not listed", () => {
    const mainnet = [makeValidator(4, { network: "mainnet" }), makeValidator(5, { network: "mainnet" })];
    const { obstacle, own, planned } = assess(found([...three.slice(1), ...mainnet]));
    assert.deepEqual([obstacle, own?.network, namesOf(planned)], [undefined, "testnet", ["v2", "v3"]]);
  });

  it("is an obstacle without a plan if the own network is ambiguous, whatever Core answers", () => {
    const ambiguous = [...three, makeValidator(1, { network: "mainnet", port: 1 })];
    for (const authenticatedPeers of [0, 2]) {
      const twofold = assess(found(ambiguous, { authenticatedPeers }));
      assert.deepEqual([reasonOf(twofold), twofold.planned], ["network-ambiguous", []]);
    }
  });

  it("is an obstacle without a plan if Core is on another network", () => {
    for (const authenticatedPeers of [0, 2]) {
      const peering = assess(found(three, { network: "else", authenticatedPeers }));
      assert.deepEqual([reasonOf(peering), peering.planned], ["network-mismatch", []]);
    }
  });

  it("is an obstacle without a plan if Core does not answer", () => {
    const peering = assess({ ...found(three), info: coreFailure("refused", "ECONNREFUSED") });
    assert.deepEqual([reasonOf(peering), peering.planned], ["unreachable", []]);
  });

  it("counts the peers on other networks", () => {
    const other = makeValidator(4, { network: "mainnet" });
    const { others, otherNetworks } = assess(found([...three, other]));
    assert.deepEqual([namesOf(others), otherNetworks], [["v2", "v3"], 1]);
  });

  it("plans up to the maximum number of peers, and the same ones at each check", () => {
    const many = Array.from({ length: 50 }, (_, index) => makeValidator(index + 1));
    const { planned } = assess(found(many));
    assert.equal(planned.length, 8);
    assert.deepEqual(assess(found(many, { ledgerAgeSeconds: 1 })).planned, planned);
    assert.equal(assessPeering(found(many), { ...settings, maxDialedPeers: 3 }).planned.length, 3);
  });

  it("reuses the last plan if the lists and the network are the same, but checks Core again", () => {
    const previous = assess(found(three));
    const next = assess({ ...found(three, { state: "Catching up" }) }, previous);
    assert.equal(next.planned, previous.planned);
    assert.equal(next.health.verdict, "able");
  });

  it("makes a new plan when a list or Core's network changes", () => {
    const previous = assess(found(three));
    const mounted = [...three];
    assert.deepEqual(namesOf(assess({ ...found(three.slice(0, 2)) }, previous).planned), ["v2"]);
    assert.equal(assess({ ...found(three), mounted }, previous).mounted, "10.0.0.2:11625,10.0.0.3:11625");
    const moved = assess({ ...found(three, { network: "another" }) }, previous);
    assert.deepEqual([reasonOf(moved), moved.planned], ["network-mismatch", []]);
  });

  it("plans half of its dials in its own namespace, even if a tenant lists a thousand strangers and every address", () => {
    const honest = Array.from({ length: 20 }, (_, index) => makeValidator(index + 1));
    const claims = honest
      .slice(1)
      .map(({ ip }, index) => makeValidator(100 + index, { ip, namespace: "zz" }));
    const strangers = Array.from({ length: 1_000 }, (_, index) =>
      makeValidator(1_000 + index, { namespace: "zz" }),
    );
    const { others, planned } = assess(found([...honest, ...claims, ...strangers]));
    const addresses = new Set(honest.map(({ peerString }) => peerString));
    assert.ok(planned.filter(({ peerString }) => addresses.has(peerString)).length >= 4);
    assert.equal(others.length, 1_019, "each address once");
  });
});
