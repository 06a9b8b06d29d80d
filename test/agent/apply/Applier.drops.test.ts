import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { coreFailure } from "../../../agent/core/readAnswer.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import type { CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { PublicPeers } from "../../../testkit/core/fake/PublicPeers.ts";
import {
  ApplierAmongCores,
  type ApplierAmongCoresOptions,
} from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;

let scene: ApplierAmongCores;

afterEach(async () => {
  assert.deepEqual([...scene.core.database.bans], []);
  await scene.end();
});

const peer = (name: string) => scene.status().peers.find((each) => each.name === name);
const why = (name: string) => [peer(name)?.refusal?.reason, peer(name)?.refusal?.noDrop];
const dropped = () => scene.core.drops.map(({ connection }) => connection.address);

interface Crowding extends ApplierAmongCoresOptions {
  readonly setting?: string;
  readonly slots?: number;
  /** Options that depend on the public peers' addresses. */
  readonly coreOf?: (crowd: readonly string[]) => Partial<CoreModelOptions>;
  readonly crowd?: Partial<CoreModelOptions>;
  readonly siblings?: Partial<CoreModelOptions>;
}

/** Public peers fill Core's outbound slots before its agent runs. The other validators never dial. */
async function crowded(options: Crowding = {}): Promise<readonly string[]> {
  const { coreOf, crowd, setting = "auto", siblings, slots = 3, validators = 3 } = options;
  const knownPeers = Array.from({ length: slots + 2 }, (_, index) => `198.18.0.${index + 1}:11625`);
  scene = new ApplierAmongCores({
    ...options,
    validators,
    environment: { ...(setting && { DROP_PEERS: setting }), ...options.environment },
    core: { outboundSlots: slots, knownPeers, ...coreOf?.(knownPeers) },
  });
  for (const other of scene.peers.slice(1)) scene.join(other, { passive: true, ...siblings });
  const outside = new PublicPeers({
    clock: scene.clock,
    network: scene.network,
    passphrase: scene.core.passphrase,
  });
  outside.start(knownPeers.length, crowd);
  scene.core.start();
  outside.startCaller([scene.core.address]);
  await scene.clock.advance(20_000);
  return knownPeers;
}

/** Core closes ledgers by itself, and trusts none of the other validators. */
const selfSufficient: Crowding = {
  siblings: { quorumMember: false },
  coreOf: () => ({ quorumSet: { threshold: 1, members: ["v1"] } }),
};

/** Core loses one outbound peer, and dials this address by itself. */
function giveSlotTo(address: string): void {
  const outbound = scene.network.connectionsOf(scene.core).find((each) => each.direction === "outbound");
  assert.ok(outbound);
  scene.network.disconnect(scene.core, outbound.other);
  scene.network.connect(scene.core, address);
}

