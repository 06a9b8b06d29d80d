import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { CoreDatabase } from "../../../../testkit/core/fake/CoreDatabase.ts";
import type { CoreModel } from "../../../../testkit/core/fake/CoreModel.ts";
import { coreTraits, type CoreVersion } from "../../../../testkit/core/fake/CoreVersion.ts";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { readRecording, type SeenState } from "../../../../testkit/core/fake/Recording.ts";

const versions = ["19.0.1", "27.1.0"] as const;

function statesOf(version: CoreVersion, name: "alone_no_quorum_states"): readonly SeenState[] {
  const { b_network: network } = readRecording(version).observed as {
    readonly b_network: { readonly alone_no_quorum_states: readonly SeenState[] };
  };
  return network[name];
}

function ledgers(cores: readonly CoreModel[]): readonly number[] {
  return cores.map(({ ledger }) => ledger);
}

describe("the quorum of the fake network", () => {
  /** Core's default threshold for a flat set of n: n - (n - 1) / 3. */
  it("is Core's default for a flat set of all members, run or not", async () => {
    for (const [members, needed] of [
      [1, 1],
      [3, 3],
      [4, 3],
      [9, 7],
      [10, 7],
      [12, 9],
      [20, 14],
      [40, 27],
    ] as const) {
      const scene = new ModelCores();
      const last = scene.make();
      for (let index = needed; index < members; index += 1) scene.make();
      const cores = scene.startMany(needed - 1);
      scene.chain(cores);
      await scene.clock.advance(10_000);
      assert.ok(
        cores.every(({ ledger }) => ledger === 1),
        `${members} without the last`,
      );
      last.start();
      const [first] = cores;
      if (first) scene.network.connect(first, last.address);
      await scene.clock.advance(10_000);
      assert.ok(last.ledger > 1 && last.ledgerAgeSeconds < 5, `${members} with it`);
    }
  });

  it("can be set so that two Cores connected only to each other close ledgers", async () => {
    const scene = new ModelCores({ quorum: 2 });
    const [a, b] = await scene.startPair();
    for (let index = 0; index < 8; index += 1) scene.make();
    assert.ok(a.ledgerAgeSeconds < 5 && b.ledgerAgeSeconds < 5);
  });

  it("is not held by two of ten, however well connected they say they are", async () => {
    const scene = new ModelCores();
    for (let index = 0; index < 8; index += 1) scene.make();
    const [a, b] = await scene.startPair();
    assert.deepEqual([a.authenticatedPeers, b.authenticatedPeers], [1, 1]);
    assert.deepEqual([a.ledger, b.ledger, a.state], [1, 1, "Joining SCP"]);
  });

  it("counts neither non-members nor Cores on another network", async () => {
    const scene = new ModelCores();
    const members = scene.startMany(3);
    const watcher = scene.start({ quorumMember: false });
    const stranger = scene.start({ passphrase: "another" });
    for (const core of members.slice(1)) scene.network.connect(watcher, core.address);
    for (const core of members) scene.network.connect(stranger, core.address);
    await scene.clock.advance(20_000);
    assert.deepEqual(ledgers([...members, watcher]), [1, 1, 1, 1]);
    scene.network.connect(watcher, members[0]?.address ?? "");
    await scene.clock.advance(20_000);
    assert.deepEqual(new Set(ledgers([...members, watcher])), new Set([watcher.ledger]));
    assert.ok(watcher.ledger > 1);
    assert.ok(stranger.ledger > 1, "a network of one goes on by itself");
  });

  it("may be none at all: each closes by itself", async () => {
    const scene = new ModelCores({ quorum: 0 });
    const [a, b] = [scene.start(), scene.start()];
    await scene.clock.advance(18_300);
    assert.deepEqual([a.ledger, a.ledgerAgeSeconds, b.ledger], [5, 1, 5]);
  });
});

