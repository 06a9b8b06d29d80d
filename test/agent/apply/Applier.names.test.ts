import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { ApplierAmongCores, needingV2 } from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeExternal } from "../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;

const [one, two] = [makeExternal(1), makeExternal(2)];

describe("an applier with a static peer that has a name", () => {
  let scene: ApplierAmongCores;

  /** Validators v1 and v2, and static peers. */
  async function open(staticPeers: string): Promise<ApplierAmongCores> {
    const environment = { STATIC_PEERS: staticPeers };
    scene = await new ApplierAmongCores({ validators: 2, environment, core: needingV2 }).startHealthy();
    return scene;
  }

  function statusOf(name: string): PeerStatus | undefined {
    return scene.status().peers.find((peer) => peer.name === name);
  }

  afterEach(() => scene.end());

  it("resolves it, and never has Core do so", async () => {
    await open("core.example:11625");
    scene.join(one);
    scene.probe.names.set("core.example", [one.ip]);
    scene.publish().run();
    await scene.clock.advance(1_000);
    const { address, state } = statusOf("core.example:11625") ?? {};
    assert.deepEqual([state, address], ["connected", one.peerString]);
    assert.deepEqual(scene.dialed(), [one.peerString]);
    assert.ok(scene.isConfirmed());
  });

  it("needs one connection, to whichever of its addresses answers", async () => {
    await open("core.example:11625");
    scene.join(two);
    scene.probe.names.set("core.example", [one.ip, two.ip]);
    scene.publish().run();
    await scene.clock.advance(10_000);
    scene.join(one);
    await scene.clock.advance(10 * minute);
    assert.deepEqual(scene.dialed(), [one.peerString, two.peerString]);
    assert.equal(statusOf("core.example:11625")?.state, "connected");
    assert.ok(scene.isConfirmed());
  });

  it("resolves it again every minute, and connects to its new address", async () => {
    await open("core.example:11625");
    const former = scene.join(one);
    scene.probe.names.set("core.example", [one.ip]);
    scene.publish().run();
    await scene.clock.advance(1_000);
    scene.probe.names.set("core.example", [two.ip]);
    scene.join(two);
    former.stop();
    await scene.clock.advance(minute);
    assert.deepEqual(scene.dialed().at(-1), two.peerString);
    await scene.clock.advance(10 * minute);
    const asked = scene.probe.asked.filter((host) => host === "core.example").length;
    assert.ok(asked >= 11 && asked <= 12, `resolved ${asked} times in 11 minutes`);
  });

  it("resolves it again soon after a failure, and has the reason in its status", async () => {
    await open("core.example:11625");
    scene.publish().run();
    await scene.clock.advance(100);
    const { detail, state } = statusOf("core.example:11625") ?? {};
    assert.deepEqual([state, detail], ["unresolved", "getaddrinfo ENOTFOUND core.example"]);
    scene.join(one);
    scene.probe.names.set("core.example", [one.ip]);
    await scene.clock.advance(3_000);
    assert.equal(statusOf("core.example:11625")?.state, "connected");
    assert.equal(statusOf("core.example:11625")?.detail, undefined);
  });

  it("keeps the last addresses if it no longer resolves, with the reason in its status", async () => {
    await open("core.example:11625");
    const core = scene.join(one);
    scene.probe.names.set("core.example", [one.ip]);
    scene.publish().run();
    await scene.clock.advance(1_000);
    scene.probe.names.clear();
    await scene.clock.advance(2 * minute);
    const { detail, state } = statusOf("core.example:11625") ?? {};
    assert.deepEqual([state, detail], ["connected", "getaddrinfo ENOTFOUND core.example"]);
    scene.network.forget(scene.core);
    core.start();
    await scene.clock.advance(minute);
    assert.equal(statusOf("core.example:11625")?.state, "connected", "dialed again at the last address");
  });

  it("does not dial an address that leads to its own Core, or that can't belong to another host", async () => {
    await open("self.example:11625,loop.example:11625");
    scene.probe.names.set("self.example", [makeValidator(1).ip]).set("loop.example", ["127.0.0.1"]);
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.equal(statusOf("self.example:11625")?.state, "self");
    assert.equal(statusOf("loop.example:11625")?.state, "unresolved");
    assert.match(statusOf("loop.example:11625")?.detail ?? "", /127\.0\.0\.1 is a loopback address/);
    assert.deepEqual(scene.dials(), []);
  });

  it("dials only those of Core's own network", async () => {
    await open("testnet=one.example:11625,mainnet=two.example:11625,testnet=192.0.2.3:11625");
    for (const index of [1, 2, 3]) scene.join(makeExternal(index));
    scene.probe.names.set("one.example", [one.ip]).set("two.example", [two.ip]);
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.deepEqual(scene.dialed().toSorted(), [one.peerString, "192.0.2.3:11625"]);
    assert.equal(scene.status().otherNetworks, 1);
    assert.ok(!scene.probe.asked.includes("two.example"));
  });
});
