import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { readRecording } from "../../../../testkit/core/fake/Recording.ts";
import { answerRequest } from "../../../../testkit/core/fake/answerRequest.ts";

const dead = "203.0.113.9:11625";
const none: readonly string[] = [];

interface LifeStep {
  readonly what: string;
  readonly s?: number;
  readonly auth_after_s?: number;
}

const { c_connect_life: life } = readRecording("19.0.1").observed as {
  readonly c_connect_life: readonly LifeStep[];
};

/** Seconds that a real Core took for this step. */
function recorded(what: string): number {
  const step = life.find((each) => each.what.startsWith(what));
  return step?.s ?? step?.auth_after_s ?? NaN;
}

describe("handshakes on the fake network", () => {
  it("authenticate both sides within the recorded time after /connect, and show as strings until then", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = [scene.start(), scene.start()];
    scene.network.connect(a, b.address);
    assert.deepEqual(
      [scene.peersOf(a), scene.pendingOf(a), scene.pendingOf(b)],
      [none, ["10.0.0.2:11625"], ["< 10.0.0.1:0"]],
    );
    await scene.clock.advance(10);
    assert.deepEqual(scene.pendingOf(b), ["< 10.0.0.1:11625"]);
    await scene.clock.advance(recorded("connect alice->bob") * 1_000);
    assert.deepEqual(
      [scene.peersOf(a), scene.peersOf(b), scene.pendingOf(a), scene.pendingOf(b)],
      [["c2"], ["c1"], none, none],
    );
  });

  /**
   * Measured on 27.1 (see the facts): a dial takes 2 s at a dead address, and 5 s if a server accepts but is silent.
   */
  it("with nobody stay pending for 2 s, with a silent peer and one of another passphrase for 5 s", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    const other = scene.start({ passphrase: "another" });
    const stopped = scene.make();
    scene.network.addSilent("10.9.9.9:11625");
    for (const address of [dead, stopped.address, "10.9.9.9:11625", other.address])
      scene.network.connect(a, address);
    await scene.clock.advance(1_990);
    assert.deepEqual(scene.pendingOf(a), [dead, stopped.address, "10.9.9.9:11625", other.address]);
    assert.deepEqual(scene.pendingOf(other), ["< 10.0.0.1:0"]);
    scene.network.forget(a);
    await scene.clock.advance(20);
    assert.deepEqual(scene.pendingOf(a), ["10.9.9.9:11625", other.address]);
    await scene.clock.advance(2_980);
    assert.deepEqual(scene.pendingOf(a), ["10.9.9.9:11625", other.address]);
    await scene.clock.advance(20);
    assert.deepEqual([scene.pendingOf(a), scene.pendingOf(other)], [none, none]);
  });

  /**
   * Peer::recvHello, "already-connected peer". h_pending_peers shows that moment. In start3, one pair took 3 s longer.
   */
  it("of two that dial each other at once are both refused, and come about on a later tick", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = [scene.start(), scene.start()];
    scene.network.connect(a, b.address);
    scene.network.connect(b, a.address);
    await scene.clock.advance(1_000);
    assert.deepEqual([scene.peersOf(a), scene.peersOf(b)], [none, none]);
    const seconds = await scene.until(() => scene.peersOf(a).length === 1);
    assert.ok(seconds >= 1 && seconds < 21, `${seconds} s`);
  });

  it("are not begun with a peer that has said HELLO", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = [scene.start(), scene.start()];
    scene.network.connect(a, b.address);
    await scene.clock.advance(10);
    scene.network.connect(b, a.address);
    await scene.clock.advance(1_000);
    assert.deepEqual([scene.peersOf(a), scene.peersOf(b)], [["c2"], ["c1"]]);
  });

  it("with oneself end at once", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    scene.network.connect(a, a.address);
    await scene.clock.advance(100);
    assert.deepEqual([scene.pendingOf(a), scene.peersOf(a)], [none, none]);
  });
});

