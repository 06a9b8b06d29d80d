import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { CoreModel, type CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { ApplierAmongCores } from "../../../testkit/programs/ApplierAmongCores.ts";

const minute = 60_000;

const [publicAddress, privateAddress] = ["198.18.0.1:11625", "172.16.0.1:11625"];

let scene: ApplierAmongCores;

afterEach(() => scene.end());

const needing = (...members: string[]) => ({ quorumSet: { threshold: members.length, members } });
const has = (key: string) => scene.network.connectionsOf(scene.core).some(({ other }) => other.key === key);
const dialsTo = (address: string) => scene.dialed().filter((each) => each === address).length;
const calls = (purpose: string) =>
  scene.log.about("core.call").filter((line) => line["purpose"] === purpose).length;

function startOutside(name: string, address: string, trusted = name): CoreModel {
  const { clock, core, network } = scene;
  const options = { clock, network, name, address, passphrase: core.passphrase, passive: true };
  const started = new CoreModel({ ...options, ...needing(trusted) });
  started.start();
  return started;
}

function remember(...addresses: string[]): void {
  for (const address of addresses) scene.core.database.peers.configure(address, "outbound", 0);
}

interface Setup {
  readonly neighbors: number;
  readonly address?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly core?: Partial<CoreModelOptions>;
}

/** v1 needs `top`. From its last run, its Core remembers that and the neighbors, which never call. It is not started. */
function besideNeighbors({ address = publicAddress, core, environment, neighbors }: Setup): CoreModel {
  scene = new ApplierAmongCores({
    validators: 1,
    environment: { DROP_PEERS: "dead", ...environment },
    core: { knownPeers: [address], ...needing("v1", "top"), ...core },
  });
  const listed = Array.from({ length: neighbors }, (_, index) =>
    makeValidator(20 + index, { namespace: "tenant" }),
  );
  for (const peer of listed) scene.join(peer, { passive: true, ...needing(peer.name) });
  remember(address, ...listed.map(({ peerString }) => peerString));
  scene.publish([makeValidator(1), ...listed]);
  return startOutside("top", address);
}

/** Core starts, and dials these neighbors before anyone else. */
function startWithNeighbors(count: number): void {
  scene.core.start();
  for (let index = 0; index < count; index += 1)
    scene.network.connect(scene.core, makeValidator(20 + index).peerString);
}

describe("an agent whose Core remembers validators beside its outside quorum", () => {
  for (const setting of ["auto", "dead", "never"])
    for (const neighbors of [3, 8, 30])
      it(`connects it before its first tick can pick among ${neighbors} of them (${setting})`, async () => {
        besideNeighbors({ neighbors, environment: { DROP_PEERS: setting } });
        scene.core.start();
        await scene.run().clock.advance(1_900);
        assert.ok(has("top"));
        await scene.clock.advance(10 * minute);
        assert.deepEqual([scene.probe.calls.length, dialsTo(publicAddress), scene.core.drops], [1, 1, []]);
      });

  it("connects it without a drop if it has filled its limit with them", async () => {
    besideNeighbors({ neighbors: 3 });
    startWithNeighbors(3);
    await scene.clock.advance(30_000);
    assert.ok(!has("top"));
    await scene.run().clock.advance(1_000);
    assert.deepEqual([has("top"), scene.core.drops], [true, []]);
  });

  it("lifts its limit for one tick if the outside address is private", async () => {
    besideNeighbors({ neighbors: 3, address: privateAddress });
    startWithNeighbors(3);
    await scene.run().clock.advance(5_500);
    assert.ok(has("top"));
    await scene.clock.advance(minute);
    assert.deepEqual([calls("hold"), scene.core.guests, scene.core.drops], [1, 0, []]);
    assert.deepEqual([scene.status().noRoom, scene.log.about("peers.no-room")], [undefined, []]);
  });

  it("does so, too, if Core hears its quorum through a sibling", async () => {
    const top = besideNeighbors({ neighbors: 3, address: privateAddress });
    scene.network.connect(scene.join(makeValidator(20), { passive: true, ...needing("top") }), top.address);
    startWithNeighbors(3);
    await scene.clock.advance(minute);
    await scene.run().clock.advance(10_000);
    assert.deepEqual([has("top"), scene.status().core.verdict], [true, "healthy"]);
  });

  for (const address of [publicAddress, privateAddress])
    it(`dials the outside peer at ${address} again within a ledger of its restart`, async () => {
      const top = besideNeighbors({ neighbors: 30, address });
      startWithNeighbors(2);
      scene.network.connect(scene.core, address);
      await scene.run().clock.advance(5 * minute);
      for (let restarts = 0; restarts < 8; restarts += 1) {
        top.start();
        await scene.clock.advance(6_000);
        assert.ok(has("top"));
        await scene.clock.advance(2 * minute);
      }
    });

  /** Core knows these addresses only from its table, and never dials by itself. */
  async function startKnowing(...addresses: string[]): Promise<void> {
    scene.core.database.peers.clear();
    remember(...addresses);
    scene.core.start();
    await scene.run().clock.advance(25_000);
  }

  it("goes on past outside peers that are down or of no use, to the relay of its quorum", async () => {
    const top = besideNeighbors({ neighbors: 3, core: { passive: true } });
    const relay = startOutside("relay", "198.18.0.4:11625", "top");
    scene.network.connect(relay, top.address);
    await startKnowing(
      "198.18.0.2:11625",
      startOutside("idle", "198.18.0.3:11625", "nobody").address,
      relay.address,
    );
    assert.deepEqual([has("idle"), has("relay"), dialsTo("198.18.0.2:11625")], [true, true, 0]);
  });

  it("prefers a member of its quorum set, and stops there", async () => {
    besideNeighbors({ neighbors: 3, core: { passive: true } });
    await startKnowing(startOutside("idle", "198.18.0.3:11625", "nobody").address, publicAddress);
    assert.deepEqual([has("idle"), has("top")], [false, true]);
  });

  it("contacts no loopback or link-local address that Core has heard of", async () => {
    besideNeighbors({ neighbors: 3 }).stop();
    const special = ["127.0.0.1:1", "169.254.169.254:80", "0.0.0.0:11626"];
    remember(...special);
    scene.core.start();
    await scene.run().clock.advance(minute);
    const contacted = new Set([...scene.probe.asked, ...scene.dialed()]);
    assert.deepEqual(
      [publicAddress, ...special].filter((address) => contacted.has(address)),
      [publicAddress],
    );
  });

  it("does not take a validator that has left the list for an outside peer", async () => {
    const top = besideNeighbors({ neighbors: 3 });
    scene.core.start();
    await scene.run().clock.advance(minute);
    const [kept, ...gone] = scene.view.peers?.slice(1) ?? [];
    assert.ok(kept && gone.some(({ name }) => has(name)));
    await scene.publish([makeValidator(1), kept]).clock.advance(5 * minute);
    for (const core of [top, scene.other(21), scene.other(22)]) core.stop();
    await scene.clock.advance(minute);
    assert.deepEqual([...new Set(scene.log.about("core.search").map(({ peer }) => peer))], [publicAddress]);
  });

  it("adds nothing to Core's backoff for an outside peer that is down, and dials it once it is back", async () => {
    const top = besideNeighbors({ neighbors: 3, core: { passive: true } });
    top.stop();
    startWithNeighbors(3);
    await scene.run().clock.advance(20 * minute);
    assert.equal(scene.core.database.peers.get(publicAddress)?.failures, 0);
    top.start();
    await scene.clock.advance(11 * minute);
    assert.ok(has("top"));
  });

  it("gives up after six tries of each kind, and reports that Core has no room", async () => {
    besideNeighbors({ neighbors: 3, core: { passive: true } }).database.bans.add("v1");
    startWithNeighbors(3);
    await scene.run().clock.advance(60 * minute);
    assert.deepEqual([dialsTo(publicAddress), calls("ask"), calls("hold")], [6, 6, 6]);
    assert.equal(scene.status().noRoom?.noDrop, "disabled");
  });

  it("keeps its pauses when ledgers stop beside an old outside peer", async () => {
    const top = besideNeighbors({ neighbors: 3, core: { passive: true } });
    scene.core.start();
    for (const { address } of [top, startOutside("idle", "198.18.0.3:11625", "nobody")])
      scene.network.connect(scene.core, address);
    await scene.clock.advance(1_000);
    await scene.run().clock.advance(5 * minute);
    top.stop();
    await scene.clock.advance(minute);
    assert.equal(calls("ask"), 3, "at once, 10 s later, and 20 s after that");
  });

  it("says so if the call fails, and goes on", async () => {
    besideNeighbors({ neighbors: 3, core: { passive: true } });
    scene.probe.call = () => new Promise(() => undefined);
    scene.core.start();
    await scene.run().clock.advance(8_000);
    assert.deepEqual([scene.log.about("core.call.failed").length, scene.dials().length], [1, 2]);
  });
});

describe("an agent leaves Core's search alone", () => {
  const isUntouched = () => scene.probe.calls.length + scene.log.about("core.search").length === 0;

  it("beside two validators, if Core finds an outside peer in its first tick", async () => {
    besideNeighbors({ neighbors: 2 });
    scene.core.start();
    await scene.run().clock.advance(10 * minute);
    assert.deepEqual([has("top"), isUntouched()], [true, true]);
  });

  it("if no other validator is listed", async () => {
    besideNeighbors({ neighbors: 0 }).stop();
    scene.core.start();
    await scene.run().clock.advance(10 * minute);
    assert.ok(isUntouched());
  });

  it("while Core has three outside peers, although it lacks its quorum", async () => {
    besideNeighbors({ neighbors: 3, core: { passive: true } }).stop();
    scene.core.start();
    for (const index of [2, 3, 4])
      scene.network.connect(
        scene.core,
        startOutside(`idle-${index}`, `198.18.0.${index}:11625`, "nobody").address,
      );
    await scene.clock.advance(1_000);
    await scene.run().clock.advance(10 * minute);
    assert.ok(isUntouched());
  });

  it("if Core's quorum is all listed", async () => {
    scene = new ApplierAmongCores({ validators: 9 });
    remember(publicAddress);
    scene.core.start();
    await scene
      .publish()
      .run()
      .clock.advance(10 * minute);
    assert.ok(isUntouched());
  });

  it("with RELOAD off", async () => {
    besideNeighbors({ neighbors: 3, environment: { RELOAD: "off" } });
    startWithNeighbors(3);
    await scene.run().clock.advance(minute);
    assert.ok(isUntouched());
  });
});
