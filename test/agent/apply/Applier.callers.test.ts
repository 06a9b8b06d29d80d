import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { ApplierAmongCores, needingV2 } from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;

const three = makeValidator(3);

/** A pod behind NAT dials from its node's address. */
const callsFrom = "192.168.1.5:11625";

describe("an applier whose Core is called from an address that is not in the list", () => {
  let scene: ApplierAmongCores;

  async function open(): Promise<ApplierAmongCores> {
    scene = await new ApplierAmongCores({ validators: 3, core: needingV2 }).startHealthy();
    return scene;
  }

  function statusOf(name: string): PeerStatus | undefined {
    return scene.status().peers.find((peer) => peer.name === name);
  }

  afterEach(() => scene.end());

  it("counts the caller as connected, because its listed address has the same node id", async () => {
    await open();
    scene.network.connect(scene.join(three, { callsFrom }), scene.core.address);
    await scene.clock.advance(1_000);
    scene.publish().run();
    await scene.clock.advance(minute);
    const { address, direction, state } = statusOf("v3") ?? {};
    assert.deepEqual([state, direction, address], ["connected", "inbound", callsFrom]);
    assert.ok(scene.isConfirmed());
    const dials = scene.dials().length;
    await scene.clock.advance(10 * minute);
    assert.equal(scene.dials().length, dials, "it is not dialed again");
  });

  it("connects it again when that connection is lost", async () => {
    await open();
    const caller = scene.join(three, { callsFrom });
    scene.network.connect(caller, scene.core.address);
    await scene.clock.advance(1_000);
    scene.publish().run();
    await scene.clock.advance(minute);
    scene.network.disconnect(scene.core, caller);
    scene.network.forget(caller);
    await scene.clock.advance(minute);
    assert.deepEqual([statusOf("v3")?.state, statusOf("v3")?.direction], ["connected", "outbound"]);
  });

  it("does not take another Core's connection for it", async () => {
    await open();
    const stranger = scene.join(makeValidator(9), { callsFrom });
    scene.network.connect(stranger, scene.core.address);
    await scene.clock.advance(1_000);
    scene.other(3).stop();
    scene.publish().run();
    await scene.clock.advance(minute);
    const { detail, state } = statusOf("v3") ?? {};
    assert.deepEqual([state, detail], ["unreached", "connect ECONNREFUSED 10.0.0.3:11625"]);
  });

  it("does not take that connection for a new validator at the address that it had", async () => {
    await open();
    const own = { callsFrom, key: "three" };
    scene.network.connect(scene.join(three, own), scene.core.address);
    await scene.clock.advance(1_000);
    scene.publish().run();
    await scene.clock.advance(minute);
    const moved = makeValidator(3, { ip: "10.0.0.77" });
    const dialed = scene.dialed().length;
    const heir = makeValidator(4, { ip: three.ip });
    scene.join(heir, { key: "heir" });
    // Otherwise Core may dial the old address by itself.
    scene.network.forget(scene.core);
    scene.network.connect(scene.join(moved, own), scene.core.address);
    await scene.clock.advance(1_000);
    scene.publish([...scene.peers.slice(0, 2), moved, heir]);
    await scene.clock.advance(minute);
    assert.ok(scene.dialed().slice(dialed).includes(heir.peerString));
  });

  it("counts a caller from its pod's address as connected if another address is advertised", async () => {
    await open();
    const advertised = makeValidator(3, { ip: "203.0.113.3" });
    scene.network.connect(scene.other(3), scene.core.address);
    await scene.clock.advance(1_000);
    const podAddresses = new Map([[advertised.peerString, three.peerString]]);
    scene.view.see([...scene.peers.slice(0, 2), advertised], { podAddresses });
    scene.run();
    await scene.clock.advance(minute);
    assert.deepEqual([statusOf("v3")?.state, statusOf("v3")?.address], ["connected", three.peerString]);
    assert.deepEqual(scene.dials(), []);
  });

  it("does not count a peer whose address leads back to its own Core", async () => {
    await open();
    const mirror = makeValidator(4);
    scene.probe.identify = (address) =>
      address.startsWith("127.") || address === mirror.peerString
        ? Promise.resolve("v1")
        : Promise.reject(new Error("nobody"));
    scene.publish([...scene.peers, mirror]).run();
    await scene.clock.advance(minute);
    assert.equal(statusOf("v4")?.state, "self");
    assert.ok(scene.isConfirmed());
  });

  it("looks up no node id while all planned peers are connected at their addresses", async () => {
    await open();
    scene.publish().run();
    await scene.clock.advance(10 * minute);
    assert.deepEqual(scene.probe.asked, []);
  });
});