describe("an agent whose Core has no free outbound slot", () => {
  for (const slots of [3, 8])
    it(`drops one public peer of ${slots} for each sibling within 15 s, and none at rest`, async () => {
      await crowded({ slots });
      scene.publish().run();
      await scene.clock.advance(15_000);
      assert.deepEqual(scene.states(), { v2: "connected", v3: "connected" });
      await scene.clock.advance(10 * minute);
      assert.deepEqual(scene.status().drops, { setting: "auto", dead: 0, room: 2, yield: 0, undo: 0 });
      assert.equal(dropped().length, 2);
      assert.equal(scene.log.about("core.drop").length, 2);
      assert.equal(scene.metrics.times("dropped room"), 2);
      assert.deepEqual(scene.log.about("peers.rejected"), []);
    });

  it("makes room although each handshake lasts for several checks", async () => {
    await crowded({ handshake: 600 });
    scene.publish().run();
    await scene.clock.advance(15_000);
    assert.deepEqual([scene.states(), dropped().length], [{ v2: "connected", v3: "connected" }, 2]);
  });

  it("makes room for one sibling while two pods share the node id of another", async () => {
    await crowded({ slots: 8 });
    scene.publish(scene.peers.slice(0, 2)).run();
    await scene.clock.advance(minute);
    const copy = makeValidator(2, { ip: "10.0.1.2" });
    scene.join(copy, { passive: true });
    scene.publish([makeValidator(1), copy, makeValidator(3)]);
    await scene.clock.advance(15_000);
    assert.deepEqual(scene.states(), { v2: "stale", v3: "connected" });
  });

  for (const setting of ["", "never", "dead"])
    it(`drops nothing with DROP_PEERS "${setting}", and logs the cure once`, async () => {
      await crowded({ ...selfSufficient, setting, validators: 2 });
      scene.publish().run();
      await scene.clock.advance(10 * minute);
      assert.deepEqual([dropped(), why("v2")], [[], ["slots-full", "disabled"]]);
      assert.match(peer("v2")?.detail ?? "", /PREFERRED_PEER_KEYS/);
      assert.equal(scene.log.about("peers.rejected").length, 1);
    });

  for (const seconds of [0, 10, 20])
    it(`connects a refused validator soon after Core restarts with the cure, ${120 + seconds} s later`, async () => {
      const preferredKeys: string[] = [];
      await crowded({
        ...selfSufficient,
        coreOf: (crowd) => ({ ...selfSufficient.coreOf?.(crowd), preferredKeys }),
        setting: "never",
        validators: 2,
      });
      await scene
        .publish()
        .run()
        .clock.advance(2 * minute + seconds * 1_000);
      assert.deepEqual(why("v2"), ["slots-full", "disabled"]);
      scene.core.stop();
      preferredKeys.push("v2");
      scene.core.start();
      await scene.clock.advance(10_000);
      assert.equal(peer("v2")?.state, "connected");
    });

  it("leaves half of the slots to others", async () => {
    await crowded({ slots: 4, validators: 5 });
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.equal(dropped().length, 2);
    const refusals = scene.status().peers.flatMap(({ refusal }) => refusal?.noDrop ?? []);
    assert.deepEqual(refusals, ["reserved", "reserved"]);
  });

  for (const quorumMember of [false, true])
    it(`makes room for another namespace only if it is in the quorum set: ${quorumMember}`, async () => {
      await crowded({ validators: 2, siblings: { quorumMember } });
      scene.publish([makeValidator(1), makeValidator(2, { namespace: "tenant" })]).run();
      await scene.clock.advance(minute);
      assert.equal(dropped().length, quorumMember ? 1 : 0);
      assert.deepEqual(why("v2"), quorumMember ? [undefined, undefined] : ["slots-full", "foreign"]);
    });

  it("drops no member of the quorum set", async () => {
    await crowded({ crowd: { quorumMember: true } });
    scene.publish().run();
    await scene.clock.advance(30_000);
    assert.deepEqual([dropped(), why("v2")], [[], ["slots-full", "protected"]]);
  });

  it("drops no static peer, whether it is given by address or by name", async () => {
    const STATIC_PEERS = "198.18.0.1:11625,198.18.0.2:11625,others.example:11625";
    await crowded({ environment: { STATIC_PEERS } });
    scene.probe.names.set("others.example", ["198.18.0.3", "198.18.0.4", "198.18.0.5"]);
    scene.publish().run();
    await scene.clock.advance(30_000);
    assert.deepEqual(dropped(), []);
  });

  for (const namespace of ["validators", "tenant"])
    it(`recognizes a validator of ${namespace} that was down and returns through a Service`, async () => {
      const service = "10.96.0.2:11625";
      const returning = makeValidator(2, { namespace });
      await crowded(selfSufficient);
      scene.network.route(service, () => returning.peerString);
      scene.other(2).stop();
      scene.publish([makeValidator(1), returning]).run();
      await scene.clock.advance(3 * minute);
      const core = scene.join(returning, { passive: true, quorumMember: false });
      giveSlotTo(service);
      await scene.clock.advance(1_000);
      assert.ok(scene.network.connectionsOf(scene.core).some(({ other }) => other === core));
      scene.publish([makeValidator(1), returning, makeValidator(3)]);
      await scene.clock.advance(15_000);
      assert.ok(!dropped().includes(service), dropped().join());
      assert.deepEqual(scene.states(), { v2: "connected", v3: "connected" });
    });

  it("keeps the Service connection of a validator that its budget leaves undialed", async () => {
    const [service, stranger] = ["10.96.0.9:11625", makeValidator(9, { namespace: "tenant" })];
    const quorumSet = { threshold: 1, members: ["v1", "unlisted"] };
    await crowded({ siblings: { quorumMember: false }, coreOf: () => ({ quorumSet }) });
    scene.join(stranger, { passive: true, quorumMember: false });
    scene.network.route(service, () => stranger.peerString);
    giveSlotTo(service);
    await scene.clock.advance(1_000);
    await scene
      .publish([...scene.peers, stranger])
      .run()
      .clock.advance(minute);
    assert.deepEqual([dropped().length, dropped().includes(service)], [1, false]);
  });

  it("keeps a validator's connection through a Service while its pod also calls", async () => {
    const [service, sibling] = ["10.96.0.2:11625", makeValidator(2)];
    const call = { address: sibling.peerString, direction: "inbound", id: "", authenticated: false } as const;
    let isCalling = false;
    const wrap: Crowding["wrap"] = (core) => ({
      peers: async (signal) => {
        const result = await core.peers(signal);
        if (!result.ok || !isCalling) return result;
        return { ...result, value: { ...result.value, connections: [...result.value.connections, call] } };
      },
    });
    await crowded({ ...selfSufficient, wrap });
    scene.network.route(service, () => sibling.peerString);
    giveSlotTo(service);
    await scene.clock.advance(1_000);
    await scene
      .publish([makeValidator(1), sibling])
      .run()
      .clock.advance(minute);
    isCalling = true;
    await scene.publish().clock.advance(15_000);
    assert.ok(!dropped().includes(service), dropped().join());
    assert.deepEqual(scene.states(), { v2: "connected", v3: "connected" });
  });

  for (const [whose, entry] of [
    ["another namespace's", { namespace: "tenant" }],
    ["an unlabeled", { network: "" }],
  ] as const)
    it(`keeps the Service connection of ${whose} validator that it has yet to identify`, async () => {
      const [service, silent] = ["10.96.0.3:11625", makeValidator(3, entry)];
      await crowded(selfSufficient);
      scene.network.route(service, () => silent.peerString);
      giveSlotTo(service);
      await scene.clock.advance(10_000);
      // Each dial and each question to the pod's own address hangs.
      scene.network.route(silent.peerString, () => "10.9.9.9:11625");
      scene.network.addSilent(silent.peerString);
      scene.publish([makeValidator(1), makeValidator(2), silent]).run();
      await scene.clock.advance(8_000);
      assert.deepEqual([peer("v2")?.state, dropped().includes(service)], ["connected", false]);
    });

  it("makes room after the first dial that shows full slots, if the other Core refused before", async () => {
    // With a quorum of callers, Core is healthy, and each dial waits longer than the last.
    await crowded({ validators: 2 });
    const sibling = scene.other(2);
    for (const caller of [3, 4].map((index) => scene.join(makeValidator(index), { passive: true })))
      scene.network.connect(caller, scene.core.address);
    const dials = () => scene.dialed().length;
    scene.core.database.bans.add(sibling.key);
    await scene
      .publish()
      .run()
      .clock.advance(5 * minute);
    assert.deepEqual(why("v2"), ["remote-refuses", undefined]);
    scene.core.database.bans.clear();
    for (const before = dials(); dials() === before;) await scene.clock.advance(1_000);
    // The agent first counts the peers' messages for one ledger.
    await scene.clock.advance(8_000);
    assert.deepEqual(scene.states(), { v2: "connected" });
  });

  it("drops nothing while the quorum set can't be read", async () => {
    await crowded({ wrap: () => ({ quorumSet: async () => coreFailure("unreadable", "no set") }) });
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.deepEqual([dropped(), why("v2")], [[], ["slots-full", "no-quorum-set"]]);
  });

  it("drops nothing if Core does not show who refuses", async () => {
    await crowded({
      ...selfSufficient,
      wrap: () => ({ refusedOutbound: async () => coreFailure("unreadable", "no meter") }),
    });
    scene.publish().run();
    await scene.clock.advance(5 * minute);
    assert.deepEqual([dropped(), why("v2")], [[], ["unknown", undefined]]);
  });

  it("names the other side's slots for a validator that got no drop because two others had failed", async () => {
    await crowded({ siblings: { inboundSlots: 0 }, validators: 4, slots: 8 });
    scene.publish().run();
    await scene.clock.advance(5 * minute);
    const refusals = ["v2", "v3", "v4"].map((name) => peer(name)?.refusal);
    assert.ok(refusals.some((refusal) => refusal?.reason === "slots-full"));
    for (const refusal of refusals) assert.match(refusal?.cure ?? "", /MAX_ADDITIONAL_PEER_CONNECTIONS/);
  });

  const futile: readonly (readonly [string, Crowding, string])[] = [
    ["the other side's inbound slots are full", { siblings: { inboundSlots: 0 } }, "remote-full"],
    [
      "Core has PREFERRED_PEERS_ONLY",
      { coreOf: (all) => ({ preferredPeers: all.slice(0, 3), preferredOnly: true }) },
      "preferred-only",
    ],
    [
      "the dropped peers are preferred and return",
      { coreOf: (all) => ({ preferredPeers: all }) },
      "slots-full",
    ],
  ];
  for (const [when, options, reason] of futile)
    it(`backs off after at most two drops if ${when}, and says so`, async () => {
      await crowded(options);
      scene.publish().run();
      await scene.clock.advance(25 * minute);
      assert.ok([1, 2].includes(dropped().length), dropped().join());
      assert.deepEqual(why("v2"), [reason, "backoff"]);
      assert.ok((peer("v2")?.refusal?.retryInSeconds ?? 0) > 0);
      const backoffs = scene.log.about("core.drop.backoff").length;
      assert.ok(backoffs > 0 && backoffs <= dropped().length, `${backoffs} backoffs`);
    });

  it("stops asking a Core that does not drop", async () => {
    await crowded({ wrap: () => ({ dropPeer: async () => coreFailure("unknown-command", "404") }) });
    scene.publish().run();
    await scene.clock.advance(10 * minute);
    assert.equal(scene.log.about("core.drop.failed").length, 2);
    assert.equal(scene.status().drops?.room, 0);
  });
});

