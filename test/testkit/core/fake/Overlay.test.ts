import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { CoreModelOptions } from "../../../../testkit/core/fake/CoreModel.ts";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { PublicPeers } from "../../../../testkit/core/fake/PublicPeers.ts";
import { answerRequest } from "../../../../testkit/core/fake/answerRequest.ts";

/** A Core c1 whose outbound slots are full of public peers, and a Core c2 that it does not know. */
async function startCrowded(differing: Partial<CoreModelOptions> = {}, quorum = 0) {
  const scene = new ModelCores({ quorum });
  const { clock, network } = scene;
  const crowd = new PublicPeers({ clock, network, passphrase: "p" });
  const a = scene.start({ knownPeers: crowd.start(12), outboundSlots: 3, ...differing });
  await clock.advance(10_000);
  const b = scene.start({ passive: true });
  const outbound = () =>
    network
      .connectionsOf(a)
      .filter(({ direction }) => direction === "outbound")
      .map(({ other }) => other.key);
  return { scene, clock, network, crowd, a, b, outbound };
}

describe("a fake Core among public peers", () => {
  it("fills 3 outbound slots, and all 8 once a peer has called", async () => {
    const { a, clock, crowd, outbound } = await startCrowded({ outboundSlots: 8 });
    assert.equal(outbound().length, 3);
    crowd.startCaller([a.address]);
    await clock.advance(10_000);
    assert.equal(outbound().length, 8);
  });

  it("refuses a peer while its slots are full, and takes it after /droppeer", async () => {
    const { a, b, clock, network, outbound } = await startCrowded();
    network.connect(a, b.address);
    await clock.advance(100);
    assert.ok(!outbound().includes("c2"));
    answerRequest(a, "GET", `/droppeer?node=${outbound()[0]}`);
    network.connect(a, b.address);
    await clock.advance(100);
    assert.ok(outbound().includes("c2"));
    assert.deepEqual(
      a.drops.map(({ kept }) => kept.length),
      [2],
    );
  });

  it("counts the outbound peers that it refuses itself, and not those that refuse it", async () => {
    const { a, b, clock, network, scene } = await startCrowded();
    network.connect(a, b.address);
    network.connect(b, scene.start({ inboundSlots: 0 }).address);
    await clock.advance(100);
    network.settle();
    assert.deepEqual([a.refusedOutbound, b.refusedOutbound], [1, 0]);
  });

  it("evicts a public peer for a preferred key", async () => {
    const { a, b, clock, network, outbound } = await startCrowded({ preferredKeys: ["c2"] });
    const [, ...others] = outbound().sort();
    network.connect(a, b.address);
    await clock.advance(100);
    assert.deepEqual(outbound().sort(), ["c2", ...others]);
  });

  it("dials a preferred address by itself, and does not prefer the same Core at another address", async () => {
    const service = "10.96.0.2:11625";
    const { a, b, clock, network, outbound, scene } = await startCrowded({ preferredPeers: [service] });
    network.connect(a, b.address);
    await clock.advance(100);
    assert.ok(!outbound().includes("c2"));
    network.route(service, () => b.address);
    await scene.until(() => outbound().includes("c2"));
    assert.equal(outbound().length, 3);
  });

  it("refuses all other peers in both directions with PREFERRED_PEERS_ONLY", async () => {
    const { a, b, clock, crowd, network, scene } = await startCrowded({
      preferredOnly: true,
      preferredKeys: ["c2"],
    });
    crowd.startCaller([a.address]);
    network.connect(b, a.address);
    await clock.advance(30_000);
    assert.deepEqual(scene.peersOf(a), ["c2"]);
  });

  it("drops a random peer each minute while it is out of sync, but never a preferred one", async () => {
    const { a, b, clock, network } = await startCrowded({ preferredKeys: ["c2"] }, 3);
    network.connect(a, b.address);
    await clock.advance(1_000);
    const seen = new Set<string>();
    for (let second = 0; second < 600; second += 1) {
      for (const { other, begunAt } of network.connectionsOf(a)) seen.add(`${other.key} ${begunAt}`);
      await clock.advance(1_000);
    }
    assert.equal([...seen].filter((each) => each.startsWith("c2")).length, 1);
    assert.equal(seen.size, 3 + 9);
  });
});

describe("a fake Core whose peer vanished", () => {
  async function startReturned() {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    scene.network.vanish(b);
    scene.network.move(b, "10.0.9.9:11625");
    b.start();
    return { scene, a, b };
  }

  it("shows the old address, closes no ledger, and refuses the key for 68 s", async () => {
    const { a, b, scene } = await startReturned();
    const { ledger } = a;
    for (let second = 0; second < 67; second += 1) {
      scene.network.connect(b, a.address);
      await scene.clock.advance(1_000);
    }
    const shown = scene.network.connectionsOf(a).map(({ address, dead }) => ({ address, dead }));
    assert.deepEqual(
      [shown, scene.peersOf(b), a.ledger],
      [[{ address: "10.0.0.2:11625", dead: true }], [], ledger],
    );
    await scene.clock.advance(1_000);
    scene.network.connect(b, a.address);
    await scene.until(() => scene.peersOf(b).length === 1, 30);
  });

  it("takes the peer at once after /droppeer", async () => {
    const { a, b, scene } = await startReturned();
    answerRequest(a, "GET", "/droppeer?node=c2");
    scene.network.connect(a, b.address);
    await scene.clock.advance(100);
    assert.deepEqual([scene.peersOf(b), a.drops[0]?.connection.dead], [["c1"], true]);
  });

  it("refuses a second running Core with the key of a peer", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a] = await scene.startPair();
    const twin = scene.start({ key: "c2" });
    scene.network.connect(twin, a.address);
    await scene.clock.advance(30_000);
    assert.deepEqual(scene.peersOf(a), ["c2"]);
  });
});
