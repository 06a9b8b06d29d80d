import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { CoreApi } from "../../../agent/core/CoreApi.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { CoreModel, type CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { ApplierAmongCores } from "../../../testkit/programs/ApplierAmongCores.ts";

const minute = 60_000;

let scene: ApplierAmongCores;

afterEach(() => scene.end());

const needing = (...members: string[]) => ({ quorumSet: { threshold: members.length, members } });
const outsideAt = (index: number) => `198.18.0.${index}:11625`;
const tenants = (count: number) =>
  Array.from({ length: count }, (_, index) => makeValidator(20 + index, { namespace: "tenant" }));

const outbound = () =>
  scene.network
    .connectionsOf(scene.core)
    .flatMap(({ direction, other }) => (direction === "outbound" ? other.key : []))
    .toSorted();
const ours = () => outbound().filter((key) => /^v\d/.test(key));
const dropped = () => scene.core.drops.map(({ connection }) => connection.other.key);

function startOutside(name: string, index: number, options: Partial<CoreModelOptions>): CoreModel {
  const { clock, core, network } = scene;
  const common = { clock, network, passphrase: core.passphrase, passive: true };
  const started = new CoreModel({ ...common, name, address: outsideAt(index), ...options });
  started.start();
  return started;
}

/** Advances the time, and returns the longest gap between two ledgers of the agent's Core in seconds. */
async function longestGap(milliseconds: number): Promise<number> {
  let [ledger, gap, longest] = [scene.core.ledger, 0, 0];
  for (let passed = 0; passed < milliseconds; passed += 500) {
    await scene.clock.advance(500);
    gap = scene.core.ledger > ledger ? 0 : gap + 0.5;
    ledger = scene.core.ledger;
    longest = Math.max(longest, gap);
  }
  return longest;
}

/** v1 needs `top`, which it has in KNOWN_PEERS. The listed validators never call, and have quorums of their own. */
function besideOthers(
  listed: readonly Peer[],
  setting = "auto",
  { source = "view", slots = 8 } = {},
): CoreModel {
  const core = { outboundSlots: slots, knownPeers: [outsideAt(1)], ...needing("v1", "top") };
  const environment = { DROP_PEERS: setting, MAX_DIALED_PEERS: String(slots) };
  scene = new ApplierAmongCores({ validators: 1, environment, core });
  for (const peer of listed) scene.join(peer, { passive: true, ...needing(peer.name) });
  if (source === "view") scene.publish([makeValidator(1), ...listed]);
  else scene.mount([makeValidator(1), ...listed]);
  return startOutside("top", 1, needing("top"));
}

