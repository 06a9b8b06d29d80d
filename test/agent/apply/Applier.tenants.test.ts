import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { CoreApi } from "../../../agent/core/CoreApi.ts";
import { planDialing } from "../../../agent/apply/choose/planDialing.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import {
  ApplierAmongCores,
  type ApplierAmongCoresOptions,
} from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;

/** A validator in another namespace, with a different address for each `turn`. */
function restless(turn: number): Peer {
  return makeValidator(99, {
    namespace: "a-tenant",
    ip: `192.0.${Math.floor(turn / 250)}.${(turn % 250) + 1}`,
  });
}

/** Each command takes a second. */
function slowly(core: CoreApi, { clock }: ApplierAmongCores): Partial<CoreApi> {
  return {
    info: async (signal) => clock.sleep(1_000, signal).then(() => core.info(signal)),
    peers: async (signal) => clock.sleep(1_000, signal).then(() => core.peers(signal)),
    connect: async (ip, port, signal) =>
      clock.sleep(1_000, signal).then(() => core.connect(ip, port, signal)),
  };
}

describe("an applier with a tenant in another namespace", () => {
  let scene: ApplierAmongCores;

  function open(options: ApplierAmongCoresOptions): ApplierAmongCores {
    scene = new ApplierAmongCores(options);
    return scene;
  }

  /** Changes the tenant's address at intervals of `every` milliseconds. The tenant is first in the list. */
  async function change(times: number, every: number, listed: readonly Peer[] = scene.peers): Promise<void> {
    for (let turn = 0; turn < times; turn += 1) {
      scene.publish([restless(turn), ...listed]);
      await scene.clock.advance(every);
    }
  }

  /** Core's outbound connections with the tenant. */
  function taken(): number {
    return scene.network
      .connectionsOf(scene.core)
      .filter(({ address, direction }) => direction === "outbound" && address.startsWith("192.0.")).length;
  }

  afterEach(() => scene.end());

  it("connects Core to all others at once while the tenant changes its address 20 times a second", async () => {
    open({ validators: 4 }).core.start();
    scene.run();
    await change(40, 50);
    assert.equal(scene.core.authenticatedPeers, 3);
  });

  it("connects a slow Core to others that start late, whatever the tenant changes", async () => {
    open({ validators: 4, wrap: slowly }).core.start();
    for (const late of [2, 3, 4]) scene.other(late).stop();
    scene.run();
    await change(300, 100);
    for (const late of [2, 3, 4]) scene.other(late).start();
    await change(300, 100);
    assert.equal(scene.core.authenticatedPeers, 3);
  });

  it("leaves Core's slots to others, however many Cores the tenant shows one after another", async () => {
    open({ validators: 9 }).core.start();
    const others = scene.peers.slice(1);
    for (const [index] of others.entries()) scene.other(index + 2).stop();
    for (let turn = 0; turn < 30; turn += 1) scene.join(restless(turn));
    scene.run();
    await change(30, 2_000);
    assert.ok(taken() <= 4, `${taken()} of 8 slots`);
    for (const [index] of others.entries()) scene.other(index + 2).start();
    await scene.clock.advance(minute);
    assert.equal(scene.core.authenticatedPeers, 8);
  });

  it("connects Core at once to all validators of the tenant that return at new addresses", async () => {
    open({ validators: 9 }).core.start();
    const at = (third: number): readonly Peer[] =>
      Array.from({ length: 5 }, (_, index) =>
        makeValidator(100 + index, { namespace: "a-tenant", ip: `192.0.${third}.${index + 1}` }),
      );
    scene.run();
    for (const rollout of [1, 2, 3]) {
      const old = at(rollout - 1).map(({ peerString }) => scene.network.coreAt(peerString));
      for (const core of old) core?.stop();
      for (const peer of at(rollout)) scene.join(peer);
      scene.publish([...at(rollout), ...scene.peers]);
      await scene.clock.advance(2_000);
      const planned = scene.status().peers.filter((peer) => peer.planned);
      assert.ok(planned.some(({ namespace }) => namespace === "a-tenant"));
      assert.deepEqual(new Set(planned.map(({ state }) => state)), new Set(["connected"]));
    }
  });

  it("reports at most every 10 minutes that the tenant claims its address, with those who do by then", async () => {
    open({ validators: 4 });
    await scene.startHealthy();
    scene.run();
    const [own = assert.fail()] = scene.peers;
    const claim = (name: string): Peer => ({ ...own, namespace: "a-tenant", name, pod: `${name}-0` });
    for (let turn = 0; turn < 1_500; turn += 1) {
      scene.publish(turn % 3 === 0 ? scene.peers : [claim(`x${turn}`), ...scene.peers]);
      await scene.clock.advance(1_000);
    }
    const notes = scene.events.filter(({ reason }) => reason === "AddressClaimed").map(({ note }) => note);
    assert.equal(notes.length, 3);
    assert.match(notes[0] ?? "", /a-tenant\/x1$/);
    assert.match(notes[1] ?? "", /a-tenant\/x60\d$/);
    assert.equal(scene.log.about("peers.usurping").length, 3);
  });

  it("dials its validators that return at other addresses, while Core has free slots", async () => {
    open({ validators: 1 }).core.start();
    const at = (index: number, turn: number): Peer =>
      makeValidator(100 + index, { namespace: "a-tenant", ip: `192.0.${turn}.${index + 1}` });
    const listed = Array.from({ length: 30 }, (_, index) => at(index, 1));
    const cores = listed.map((peer) => scene.join(peer));
    const [self] = scene.peers;
    assert.ok(self);
    const planned = planDialing({ self, others: listed, maxDialed: 8 }).map((peer) =>
      listed.findIndex(({ name }) => name === peer.name),
    );
    // Half of them dial the agent's Core.
    for (const index of planned.slice(0, 4)) {
      const core = cores[index];
      if (core) scene.network.connect(core, scene.core.address);
    }
    await scene.clock.advance(500);
    scene.run();
    scene.publish([...listed, self]);
    await scene.clock.advance(20_000);
    for (const index of planned.slice(4)) {
      cores[index]?.stop();
      scene.publish([...listed.toSpliced(index, 1), self]);
      await scene.clock.advance(5_000);
      listed[index] = at(index, 2);
      scene.join(at(index, 2));
      scene.publish([...listed, self]);
      await scene.clock.advance(minute);
      assert.equal(scene.states()[listed[index]?.name ?? ""], "connected");
    }
  });
});