describe("an agent whose peer returns at a new address", () => {
  const moved = makeValidator(2, { ip: "10.0.1.2" });

  async function connected(setting: string): Promise<void> {
    scene = await new ApplierAmongCores({
      validators: 3,
      environment: { DROP_PEERS: setting },
    }).startHealthy();
    scene.publish().run();
    await scene.clock.advance(minute);
  }

  function replace(entry = moved, key = "v2"): void {
    scene.join(entry, { key });
    scene.publish([makeValidator(1), entry, makeValidator(3)]);
  }

  for (const entry of [moved, { ...moved, name: "v2-other", pod: "v2-other" }])
    it(`drops the dead connection and connects to ${entry.pod} within 3 s`, async () => {
      await connected("dead");
      scene.network.vanish(scene.other(2));
      replace(entry);
      await scene.clock.advance(3_000);
      assert.deepEqual(dropped(), ["10.0.0.2:11625"]);
      assert.deepEqual([peer(entry.name)?.state, peer(entry.name)?.address], ["connected", undefined]);
      assert.equal(scene.metrics.times("dropped dead"), 1);
    });

  for (const isMute of [false, true])
    it(`drops a dead connection that was made ${isMute ? "while Core did not answer" : "between two checks of Core"}`, async () => {
      let isFailing = false;
      scene = await new ApplierAmongCores({
        validators: 3,
        environment: { DROP_PEERS: "dead" },
        wrap: (core) => ({
          info: async (signal) => (isFailing ? coreFailure("unreadable", "no state") : core.info(signal)),
        }),
      }).startHealthy();
      const own = scene.peers.slice(0, 3);
      const [brief, returned] = [makeValidator(4), makeValidator(4, { ip: "10.0.1.4" })];
      await scene.publish().run().clock.advance(minute);
      isFailing = isMute;
      await scene.publish([...own, brief]).clock.advance(2 * minute);
      const core = scene.join(brief, { passive: true });
      scene.network.connect(scene.core, brief.peerString);
      await scene.clock.advance(500);
      scene.network.vanish(core);
      await scene.publish(own).clock.advance(5_000);
      isFailing = false;
      scene.join(returned, { key: "v4" });
      await scene.publish([...own, returned]).clock.advance(3_000);
      assert.deepEqual([dropped(), peer("v4")?.state], [[brief.peerString], "connected"]);
    });

  // An entry has its StellarNode's name while the CRD is served, and otherwise its pod's.
  const renamings = [
    ["while it is away", { name: "v2" }, { name: "v2-0" }],
    ["before it returns in another pod", { name: "v2-0" }, { name: "v2", pod: "v2-green-0" }],
  ] as const;
  for (const [when, before, after] of renamings)
    it(`drops the dead connection of another namespace's validator that is renamed ${when}`, async () => {
      scene = await new ApplierAmongCores({
        validators: 2,
        environment: { DROP_PEERS: "dead" },
      }).startHealthy();
      const entry = makeValidator(2, { namespace: "tenant" });
      scene.publish([makeValidator(1), { ...entry, ...before }]).run();
      await scene.clock.advance(minute);
      await scene.publish([makeValidator(1), entry]).clock.advance(minute);
      scene.network.vanish(scene.other(2));
      const returned = { ...moved, namespace: "tenant", ...after };
      scene.join(returned, { key: "v2" });
      await scene.publish([makeValidator(1), returned]).clock.advance(3_000);
      assert.deepEqual(dropped(), [entry.peerString]);
    });

  it("drops the dead connection although Core's clock is slower than the agent's", async () => {
    const wrap: ApplierAmongCoresOptions["wrap"] = (core) => ({
      peers: async (signal) => {
        const result = await core.peers(signal);
        if (!result.ok) return result;
        const connections = result.value.connections.map((each) => ({
          ...each,
          ageSeconds: (each.ageSeconds ?? 0) * 0.92,
        }));
        return { ...result, value: { ...result.value, connections } };
      },
    });
    scene = await new ApplierAmongCores({
      validators: 3,
      environment: { DROP_PEERS: "dead" },
      wrap,
    }).startHealthy();
    await scene.publish().run().clock.advance(30_000);
    scene.network.vanish(scene.other(2));
    scene.publish([makeValidator(1), makeValidator(3)]);
    await scene.clock.advance(55_000);
    replace();
    await scene.clock.advance(3_000);
    assert.deepEqual(dropped(), ["10.0.0.2:11625"]);
  });

  it("does not call the dead connection connected with never, and connects once it has timed out", async () => {
    await connected("never");
    scene.network.vanish(scene.other(2));
    replace();
    await scene.clock.advance(40_000);
    assert.deepEqual([peer("v2")?.state, ...why("v2")], ["stale", "stale-connection", "disabled"]);
    await scene.clock.advance(32_000);
    assert.deepEqual([dropped(), peer("v2")?.state], [[], "connected"]);
  });

  it("reports two live pods with one node id, and drops neither", async () => {
    await connected("auto");
    replace();
    await scene.clock.advance(10 * minute);
    assert.deepEqual([dropped(), why("v2")], [[], ["shared-id", undefined]]);
    const pods = ["validators/v2-0", "validators/v2-0 at 10.0.0.2:11625"];
    assert.deepEqual(scene.status().sharedNodeIds, [{ nodeId: "v2", pods }]);
  });

  it("drops the dead connection with a pod that vanished just after it replaced a copy", async () => {
    await connected("dead");
    const second = scene.join(moved, { key: "v2", passive: true });
    await scene.publish([makeValidator(1), moved, makeValidator(3)]).clock.advance(minute);
    scene.other(2).stop();
    scene.network.connect(scene.core, moved.peerString);
    await scene.clock.advance(100);
    scene.network.vanish(second);
    await scene.publish([makeValidator(1), makeValidator(3)]).clock.advance(5_000);
    replace(makeValidator(2, { ip: "10.0.2.2" }));
    await scene.clock.advance(3_000);
    assert.deepEqual(dropped(), [moved.peerString]);
  });

  it("drops nothing if the new pod has another node id", async () => {
    await connected("auto");
    scene.network.vanish(scene.other(2));
    replace(moved, "another");
    await scene.clock.advance(5_000);
    assert.deepEqual([dropped(), peer("v2")?.state], [[], "connected"]);
  });

  it("drops nothing for a tenant that claims another peer's node id and then moves", async () => {
    scene = await new ApplierAmongCores({
      validators: 3,
      environment: { DROP_PEERS: "auto" },
    }).startHealthy();
    const first = makeValidator(9, { namespace: "tenant", ip: "10.0.2.1" });
    const second = makeValidator(9, { namespace: "tenant", ip: "10.0.2.2" });
    const own = [makeValidator(1), makeValidator(3)];
    const claiming = scene.join(first, { key: "v2", passive: true });
    scene.publish([...own, first]).run();
    await scene.clock.advance(minute);
    assert.equal(peer("v9")?.address, "10.0.0.2:11625");
    claiming.stop();
    scene.join(second, { key: "v2", passive: true });
    scene.publish([...own, second]);
    await scene.clock.advance(minute);
    assert.deepEqual(dropped(), []);
  });

  it("drops a dead connection at an advertised address that stays the same", async () => {
    scene = new ApplierAmongCores({ validators: 2, environment: { DROP_PEERS: "dead" } });
    const advertised = makeValidator(2, { ip: "203.0.113.2" });
    let pod = makeValidator(2).peerString;
    const show = () => {
      scene.view.see([makeValidator(1), advertised], {
        podAddresses: new Map([[advertised.peerString, pod]]),
      });
      scene.applier.notify();
    };
    scene.network.route(advertised.peerString, () => pod);
    scene.core.start();
    show();
    await scene.run().clock.advance(minute);
    scene.network.vanish(scene.other(2));
    scene.join(moved, { key: "v2" });
    pod = moved.peerString;
    show();
    await scene.clock.advance(3_000);
    assert.deepEqual([dropped(), peer("v2")?.state], [[advertised.peerString], "connected"]);
  });
});