describe("an agent whose Core needs a validator that is not listed", () => {
  const siblings = [2, 3, 4].map((index) => makeValidator(index));
  const fleets = [
    ["three validators of another namespace", tenants(3)],
    ["eight validators of another namespace", tenants(8)],
    ["three siblings", siblings],
  ] as const;
  for (const setting of ["auto", "dead", "never"])
    for (const [what, listed] of fleets)
      it(`lets Core reach it in its first tick beside ${what}, and again after its restart (${setting})`, async () => {
        const top = besideOthers(listed, setting);
        scene.run().core.start();
        await scene.clock.advance(3_000);
        assert.ok(outbound().includes("top"));
        await scene.clock.advance(minute);
        assert.equal(ours().length, 2);
        top.stop();
        await scene.clock.advance(1_000);
        top.start();
        await scene.clock.advance(30_000);
        assert.equal(scene.status().core.verdict, "healthy");
      });

  it("follows the same rule with the mounted list", async () => {
    besideOthers(siblings, "auto", { source: "file" });
    scene.run().core.start();
    await scene.clock.advance(minute);
    assert.deepEqual([scene.selection.status().source, ours().length], ["file", 2]);
  });

  it("reports none of the validators beyond its budget as missing", async () => {
    besideOthers(tenants(8));
    scene.run().core.start();
    await scene.clock.advance(5 * minute);
    assert.deepEqual(new Set(Object.values(scene.states())), new Set(["connected", "not-planned"]));
    assert.deepEqual([scene.isConfirmed(), scene.status().dialBudget], [true, 2]);
    assert.deepEqual(scene.log.about("peers.unconfirmed"), []);
  });

  it("takes half of the slots once a peer has called, siblings before other namespaces", async () => {
    besideOthers([...tenants(30), ...siblings]);
    scene.run().core.start();
    scene.network.connect(startOutside("caller", 2, needing("nobody")), scene.core.address);
    await scene.clock.advance(minute);
    assert.deepEqual([ours().length, ours().filter((key) => key.length === 2)], [4, ["v2", "v3", "v4"]]);
  });

  it("calls a sibling within two seconds of its start, however many dials have failed", async () => {
    const sibling = makeValidator(2);
    besideOthers([sibling]);
    scene.other(2).stop();
    scene.run().core.start();
    await scene.clock.advance(70_000);
    scene.other(2).start();
    await scene.clock.advance(2_000);
    assert.deepEqual(ours(), ["v2"]);
  });

  it("keeps no slot for a second sibling that is down", async () => {
    besideOthers([...siblings, makeValidator(5)]);
    for (const index of [2, 3, 4]) scene.other(index).stop();
    scene.run().core.start();
    await scene.clock.advance(minute);
    assert.deepEqual(ours(), ["v5"]);
  });

  for (const refusing of [2, 3, 4])
    it(`keeps no slot for a sibling that refuses Core (v${refusing})`, async () => {
      besideOthers(siblings);
      scene.join(makeValidator(refusing), { passive: true, inboundSlots: 0, ...needing(`v${refusing}`) });
      scene.run().core.start();
      await scene.clock.advance(minute);
      assert.equal(ours().length, 2);
    });

  for (const setting of ["auto", "dead"])
    it(`notices that a Core which never had its quorum has filled its limit within the budget (${setting})`, async () => {
      const listed = siblings.slice(0, 2);
      const top = besideOthers(listed, setting);
      top.stop();
      scene.core.start();
      const idle = startOutside("idle", 2, needing("nobody"));
      for (const address of [idle.address, ...listed.map(({ peerString }) => peerString)])
        scene.network.connect(scene.core, address);
      await scene.clock.advance(1_000);
      top.start();
      await scene.run().clock.advance(45_000);
      assert.deepEqual([scene.status().core.verdict, dropped().length > 0], ["healthy", setting === "auto"]);
    });

  for (const isMember of [false, true])
    it(`frees one of three full slots, with a caller, unless a member of the quorum set has it: ${isMember}`, async () => {
      const core = {
        outboundSlots: 3,
        knownPeers: [outsideAt(1)],
        ...needing("v1", "top", isMember ? "v2" : "v1"),
      };
      scene = new ApplierAmongCores({
        validators: 2,
        environment: { DROP_PEERS: "auto", MAX_DIALED_PEERS: "3" },
        core,
      });
      scene.join(makeValidator(2), { passive: true, ...needing("v2") });
      scene.core.start();
      const idle = [2, 3].map((index) => startOutside(`idle-${index}`, index, needing("nobody")).address);
      for (const address of [...idle, makeValidator(2).peerString])
        scene.network.connect(scene.core, address);
      scene.network.connect(startOutside("caller", 4, needing("nobody")), scene.core.address);
      startOutside("top", 1, needing("top"));
      await scene.publish().run().clock.advance(30_000);
      assert.deepEqual([dropped().includes("v2"), outbound().includes("top")], [!isMember, !isMember]);
    });

  it("frees a slot within its budget again if Core has had its quorum in between", async () => {
    const core = { outboundSlots: 3, knownPeers: [outsideAt(1)], ...needing("v1", "top") };
    scene = new ApplierAmongCores({
      validators: 2,
      environment: { DROP_PEERS: "auto", MAX_DIALED_PEERS: "3" },
      core,
    });
    scene.join(makeValidator(2), { passive: true, ...needing("v2") });
    scene.core.start();
    const idle = [2, 3].map((index) => startOutside(`idle-${index}`, index, needing("nobody")).address);
    for (const address of [...idle, makeValidator(2).peerString]) scene.network.connect(scene.core, address);
    const top = startOutside("top", 1, needing("top"));
    await scene.publish().run().clock.advance(50_000);
    assert.ok(outbound().includes("top"));
    scene.network.disconnect(scene.core, top);
    scene.network.connect(scene.core, makeValidator(2).peerString);
    await scene.clock.advance(minute);
    assert.ok(outbound().includes("top"), outbound().join());
  });

  it("does not take another namespace's word that the quorum is all listed", async () => {
    const [liar = makeValidator(20), ...rest] = tenants(8);
    besideOthers([liar, ...rest]);
    scene.join(liar, { key: "top", passive: true, inboundSlots: 0 });
    scene.run().core.start();
    await scene.clock.advance(minute);
    assert.ok(ours().length <= 2, ours().join());
  });

  /** Core has three slots. While `top` restarts, it gives the last one to a third validator. */
  async function loseQuorum(setting: string): Promise<void> {
    const [stranger = makeValidator(20)] = tenants(1);
    const top = besideOthers([...siblings.slice(0, 2), stranger], setting, { slots: 3 });
    scene.run().core.start();
    await scene.clock.advance(minute);
    assert.deepEqual([dropped(), outbound()], [[], ["top", "v2", "v3"]]);
    top.start();
    scene.network.connect(scene.core, stranger.peerString);
  }

  it("yields a slot once Core has lost its quorum, that of another namespace first", async () => {
    await loseQuorum("auto");
    assert.ok((await longestGap(minute)) < 30);
    assert.deepEqual([dropped()[0], scene.status().core.verdict], ["v20", "healthy"]);
    assert.equal(scene.status().drops?.yield, dropped().length);
  });

  for (const [when, stepMs] of [
    ["an hour", 60 * minute],
    ["to just before Core's start", 100_000],
  ] as const)
    it(`yields no slot while ledgers close, although the wall clock is set back ${when}`, async () => {
      besideOthers(siblings);
      scene.core.start();
      await scene.clock.advance(10_000);
      for (const { peerString } of siblings) scene.network.connect(scene.core, peerString);
      await scene.run().clock.advance(minute);
      scene.clock.wallOffset -= stepMs;
      await scene.clock.advance(2 * minute);
      assert.deepEqual(dropped(), []);
    });

  it("yields no slot while Core is connected to its whole quorum set", async () => {
    const core = { knownPeers: [outsideAt(1)], ...needing("v1", "top") };
    scene = new ApplierAmongCores({ validators: 3, environment: { DROP_PEERS: "auto" }, core });
    for (const peer of scene.peers.slice(1)) scene.join(peer, { passive: true, ...needing(peer.name) });
    startOutside("top", 1, needing("top", "nobody"));
    scene.publish().run().core.start();
    await scene.clock.advance(minute);
    assert.deepEqual([dropped(), outbound(), scene.status().noRoom], [[], ["top", "v2", "v3"], undefined]);
  });

  it("reports that Core has no room if it may not drop", async () => {
    await loseQuorum("dead");
    await scene.clock.advance(30_000);
    assert.deepEqual(
      [dropped(), scene.status().noRoom],
      [[], { limit: 3, validators: 3, noDrop: "disabled" }],
    );
    assert.equal(scene.log.about("peers.no-room").length, 1);
  });

  it("says when Core hears that validator only through a sibling", async () => {
    const top = besideOthers([makeValidator(2)]);
    const sibling = scene.join(makeValidator(2), { passive: true, ...needing("v2", "top") });
    scene.network.connect(sibling, top.address);
    scene.core.database.bans.add("top");
    scene.run().core.start();
    await scene.clock.advance(minute);
    assert.equal(scene.status().noOutsidePeer, true);
    scene.core.database.bans.clear();
    scene.network.connect(scene.core, top.address);
    await scene.clock.advance(minute);
    assert.equal(scene.status().noOutsidePeer, undefined);
  });
});

