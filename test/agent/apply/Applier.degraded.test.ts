import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { ApplierAmongCores } from "../../../testkit/programs/ApplierAmongCores.ts";

let scene: ApplierAmongCores;

afterEach(() => scene.end());

const outsideAddress = "198.18.0.1:11625";
const validators = (first: number, count: number, namespace = "validators") =>
  Array.from({ length: count }, (_, index) => makeValidator(first + index, { namespace }));
const alone = (name: string) => ({ passive: true, quorumSet: { threshold: 1, members: [name] } });
const peers = () => scene.network.connectionsOf(scene.core).map(({ other }) => other.key);

/** v1 needs `threshold` of itself, these validators and `unlisted`. None of them calls, or passes on a vote. */
function among(listed: readonly Peer[], threshold: number, knownPeers: readonly string[] = []) {
  const members = ["v1", ...listed.map(({ name }) => name), "unlisted"];
  const core = { knownPeers, quorumSet: { threshold, members } };
  scene = new ApplierAmongCores({ validators: 1, environment: { DROP_PEERS: "auto" }, core });
  scene.publish([makeValidator(1), ...listed]);
  return listed.map((peer) => scene.join(peer, alone(peer.name)));
}

function startUnlisted(): CoreModel {
  const { clock, core, network } = scene;
  const name = "unlisted";
  const unlisted = new CoreModel({
    clock,
    network,
    name,
    address: outsideAddress,
    passphrase: core.passphrase,
    ...alone(name),
  });
  unlisted.start();
  return unlisted;
}

async function run(milliseconds: number): Promise<void> {
  scene.core.start();
  await scene.run().clock.advance(milliseconds);
}

describe("an agent whose Core's quorum set has a member that does not exist", () => {
  for (const namespace of ["validators", "other"])
    it(`connects the others as if all were listed (namespace ${namespace})`, async () => {
      among(validators(2, 7, namespace), 7);
      await run(2_000);
      assert.deepEqual([peers().length, scene.status().dialBudget], [7, undefined]);
    });

  it("confirms nothing behind a partition, and connects the other side when it heals", async () => {
    const cores = among([...validators(2, 2), ...validators(4, 4, "other")], 6);
    const heal = scene.network.partition([scene.core], cores.slice(2));
    await run(20_000);
    assert.deepEqual([scene.isConfirmed(), scene.log.about("peers.confirmed")], [false, []]);
    heal();
    await scene.clock.advance(10_000);
    assert.deepEqual([peers().length, scene.isConfirmed(), scene.core.drops.length], [6, true, 0]);
  });
});

describe("an agent whose Core's quorum set has a member outside the cluster", () => {
  it("leaves the last slot to that member, although the listed ones are enough", async () => {
    among(validators(2, 8), 8, [outsideAddress]);
    startUnlisted();
    await run(15_000);
    assert.deepEqual([peers().includes("unlisted"), peers().length], [true, 8]);
  });

  for (const how of ["stops", "vanishes"])
    it(`gets a Core with full slots to that member once it needs it, because a listed one ${how}`, async () => {
      const listed = among(validators(2, 8), 9, [outsideAddress]);
      await run(60_000);
      assert.equal(peers().length, 8);
      startUnlisted();
      for (const lost of listed.slice(0, 1))
        if (how === "stops") lost.stop();
        else scene.network.vanish(lost);
      await scene.clock.advance(35_000);
      assert.ok(scene.network.hearsQuorum(scene.core), peers().join());
    });

  it("goes beyond its budget for the members that complete the quorum", async () => {
    among(validators(2, 5), 7, [outsideAddress]);
    startUnlisted();
    await run(10_000);
    assert.deepEqual([peers().length, scene.isConfirmed()], [3, false]);
    await scene.clock.advance(15_000);
    assert.deepEqual([scene.network.hearsQuorum(scene.core), scene.isConfirmed()], [true, true]);
  });

  it("withdraws its confirmation during an outage, and does not time the same list again", async () => {
    among([], 2, [outsideAddress]);
    const unlisted = startUnlisted();
    const strangers = validators(20, 3, "tenant");
    for (const peer of strangers.slice(0, 2)) scene.join(peer, alone(peer.name));
    scene.publish([makeValidator(1), ...strangers]);
    await run(60_000);
    const states = [scene.isConfirmed()];
    for (const change of ["stop", "start"] as const) {
      unlisted[change]();
      await scene.clock.advance(60_000);
      states.push(scene.isConfirmed());
    }
    assert.deepEqual([states, scene.metrics.confirmations.length], [[true, false, true], 1]);
  });

  it("stops believing a tenant whose first claim to be that member was false", async () => {
    among([], 2, [outsideAddress]);
    startUnlisted();
    const liars = validators(20, 8, "tenant");
    for (const peer of liars) scene.join(peer, alone(peer.name));
    scene.probe.identify = (address) => Promise.resolve(address.startsWith("127.") ? "v1" : "unlisted");
    scene.publish([makeValidator(1), ...liars]);
    await run(60_000);
    assert.deepEqual([peers().includes("unlisted"), peers().length, scene.core.drops.length], [true, 3, 0]);
  });
});