describe("slots on the fake network", () => {
  /** PeersList::acceptAuthenticatedPeer: counted once the handshake has succeeded. */
  it("let a Core keep 8 peers that it called, and drop the ninth after its handshake", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    const others = scene.startMany(9);
    for (const other of others) scene.network.connect(a, other.address);
    await scene.clock.advance(39);
    assert.equal(scene.pendingOf(a).length, 9);
    await scene.clock.advance(100);
    assert.equal(scene.peersOf(a).length, 8);
    assert.equal(a.database.peers.get(others[8]?.address ?? "")?.failures, 0);
  });

  it("let 64 call a Core", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    const others = scene.startMany(65);
    for (const other of others) scene.network.connect(other, a.address);
    await scene.clock.advance(100);
    assert.equal(scene.peersOf(a).length, 64);
  });

  /** OverlayManagerImpl::availableOutboundAuthenticatedSlots. */
  it("are 3 for what a Core dials by itself, while nobody has called it", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    const others = scene.startMany(5);
    for (const other of others) scene.network.connect(a, other.address);
    await scene.clock.advance(60_000);
    a.start();
    for (const other of others) scene.network.forget(other);
    await scene.clock.advance(2_500);
    assert.equal(scene.peersOf(a).length, 3);
  });
});

describe("the peer tables of the fake network", () => {
  it("bring a peer back by itself within the recorded time of a restart of either", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    for (const core of [b, a]) {
      core.stop();
      assert.deepEqual([scene.peersOf(a), scene.peersOf(b)], [none, none]);
      core.start();
      const seconds = await scene.until(() => scene.peersOf(a).length === 1);
      const longest = recorded("bob back (empty db); reconnect after");
      assert.ok(seconds <= longest, `${seconds} s`);
      await scene.clock.advance(60_000);
    }
  });

  it("remember an address that /connect named, though nobody was there, and try it ever more rarely", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const a = scene.start();
    scene.network.connect(a, dead);
    const tries: number[] = [];
    for (let second = 0; second < 3_600; second += 1) {
      await scene.clock.advance(1_000);
      if (scene.pendingOf(a).length > 0) tries.push(second);
    }
    assert.ok(tries.length > 4 && tries.length < 60, `${tries.length} s of an hour`);
    assert.ok((a.database.peers.get(dead)?.failures ?? 0) >= 4);
  });

  it("know a peer by its address: where it has moved to, nobody finds it", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    b.stop();
    scene.network.forget(b);
    scene.network.move(b, "10.0.9.9:11625");
    b.start();
    await scene.clock.advance(60_000);
    assert.deepEqual([scene.peersOf(a), a.database.peers.addresses], [none, ["10.0.0.2:11625"]]);
    scene.network.connect(a, b.address);
    await scene.clock.advance(100);
    assert.deepEqual(
      [scene.peersOf(a), a.database.peers.addresses],
      [["c2"], ["10.0.0.2:11625", "10.0.9.9:11625"]],
    );
  });

  it("of both must be emptied for two to lose each other for good", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    for (const core of [a, b]) scene.network.forget(core);
    a.start();
    await scene.clock.advance(60_000);
    assert.deepEqual(scene.peersOf(a), none);
  });
});

describe("troubles of the fake network", () => {
  /** b_network, after_drop: back within 3 s. */
  it("let a dropped peer come back within a tick or two, and a banned one stay away", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    scene.network.disconnect(a, b);
    assert.deepEqual(scene.peersOf(b), none);
    assert.ok((await scene.until(() => scene.peersOf(b).length === 1)) <= 6);
    answerRequest(a, "GET", "/droppeer?node=c2&ban=1");
    await scene.clock.advance(60_000);
    assert.deepEqual(scene.peersOf(b), none);
  });

  it("keep a Core that is cut off from its peers until it is healed", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    scene.network.cut(b);
    await scene.clock.advance(20_000);
    assert.deepEqual(scene.peersOf(a), none);
    scene.network.heal(b);
    await scene.until(() => scene.peersOf(a).length === 1);
  });

  it("are the same every time", async () => {
    const histories = await Promise.all(
      [1, 2].map(async () => {
        const scene = new ModelCores({ quorum: 2 });
        const cores = scene.startMany(9);
        for (const core of cores) for (const other of cores) scene.network.connect(core, other.address);
        const history: string[] = [];
        for (let round = 0; round < 40; round += 1) {
          await scene.clock.advance(1_000);
          history.push(cores.map((core) => scene.peersOf(core).join()).join(";"));
        }
        return history;
      }),
    );
    assert.deepEqual(histories[0], histories[1]);
  });
});