describe("an agent whose Core's quorum is all listed", () => {
  it("finds that out although a member first answered for another network", async () => {
    const member = makeValidator(4, { namespace: "tenant" });
    scene = new ApplierAmongCores({
      validators: 3,
      core: { passive: true, ...needing("v1", "v2", "v3", "v4") },
    });
    scene.join(member, { passive: true, passphrase: "Another Net ; 2026" });
    scene.core.start();
    await scene
      .publish([...scene.peers, member])
      .run()
      .clock.advance(20_000);
    scene.join(member, { passive: true });
    await scene.clock.advance(minute);
    assert.deepEqual(ours(), ["v2", "v3", "v4"]);
  });

  it("dials eight validators in its first second, and asks none of them again", async () => {
    scene = new ApplierAmongCores({ validators: 9 });
    scene.core.start();
    await scene.publish().run().clock.advance(1_100);
    assert.deepEqual([ours().length, scene.status().dialBudget], [8, undefined]);
    const asked = scene.probe.asked.length;
    await scene.clock.advance(30 * minute);
    assert.equal(scene.probe.asked.length, asked);
  });
});

describe("an agent that makes room beside the relay of Core's quorum", () => {
  interface Slots {
    /** The outside peers, oldest first. Those with `relay` in their name pass on the votes of `top`. */
    readonly names: readonly string[];
    readonly preferredKeys?: readonly string[];
    readonly waitMs?: number;
    /** What each peer that is no relay brings. */
    readonly transactionsPerSecond?: number;
    /** The sibling is in the quorum set, so the agent yields no slot of it. Core still needs a vote from outside. */
    readonly isMember?: boolean;
    readonly wrap?: (core: CoreApi) => Partial<CoreApi>;
  }

  async function fillSlots({
    names,
    preferredKeys = [],
    waitMs = 20_000,
    transactionsPerSecond = 0,
    isMember = false,
    wrap = () => ({}),
  }: Slots): Promise<CoreModel> {
    const quorum = isMember
      ? { quorumSet: { threshold: 3, members: ["v1", "v2", "top", "second"] } }
      : needing("v1", "top");
    const core = { outboundSlots: names.length, preferredKeys, passive: true, ...quorum };
    scene = new ApplierAmongCores({
      validators: 2,
      environment: { DROP_PEERS: "auto" },
      core,
      wrap,
    });
    scene.join(makeValidator(2), { passive: true, ...needing("v2", "top") });
    const top = startOutside("top", 100, isMember ? needing("second", "top") : needing("top"));
    if (isMember) scene.network.connect(startOutside("second", 101, needing("second", "top")), top.address);
    scene.core.start();
    for (const [index, name] of names.entries()) {
      const peer = startOutside(
        name,
        index + 1,
        name.includes("relay") ? needing("top") : { ...needing("nobody"), transactionsPerSecond },
      );
      if (name.includes("relay")) scene.network.connect(peer, top.address);
      scene.network.connect(scene.core, peer.address);
      await scene.clock.advance(2_000);
    }
    await scene
      .publish([makeValidator(1)])
      .run()
      .clock.advance(waitMs);
    return top;
  }

  for (const waitMs of [20_000, 10 * minute])
    it(`drops an idle peer and not the younger relay, ${waitMs / 1_000} s after they connected`, async () => {
      await fillSlots({ names: ["idle-1", "idle-2", "relay"], waitMs });
      scene.publish();
      assert.ok((await longestGap(minute)) <= 5);
      assert.deepEqual([dropped(), outbound()], [["idle-2"], ["idle-1", "relay", "v2"]]);
    });

  // Core evicts the first peer, in the order of keys, that it does not prefer.
  const evictions = [
    ["an idle peer", ["idle", "relay", "preferred"]],
    ["the relay", ["x-idle", "relay", "preferred"]],
    ["the sibling", ["x-idle", "x-relay", "preferred"]],
  ] as const;
  for (const [whom, names] of evictions)
    it(`brings back a peer that Core prefers by key, although Core evicts ${whom} for it`, async () => {
      await fillSlots({ names, preferredKeys: ["preferred"] });
      scene.publish();
      assert.ok((await longestGap(2 * minute)) <= 10);
      assert.deepEqual(outbound(), ["preferred", names[1], "v2"].toSorted());
      assert.equal(dropped().filter((key) => key === "preferred").length, 1);
    });

  it("backs off once ledgers have stopped after two drops, and says so", async () => {
    const top = await fillSlots({ names: ["idle-1", "idle-2", "relay"], transactionsPerSecond: 2.5 });
    scene.publish();
    for (let ms = 0; ms < minute && dropped().length < 3; ms += 100) await scene.clock.advance(100);
    top.stop();
    await scene.clock.advance(20_000);
    top.start();
    scene.network.connect(top, outsideAt(3));
    await scene.clock.advance(10 * minute);
    assert.deepEqual(outbound(), ["idle-1", "idle-2", "relay"]);
    assert.deepEqual(
      [scene.status().undoneDrop?.nodeId, scene.status().peers[0]?.refusal?.noDrop],
      [dropped()[2], "backoff"],
    );
  });

  it("undoes the drop of a relay that transactions hide, and drops another peer instead", async () => {
    await fillSlots({ names: ["idle-1", "idle-2", "relay"], transactionsPerSecond: 2.5 });
    scene.publish();
    assert.ok((await longestGap(minute)) <= 15);
    assert.deepEqual(outbound().slice(1), ["relay", "v2"]);
    await scene.clock.advance(10 * minute);
    assert.deepEqual([dropped().slice(0, 2), dropped().length], [["relay", "v2"], 3]);
    assert.equal(scene.log.about("core.drop.undone").length, 1);
    assert.deepEqual(
      scene.events.map(({ reason }) => reason),
      ["DropUndone"],
    );
  });

  /** The agent will drop the relay. After its nth drop, Core's own dial gives the slot to the nth of `winners`. */
  async function loseRaces(winners: readonly (string | undefined)[]): Promise<void> {
    const addresses: Record<string, string> = {
      v2: makeValidator(2).peerString,
      newcomer: outsideAt(50),
      another: outsideAt(51),
      second: outsideAt(101),
    };
    await fillSlots({
      names: ["idle-1", "idle-2", "relay"],
      transactionsPerSecond: 2.5,
      isMember: true,
      wrap: (core) => ({
        dropPeer: async (id, signal) => {
          const result = await core.dropPeer(id, signal);
          const address = addresses[winners[dropped().length - 1] ?? ""];
          if (address === undefined) return result;
          scene.network.connect(scene.core, address);
          await scene.clock.sleep(50, signal);
          return result;
        },
      }),
    });
    for (const [index, name] of ["newcomer", "another"].entries())
      startOutside(name, 50 + index, { ...needing("nobody"), transactionsPerSecond: 5 });
    scene.publish();
  }

  const undos = () => scene.status().drops?.undo;

  const races = [
    ["the sibling takes the slot that the undo has freed", [undefined, "v2"], ["v2", "v2"]],
    ["an outside peer takes that slot", [undefined, "newcomer"], ["v2", "newcomer"]],
    ["each of them takes it once", [undefined, "newcomer", "v2"], ["v2", "newcomer", "v2"]],
  ] as const;
  for (const [what, winners, holders] of races)
    it(`restores the relay although ${what}`, async () => {
      await loseRaces(winners);
      const gap = await longestGap(minute);
      assert.ok(gap <= 15, `${gap} s without a ledger`);
      assert.deepEqual(dropped().slice(0, -1), ["relay", ...holders]);
      assert.deepEqual(outbound().slice(1), ["relay", "v2"]);
      assert.equal(scene.log.about("core.drop.undone").length, 1);
    });

  it("restores the relay although its slot went to an outside peer instead of the sibling", async () => {
    await loseRaces(["newcomer", "another"]);
    const gap = await longestGap(minute);
    assert.ok(gap <= 15, `${gap} s without a ledger`);
    assert.ok(outbound().includes("relay"));
  });

  it("takes no slot back from an outside member of the quorum set", async () => {
    await loseRaces([undefined, "second"]);
    await scene.clock.advance(3_000);
    scene.network.coreAt(outsideAt(100))?.stop();
    await scene.clock.advance(minute);
    assert.deepEqual([dropped().includes("second"), outbound().includes("second")], [false, true]);
  });

  it("gives up an undo after three attempts", async () => {
    await loseRaces([undefined, ...Array.from({ length: 10 }, () => "v2")]);
    await scene.clock.advance(minute);
    assert.equal(undos(), 3);
  });

  it("does not retry an undo whose peer is down, whoever takes the slot later", async () => {
    await loseRaces([]);
    for (let ms = 0; ms < minute && dropped().length === 0; ms += 100) await scene.clock.advance(100);
    scene.network.coreAt(outsideAt(3))?.stop();
    await scene.clock.advance(minute);
    assert.deepEqual([undos(), ours()], [1, ["v2"]]);
  });

  it("does not blame a drop for a ledger that was late already", async () => {
    // Core 27.1.0 counts a ledger's age from its nomination, so the one before a slow round is 10 s old for a moment.
    await fillSlots({ names: ["idle-1", "idle-2", "relay"] });
    scene.publish();
    while (dropped().length === 0) await scene.clock.advance(100);
    scene.core.script = { ledgerAgeSeconds: 10 };
    await scene.clock.advance(2_000);
    scene.core.script = {};
    await scene.clock.advance(minute);
    assert.deepEqual([dropped(), outbound()], [["idle-2"], ["idle-1", "relay", "v2"]]);
    assert.deepEqual(scene.events, []);
  });

  it("leaves the slots of a Core that catches up alone", async () => {
    await fillSlots({ names: ["idle-1", "idle-2", "relay"] });
    scene.core.script = { state: "Catching up" };
    await scene.publish().clock.advance(5 * minute);
    assert.deepEqual(dropped(), []);
  });

  it("leaves the slots of a Core that is out of sync to its own search", async () => {
    const top = await fillSlots({ names: ["idle-1", "idle-2", "relay"] });
    top.stop();
    await scene.clock.advance(20_000);
    await scene.publish().clock.advance(5 * minute);
    assert.deepEqual([dropped(), scene.status().peers[0]?.refusal?.noDrop], [[], "searching"]);
  });
});

