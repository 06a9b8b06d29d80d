import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { ApplierAmongCores, needingV2 } from "../../../testkit/programs/ApplierAmongCores.ts";
import type { ApplierAmongCoresOptions } from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;
const four = ["10.0.0.2:11625", "10.0.0.3:11625", "10.0.0.4:11625"];

describe("an applier and config-reload", () => {
  const scenes: ApplierAmongCores[] = [];

  async function start(options: ApplierAmongCoresOptions = {}): Promise<ApplierAmongCores> {
    const scene = await new ApplierAmongCores({
      validators: 6,
      ...options,
      core: { ...needingV2, ...options.core },
    }).startHealthy();
    scenes.push(scene);
    return scene.publish(scene.peers.slice(0, 4)).mount().run();
  }

  /** Grows the API and the mounted list to `count` validators. */
  async function grow(scene: ApplierAmongCores, count: number): Promise<void> {
    scene.publish(scene.peers.slice(0, count)).mount();
    await scene.clock.advance(minute);
  }

  afterEach(async () => {
    for (const scene of scenes.splice(0)) await scene.end();
  });

  it("tries it once, and after a 404 only connects", async () => {
    const scene = await start();
    await grow(scene, 5);
    await grow(scene, 6);
    assert.equal(scene.reloads().length, 1);
    assert.equal(scene.dials().length, 4);
    assert.equal(scene.status().core.reload, "unsupported");
    assert.equal(scene.log.about("core.reload.unsupported").length, 1);
    assert.equal(scene.metrics.times("reloaded unsupported"), 1);
  });

  it("tries it again after a restart of Core, which may be another version", async () => {
    const scene = await start();
    await scene.clock.advance(minute);
    scene.core.start();
    await scene.clock.advance(minute);
    await grow(scene, 5);
    await grow(scene, 6);
    assert.equal(scene.reloads().length, 2);
    assert.equal(scene.log.about("core.restarted").length, 1);
    assert.ok(scene.isConfirmed());
  });

  it("does not try it again after the agent could not reach Core for a while", async () => {
    const scene = await start();
    await scene.clock.advance(minute);
    scene.core.fault = "reset";
    await scene.clock.advance(minute);
    scene.core.fault = undefined;
    await grow(scene, 5);
    assert.equal(scene.reloads().length, 1);
    assert.equal(scene.log.about("core.restarted").length, 0);
  });

  it("does not reload while the mounted list is missing or rejected, and does once it is back", async () => {
    const scene = await start({ core: { onConfigReload: () => [] } });
    const { mounted } = scene;
    scene.mounted = undefined;
    scene.core.start();
    await scene.clock.advance(minute);
    assert.equal(scene.reloads().length, 0);
    scene.mounted = mounted;
    await scene.clock.advance(minute);
    assert.equal(scene.reloads().length, 1);
  });

  it("reloads once per start of Core and once per change of the mounted list", async () => {
    const scene = await start({ core: { onConfigReload: () => [] } });
    await scene.clock.advance(10 * minute);
    assert.equal(scene.reloads().length, 1);
    await grow(scene, 5);
    await scene.clock.advance(10 * minute);
    assert.equal(scene.reloads().length, 2);
    scene.core.start();
    await scene.clock.advance(10 * minute);
    assert.equal(scene.reloads().length, 3);
    assert.equal(scene.metrics.times("reloaded accepted"), 3);
  });

  it("follows the mounted list, not the view: a peer that is not mounted yet is dialed without a reload", async () => {
    const scene = await start({ core: { onConfigReload: () => [] } });
    await scene.clock.advance(minute);
    scene.publish();
    await scene.clock.advance(minute);
    assert.equal(scene.states()["v6"], "connected");
    assert.equal(scene.reloads().length, 1);
    scene.mount();
    await scene.clock.advance(1_000);
    assert.equal(scene.reloads().length, 2);
  });

  it("ignores changes of the mounted list on other networks", async () => {
    const scene = await start({ core: { onConfigReload: () => [] } });
    await scene.clock.advance(minute);
    scene.mount([...scene.peers.slice(0, 4), makeValidator(9, { network: "mainnet" })]);
    await scene.clock.advance(minute);
    assert.equal(scene.reloads().length, 1);
  });

  it("dials missing peers before it reloads", async () => {
    const scene = await start({ core: { onConfigReload: () => [] } });
    await scene.clock.advance(minute);
    const lastDial = Math.max(...scene.dials().map(({ at }) => at));
    assert.equal(scene.dials().length, 2);
    assert.ok((scene.reloads()[0]?.at ?? 0) > lastDial);
  });

  it("with http alone, retries a Core without it with backoff, and still dials", async () => {
    const scene = await start({ environment: { RELOAD: "http" } });
    await scene.clock.advance(60 * minute);
    const times = scene.reloads().map(({ at }) => at);
    const waits = times.slice(1).map((at, index) => at - (times[index] ?? 0));
    assert.ok(times.length > 5 && times.length < 20, `${times.length} times`);
    assert.deepEqual(
      waits,
      waits.toSorted((a, b) => a - b),
    );
    assert.equal(scene.dials().length, 2);
    assert.equal(scene.log.about("core.reload.unsupported").length, 1);
  });

  it("writes an Event after ten minutes of failures", async () => {
    const failing = { ok: false, reason: "timeout", detail: "5 s" } as const;
    const scene = await start({
      environment: { RELOAD: "http" },
      wrap: () => ({ configReload: () => Promise.resolve(failing) }),
    });
    await scene.clock.advance(9 * minute);
    assert.equal(scene.events.length, 0);
    await scene.clock.advance(20 * minute);
    assert.equal(scene.events[0]?.reason, "ReloadFailing");
    assert.match(scene.events[0]?.note ?? "", /timeout, 5 s/);
  });

  it("with connect alone, never tries it", async () => {
    const scene = await start({ environment: { RELOAD: "connect" }, core: { onConfigReload: () => four } });
    await grow(scene, 6);
    assert.deepEqual([scene.reloads().length, scene.dials().length], [0, 4]);
  });

  it("requests RELOAD_PATH and no other path", async () => {
    const scene = await start();
    await scene.clock.advance(minute);
    assert.deepEqual(
      scene.reloads().map(({ target }) => target),
      ["/http-command?admin=true&command=config-reload"],
    );
  });

  for (const [setting, most] of [["auto", 1] as const, ["http", 10] as const, ["connect", 0] as const])
    for (const supported of [true, false])
      it(`does not reload Core each time its health flaps (${setting}, ${supported ? "with" : "without"} reload)`, async () => {
        const core = supported ? { onConfigReload: () => [] } : {};
        const scene = await start({ environment: { RELOAD: setting }, core });
        scene.other(3).stop();
        for (let flap = 0; flap < 60; flap += 1) {
          scene.core.script = { state: "Catching up" };
          await scene.clock.advance(15_000);
          scene.core.script = {};
          await scene.clock.advance(15_000);
        }
        assert.ok(scene.reloads().length <= most);
        assert.ok(scene.reloads().every(({ state }) => state === "Synced!"));
      });

  it("reconnects a restarted peer with an empty peer table at the next check", async () => {
    const scene = await start();
    await scene.clock.advance(10 * minute);
    // Otherwise Core would find the peer again by itself.
    scene.network.forget(scene.core);
    scene.join(makeValidator(3));
    await scene.clock.advance(31_000);
    assert.equal(scene.states()["v3"], "connected");
    assert.equal(scene.reloads().length, 1);
    assert.equal(scene.dials().length, 3);
  });

  it("reconnects its own restarted Core at the next check if no peer knows its address", async () => {
    const scene = await start();
    await scene.clock.advance(10 * minute);
    for (const core of [scene.core, ...[2, 3, 4].map((index) => scene.other(index))])
      scene.network.forget(core);
    scene.core.start();
    await scene.clock.advance(31_000);
    assert.equal(scene.core.authenticatedPeers, 3);
    // One reload for each start, and none while Core had no peers.
    assert.equal(scene.reloads().length, 2);
    assert.ok(scene.reloads().every(({ authenticatedPeers }) => authenticatedPeers > 0));
  });

  /** Core dials its known peers 2 s after it starts (OverlayManagerImpl::start). */
  it("dials each peer of a restarted Core once, before Core dials on its own", async () => {
    const scene = await start();
    await scene.clock.advance(10 * minute);
    const dialed = scene.dials().length;
    scene.core.start();
    await scene.clock.advance(10 * minute);
    assert.ok(scene.dials().length <= dialed + 3);
    assert.ok(scene.isConfirmed());
  });
});
