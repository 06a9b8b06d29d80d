import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { CoreApi } from "../../../agent/core/CoreApi.ts";
import { ApplierAmongCores } from "../../../testkit/programs/ApplierAmongCores.ts";

const minute = 60_000;

describe("an applier with peers that are down", () => {
  let scene: ApplierAmongCores;

  afterEach(() => scene.end());

  it("has a slow Core dial the living ones, although the dead come first in the list", async () => {
    const wrap = (core: CoreApi, { clock }: ApplierAmongCores): Partial<CoreApi> => ({
      info: async (signal) => clock.sleep(1_000, signal).then(() => core.info(signal)),
      peers: async (signal) => clock.sleep(1_000, signal).then(() => core.peers(signal)),
      connect: async (ip, port, signal) =>
        clock.sleep(1_000, signal).then(() => core.connect(ip, port, signal)),
    });
    scene = new ApplierAmongCores({ validators: 9, wrap });
    for (const dead of [2, 3]) scene.other(dead).stop();
    scene.core.start();
    scene.publish().run();
    await scene.clock.advance(minute);
    const living = ["v4", "v5", "v6", "v7", "v8", "v9"].map((name) => scene.states()[name]);
    assert.deepEqual(
      living,
      living.map(() => "connected"),
    );
  });

  it("reports each outage of a peer, although another one never comes back", async () => {
    scene = new ApplierAmongCores({ validators: 5 });
    scene.other(5).stop();
    await scene.startHealthy();
    scene.publish().run();
    await scene.clock.advance(5 * minute);
    for (let outage = 1; outage <= 2; outage += 1) {
      const logged = scene.log.about("peers.unconfirmed").length;
      scene.other(3).stop();
      await scene.clock.advance(5 * minute);
      assert.equal(scene.log.about("peers.unconfirmed").length, logged + 1, `outage ${outage}`);
      const [, , three = assert.fail()] = scene.peers;
      scene.join(three);
      await scene.clock.advance(15 * minute);
      assert.equal(scene.states()["v3"], "connected");
    }
  });

  it("reports the only validator of a network as healthy, but not one that is cut off from its network", async () => {
    scene = new ApplierAmongCores({ validators: 2 });
    await scene.startHealthy();
    const [own = assert.fail()] = scene.peers;
    scene.publish([own]).run();
    await scene.clock.advance(minute);
    assert.equal(scene.metrics.gauges?.healthy, true);
    scene.other(2).stop();
    await scene.clock.advance(5 * minute);
    assert.equal(scene.metrics.gauges.healthy, false);
  });

  it("reports a standalone Core, which has no /peers, as healthy while it closes ledgers", async () => {
    const closing = { state: "Synced!", ledgerNumber: 9, ledgerAgeSeconds: 2 };
    const wrap = (core: CoreApi): Partial<CoreApi> => ({
      info: async (signal) => {
        const answer = await core.info(signal);
        return answer.ok ? { ...answer, value: { ...answer.value, ...closing } } : answer;
      },
    });
    scene = new ApplierAmongCores({ validators: 1, core: { standalone: true }, wrap });
    scene.core.start();
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.deepEqual([scene.status().core.reason, scene.metrics.gauges?.healthy], ["no-peers-answer", true]);
  });

  it("confirms nothing while its Core is on another network, and reports no quorum", async () => {
    scene = new ApplierAmongCores({ validators: 5 });
    scene.other(5).stop();
    await scene.startHealthy();
    scene.publish().run();
    await scene.clock.advance(minute);
    assert.ok(scene.metrics.gauges?.quorum);
    scene.core.stop();
    scene.core.start();
    scene.core.script = {
      ...scene.core.script,
      passphrase: "Public Global Stellar Network ; September 2015",
    };
    await scene.clock.advance(minute);
    assert.equal(scene.log.about("network.mismatch").length, 1);
    assert.deepEqual([scene.log.about("peers.confirmed"), scene.metrics.confirmations], [[], []]);
    assert.deepEqual([scene.metrics.gauges?.healthy, scene.metrics.gauges?.quorum], [false, undefined]);
  });
});