describe("an agent whose Core refuses members of its quorum set", () => {
  async function refuse(listed: readonly Peer[], key: string): Promise<void> {
    const members = [key, ...listed.map(({ name }) => name)];
    const core = {
      key,
      outboundSlots: 8,
      passive: true,
      quorumSet: { threshold: 1, members: ["v1", ...members.slice(1)] },
    };
    scene = new ApplierAmongCores({ validators: 1, environment: { DROP_PEERS: "auto" }, core });
    for (const peer of listed) scene.join(peer, { passive: true });
    scene.core.start();
    for (let index = 1; index <= 8; index += 1)
      scene.network.connect(scene.core, startOutside(`idle-${index}`, index, needing("nobody")).address);
    await scene.clock.advance(10_000);
    scene.publish([makeValidator(1), ...listed]).run();
  }

  it("gives other namespaces one slot, although each of their pods passes for a member", async () => {
    await refuse(tenants(4), "v1");
    await scene.clock.advance(2 * 60 * minute);
    assert.deepEqual([dropped().length, ours().length], [1, 1]);
    assert.ok(scene.status().peers.some(({ refusal }) => refusal?.noDrop === "foreign-slot"));
  });

  it("leaves four seconds without a dial to the side with the smaller node id", async () => {
    await refuse([makeValidator(2)], "v9");
    await scene.clock.advance(minute);
    const times = scene.dials().map(({ at }) => at);
    const pauses = times.slice(1).map((at, index) => at - (times[index] ?? 0));
    assert.ok(
      pauses.some((pause) => pause >= 3_900),
      pauses.join(),
    );
    assert.deepEqual(ours(), ["v2"]);
  });
});
