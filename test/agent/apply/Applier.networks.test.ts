import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { networkOf, unknownNetwork } from "../../../lib/contract/networks.ts";
import {
  ApplierAmongCores,
  type ApplierAmongCoresOptions,
} from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const testnet = "Test SDF Network ; September 2015";
const [ours, theirs] = ["Example Net ; 2026", "Another Net ; 2026"];

const bare = (index: number) => makeValidator(index, { network: unknownNetwork });
const addresses = (...indexes: number[]) => indexes.map((index) => makeValidator(index).peerString);
const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, index) => from + index);

describe("an agent among validators whose entries name no network", () => {
  let scene: ApplierAmongCores;

  /** Starts v1's Core on `own`, and the others by index. */
  function open(
    own: string,
    others: Readonly<Record<string, readonly number[]>>,
    options: ApplierAmongCoresOptions = {},
  ) {
    scene = new ApplierAmongCores({ validators: 1, core: { passphrase: own }, ...options });
    scene.core.start();
    for (const [passphrase, indexes] of Object.entries(others))
      for (const index of indexes) scene.join(makeValidator(index), { passphrase });
    return scene.run();
  }

  const dialed = () => [...new Set(scene.dialed())].sort();
  const warnings = () =>
    scene.log.lines.filter(({ level }) => level === "warn").map(({ message }) => message);

  afterEach(() => scene.end());

  for (const own of [testnet, ours])
    it(`connects Core on ${networkOf(own)} to its own network at once, and never to another`, async () => {
      open(own, { [own]: [2, 3], [theirs]: [4, 5] }).publish(range(1, 5).map(bare));
      await scene.clock.advance(900);
      assert.deepEqual(dialed(), addresses(2, 3));
      await scene.clock.advance(3_600_000);
      const { network, otherNetworks, noPeers, unidentified } = scene.status();
      assert.deepEqual([network, otherNetworks, noPeers, unidentified], [networkOf(own), 2, undefined, []]);
      assert.deepEqual(scene.states(), { v2: "connected", v3: "connected" });
      assert.deepEqual([dialed(), warnings(), scene.isConfirmed()], [addresses(2, 3), [], true]);
    });

  it("keeps two private networks apart that the operator both calls `custom`", async () => {
    open(ours, { [ours]: [2], [theirs]: [3] });
    scene.publish(range(1, 3).map((index) => makeValidator(index, { network: "custom" })));
    await scene.clock.advance(120_000);
    assert.deepEqual([dialed(), scene.states(), warnings()], [addresses(2), { v2: "connected" }, []]);
  });

  for (const state of ["running", "down"])
    it(`spends no dial on a much larger network that is ${state}`, async () => {
      open(ours, { [ours]: [2, 3, 4], [theirs]: state === "running" ? range(5, 60) : [] });
      scene.publish(range(1, 60).map(bare));
      await scene.clock.advance(30_000);
      assert.deepEqual(dialed(), addresses(2, 3, 4));
      assert.deepEqual(scene.states(), { v2: "connected", v3: "connected", v4: "connected" });
    });

  it("asks only the peers that it dials, and those only once", async () => {
    const core = { passphrase: testnet, quorumSet: { threshold: 1, members: ["v1"] } };
    open(testnet, { [testnet]: range(2, 60) }, { core }).publish(range(1, 60).map(bare));
    await scene.clock.advance(3_600_000);
    assert.equal(dialed().length, 8);
    assert.deepEqual(scene.probe.asked.toSorted(), dialed());
  });

  it("asks each validator once to find out that its quorum is all listed", async () => {
    open(testnet, { [testnet]: range(2, 60) }).publish(range(1, 60).map(bare));
    await scene.clock.advance(3_600_000);
    assert.equal(dialed().length, 8);
    assert.deepEqual(scene.probe.asked.toSorted(), addresses(...range(2, 60)).toSorted());
  });

  it("does not take a Core that is down for another network, and connects it when it is up", async () => {
    open(ours, { [ours]: [2] })
      .other(2)
      .stop();
    scene.publish([bare(1), bare(2)]);
    await scene.clock.advance(600_000);
    const { confirmed, noPeers, otherNetworks, unidentified } = scene.status();
    assert.deepEqual(
      [confirmed, noPeers?.reason, otherNetworks, dialed()],
      [undefined, "none-answers", 0, []],
    );
    assert.deepEqual(unidentified, ["validators/v2 at 10.0.0.2:11625: connect ECONNREFUSED 10.0.0.2:11625"]);
    assert.equal(warnings().length, 1);
    scene.other(2).start();
    await scene.clock.advance(35_000);
    assert.deepEqual([scene.states(), scene.status().noPeers], [{ v2: "connected" }, undefined]);
  });

  it("reports a member that goes down, and not a stranger that does", async () => {
    open(ours, { [ours]: [2], [theirs]: [3] }).publish(range(1, 3).map(bare));
    await scene.clock.advance(20_000);
    for (const index of [2, 3]) scene.other(index).stop();
    await scene.clock.advance(1_200_000);
    const { otherNetworks, unidentified } = scene.status();
    assert.deepEqual([Object.keys(scene.states()), otherNetworks, unidentified], [["v2"], 1, []]);
    assert.ok(warnings().some((line) => line.startsWith("Core can't reach 10.0.0.2:11625")));
  });

  it("follows Cores that restart at their addresses on another network", async () => {
    open(ours, { [ours]: [2], [theirs]: [3] }).publish(range(1, 3).map(bare));
    await scene.clock.advance(20_000);
    scene.join(bare(2), { passphrase: theirs });
    scene.join(bare(3), { passphrase: ours });
    await scene.clock.advance(120_000);
    assert.deepEqual(scene.states(), { v3: "connected" });
  });

  it("asks again at once when a stranger's address gets another owner", async () => {
    open(ours, { [theirs]: [2] }).publish([bare(1), bare(2)]);
    await scene.clock.advance(15_000);
    scene.join(bare(2), { passphrase: ours });
    scene.publish([bare(1), { ...bare(2), name: "heir" }]);
    await scene.clock.advance(3_000);
    assert.deepEqual(scene.states(), { heir: "connected" });
  });

  it("asks a validator behind a hostname at the name's address, unless that is special", async () => {
    const named = (index: number, host: string) => ({
      ...bare(index),
      ip: undefined,
      host,
      peerString: `${host}:11625`,
    });
    open(ours, { [ours]: [2] });
    scene.probe.names.set("good.example", ["10.0.0.2"]).set("bad.example", ["127.0.0.1"]);
    scene.view.see([bare(1)], { named: [named(2, "good.example"), named(3, "bad.example")] });
    await scene.clock.advance(10_000);
    assert.deepEqual(scene.states(), { v2: "connected" });
    assert.ok(!scene.probe.asked.includes("127.0.0.1:11625"));
  });

  it("does not count a list that names the networks as different from its view", async () => {
    open(testnet, { [testnet]: [2] }).publish([bare(1), bare(2)]);
    scene.mount([makeValidator(1), makeValidator(2)]);
    await scene.clock.advance(5_000);
    assert.equal(scene.selection.status().differs, undefined);
  });
});