describe("an agent whose Core reaches a new pod before the API shows it", () => {
  const podAt = (subnet: number) => makeValidator(2, { ip: `10.0.${subnet}.2` });
  const [first, second, third] = [podAt(0), podAt(1), podAt(2)];
  const advertised = makeValidator(2, { ip: "203.0.113.2" });
  const service = "10.96.0.2:11625";
  const show = (pod: Peer) => scene.publish([makeValidator(1), pod]);

  function showAdvertised(pod: Peer): void {
    const podAddresses = new Map([[advertised.peerString, pod.peerString]]);
    scene.view.see([makeValidator(1), advertised], { podAddresses });
    scene.applier.notify();
  }

  it("keeps a new connection through a Service that replaces one of two seconds", async () => {
    scene = new ApplierAmongCores({ validators: 2, environment: { DROP_PEERS: "dead" } });
    let pod = first;
    scene.network.route(service, () => pod.peerString);
    const former = scene.join(first, { passive: true });
    scene.core.start();
    scene.network.connect(scene.core, service);
    await scene.clock.advance(100);
    await show(first).run().clock.advance(2_000);
    await show(first).clock.advance(200);
    assert.equal(peer("v2")?.state, "connected");
    former.stop();
    pod = second;
    scene.join(second, { key: "v2", passive: true });
    scene.network.connect(scene.core, service);
    await scene.clock.advance(50);
    await show(second).clock.advance(10_000);
    assert.deepEqual([dropped(), peer("v2")?.state], [[], "connected"]);
  });

  const ways = [
    ["at the pod's address", second.peerString, show, [second]],
    ["through a Service that no list has", service, show, [second]],
    ["at an advertised address", advertised.peerString, showAdvertised, [second]],
    ["after two moves", third.peerString, show, [second, third]],
    ["through a Service after two moves", service, show, [second, third]],
  ] as const;
  for (const [how, address, publish, pods] of ways)
    it(`keeps the live connection ${how}, and drops it once it is dead`, async () => {
      scene = new ApplierAmongCores({ validators: 2, environment: { DROP_PEERS: "dead" } });
      let pod = first;
      const moveTo = (next: Peer) => {
        pod = next;
        return scene.join(next, { key: "v2", passive: true });
      };
      for (const front of [service, advertised.peerString]) scene.network.route(front, () => pod.peerString);
      // The agent learns the node id from a pod that refuses its Core.
      const former = scene.join(first, { passive: true, inboundSlots: 0 });
      scene.core.start();
      publish(first);
      await scene.run().clock.advance(minute);
      former.stop();
      const present = moveTo(pods.at(-1) ?? second);
      scene.network.connect(scene.core, address);
      await scene.clock.advance(40_000);
      for (const each of pods) {
        publish(each);
        await scene.clock.advance(10_000);
      }
      assert.deepEqual([dropped(), peer("v2")?.state], [[], "connected"]);

      scene.network.vanish(present);
      moveTo(podAt(3));
      publish(pod);
      await scene.clock.advance(3_000);
      assert.deepEqual([dropped(), peer("v2")?.state], [[address], "connected"]);
    });
});