describe("the ledgers of the fake network", () => {
  it("come every 5 s, the first 2 s after the quorum is there, for all at once", async () => {
    const scene = new ModelCores();
    const cores = scene.startMany(4);
    scene.chain(cores);
    await scene.clock.advance(2_030);
    assert.deepEqual(ledgers(cores), [1, 1, 1, 1]);
    await scene.clock.advance(20);
    assert.deepEqual(ledgers(cores), [2, 2, 2, 2]);
    await scene.clock.advance(25_000);
    assert.deepEqual(ledgers(cores), [7, 7, 7, 7]);
  });

  it("end with the quorum, and go on where they ended when it is back", async () => {
    const scene = new ModelCores();
    const cores = scene.startMany(3);
    scene.chain(cores);
    await scene.clock.advance(20_000);
    const [, second] = cores;
    const reached = second?.ledger ?? 0;
    second?.stop();
    await scene.clock.advance(60_000);
    assert.deepEqual(ledgers(cores), [reached, reached, reached]);
    second?.start();
    const seconds = await scene.until(() => ledgers(cores).every((ledger) => ledger > reached));
    assert.ok(seconds < 40, `${seconds} s`);
  });

  it("that a restarted Core missed, up to 12, it has as soon as it is back among its peers", async () => {
    const scene = new ModelCores();
    const cores = scene.startMany(4);
    for (const core of cores) for (const other of cores) scene.network.connect(core, other.address);
    await scene.until(() => cores.every((core) => scene.peersOf(core).length === 3));
    await scene.clock.advance(60_000);
    const [a, b] = cores as [CoreModel, CoreModel];
    a.stop();
    await scene.clock.advance(45_000);
    a.start();
    await scene.until(() => scene.peersOf(a).length > 0);
    assert.deepEqual([a.ledger, a.state], [b.ledger, "Synced!"]);
  });
});

for (const version of versions)
  describe(`states of a fake Core ${version}`, () => {
    it("without a quorum: those recorded, at their times", async () => {
      const [, synced, joining] = statesOf(version, "alone_no_quorum_states");
      const scene = new ModelCores({ quorum: 2 });
      const core = scene.start({ version });
      assert.equal(core.state, synced?.state);
      await scene.clock.advance(34_900);
      assert.equal(core.state, synced?.state);
      await scene.clock.advance((joining?.t ?? 0) * 1_000 - 34_900);
      assert.equal(core.state, joining?.state);
      const age = version === "19.0.1" ? Math.floor(scene.clock.now() / 1_000) : 0;
      assert.deepEqual([core.ledger, core.ledgerAgeSeconds], [1, age]);
    });

    /** b_network, quorum_lost_states and quorum_loss. */
    it("that loses the quorum: Synced! until its ledger is 35 s old, and again as soon as a ledger comes", async () => {
      const scene = new ModelCores({ quorum: 2 });
      const [a, b] = [scene.start({ version }), scene.start({ version })];
      scene.network.connect(a, b.address);
      await scene.clock.advance(2_100);
      b.stop();
      await scene.clock.advance(34_800);
      assert.deepEqual([a.state, a.ledgerAgeSeconds], ["Synced!", 34]);
      await scene.clock.advance(200);
      assert.deepEqual([a.state, a.ledgerAgeSeconds], ["Joining SCP", 35]);
      b.start();
      await scene.until(() => a.state === "Synced!");
      assert.ok(a.ledger > 2);
    });

    /** d_catchup: Synced! with an old ledger until 35 s, Catching up, Synced!. */
    it("that is far behind: believes itself in step for 35 s, catches up, and is", async () => {
      const scene = new ModelCores({ quorum: 2 });
      const others = scene.startMany(2, { version });
      scene.chain(others);
      await scene.clock.advance(100_000);
      const core = scene.start({ version });
      scene.network.connect(core, others[0]?.address ?? "");
      await scene.clock.advance(34_900);
      assert.deepEqual([core.state, core.ledger], ["Synced!", 1]);
      await scene.clock.advance(200);
      assert.deepEqual([core.state, core.ledger], ["Catching up", 1]);
      await scene.clock.advance(coreTraits[version].catchUp);
      assert.deepEqual([core.state, core.ledger], ["Synced!", others[0]?.ledger]);
    });

    /** d_catchup, "brand-new db joins running network (--wait-for-consensus)"; g_boot, wait_for_consensus_alone. */
    it("that waits for consensus: is Joining SCP or Connected until it hears the network", async () => {
      const scene = new ModelCores({ quorum: 2 });
      const others = scene.startMany(2, { version });
      scene.chain(others);
      await scene.clock.advance(100_000);
      const fresh = scene.start({ version, waitsForConsensus: true });
      assert.equal(fresh.state, "Joining SCP");
      scene.network.connect(fresh, others[0]?.address ?? "");
      await scene.clock.advance(100);
      assert.equal(fresh.state, "Catching up");
      await scene.clock.advance(coreTraits[version].catchUp);
      assert.equal(fresh.state, "Synced!");
      const database = Object.assign(new CoreDatabase(), { ledger: 4, closedAt: 0 });
      const known = scene.start({ version, waitsForConsensus: true, database });
      assert.equal(known.state, "Connected");
      await scene.clock.advance(35_000);
      assert.equal(known.state, "Joining SCP");
    });
  });