describe("the agent of a returning validator", () => {
  it("names the dead connection that the others hold, and drops nothing", async () => {
    scene = await new ApplierAmongCores({
      validators: 2,
      environment: { DROP_PEERS: "auto" },
    }).startHealthy();
    scene.network.vanish(scene.core);
    scene.network.move(scene.core, "10.0.1.1:11625");
    scene.core.start();
    scene.publish().run();
    await scene.clock.advance(30_000);
    assert.deepEqual([dropped(), why("v2")], [[], ["remote-stale", undefined]]);
    assert.match(
      peer("v2")?.detail ?? "",
      /^it answers, but the other Core refuses, probably .* dead connection/,
    );
  });
});

describe("an agent whose peer advertises an address", () => {
  const advertised = makeValidator(2, { ip: "203.0.113.2" });
  const pod = makeValidator(2).peerString;

  it("connects there, even if the peer starts just after a dial has failed", async () => {
    scene = new ApplierAmongCores({ validators: 2 });
    scene.other(2).stop();
    scene.network.route(advertised.peerString, () => pod);
    scene.view.see([makeValidator(1), advertised], {
      podAddresses: new Map([[advertised.peerString, pod]]),
    });
    scene.core.start();
    await scene.run().clock.advance(500);
    scene.join(makeValidator(2), { passive: true });
    await scene.clock.advance(minute);
    assert.deepEqual([peer("v2")?.state, scene.dialed().includes(pod)], ["connected", false]);
  });
});
