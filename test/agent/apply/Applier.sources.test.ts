import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { CoreApi } from "../../../agent/core/CoreApi.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { ApplierAmongCores, needingV2 } from "../../../testkit/programs/ApplierAmongCores.ts";
import type { ApplierAmongCoresOptions } from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeDocument } from "../../../testkit/fixtures/makeDocument.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const minute = 60_000;
/** A validator that appears only in an edited list. */
const stranger = makeValidator(66);

/** Delays the responses to `/info` and `/peers` by 4 s. */
function slowly(core: CoreApi, { clock }: ApplierAmongCores): Partial<CoreApi> {
  const late = async <T>(ask: () => Promise<T>, signal: AbortSignal): Promise<T> => {
    await clock.sleep(4_000, signal);
    return ask();
  };
  return {
    info: (signal) => late(() => core.info(signal), signal),
    peers: (signal) => late(() => core.peers(signal), signal),
  };
}

describe("an applier between its view and the mounted list", () => {
  const scenes: ApplierAmongCores[] = [];

  /** Opens a scene with a healthy Core, and another Core at the stranger's address. */
  async function open(options: ApplierAmongCoresOptions = {}): Promise<ApplierAmongCores> {
    const scene = await new ApplierAmongCores({
      validators: 5,
      ...options,
      core: { ...needingV2, ...options.core },
    }).startHealthy();
    scene.join(stranger);
    scenes.push(scene);
    return scene;
  }

  /** Opens a scene where the view and the mounted list have v1 to v4, and Core is connected to them. */
  async function settle(options: ApplierAmongCoresOptions = {}): Promise<ApplierAmongCores> {
    const scene = await open(options);
    scene.publish(scene.peers.slice(0, 4)).mount().run();
    await scene.clock.advance(minute);
    assert.ok(scene.isConfirmed());
    return scene;
  }

  function sources(scene: ApplierAmongCores): readonly unknown[] {
    return scene.log.about("peers.source").map(({ source }) => source);
  }

  afterEach(async () => {
    for (const scene of scenes.splice(0)) await scene.end();
  });

  it("never dials an entry of an edited list while its view is fresh", async () => {
    const scene = await settle();
    const dialed = scene.dialed();
    for (const list of [[...scene.peers.slice(0, 4), stranger], [stranger], [makeValidator(1), stranger]]) {
      scene.mount(list);
      await scene.clock.advance(10 * minute);
    }
    assert.deepEqual(scene.dialed(), dialed);
    assert.deepEqual(Object.keys(scene.states()), ["v2", "v3", "v4"]);
    assert.ok((scene.metrics.gauges?.differs ?? 0) >= 30 * minute - 1_000);
  });

  it("dials a new validator at once, before it is published or mounted", async () => {
    const scene = await settle();
    scene.publish();
    await scene.clock.advance(500);
    assert.equal(scene.states()["v5"], "connected");
    assert.deepEqual(scene.mounted?.document.peers, scene.peers.slice(0, 4));
  });

  it("does not dial a peer that was removed while Core was answering", async () => {
    const scene = await open({ wrap: slowly });
    scene.publish().mount().run();
    await scene.clock.advance(7_000);
    scene.publish(scene.peers.filter(({ name }) => name !== "v3"));
    await scene.clock.advance(minute);
    assert.deepEqual(scene.dialed(), ["10.0.0.4:11625", "10.0.0.5:11625"]);
  });

  it("ignores the mounted list after a restart while it waits for its first view", async () => {
    const scene = await open();
    scene.mount([makeValidator(1), stranger]).run();
    await scene.clock.advance(6_000);
    assert.equal(scene.status().core.reason, "no-list");
    scene.publish();
    await scene.clock.advance(minute);
    assert.deepEqual(scene.dialed(), ["10.0.0.3:11625", "10.0.0.4:11625", "10.0.0.5:11625"]);
    assert.deepEqual(sources(scene), ["picture"]);
  });

  it("uses the mounted list if the API does not answer within 10 s of the start", async () => {
    const scene = await open();
    scene.mount(scene.peers).run();
    await scene.clock.advance(13_000 - scene.clock.monotonic());
    assert.deepEqual(sources(scene), ["file"]);
    await scene.clock.advance(500);
    assert.ok(scene.isConfirmed(scene.peers));
    assert.equal(scene.metrics.gauges?.source, "file");
  });

  it("uses the mounted list at once if the first API request fails", async () => {
    const scene = await open();
    scene.mount(scene.peers).run();
    await scene.clock.advance(1_000);
    assert.deepEqual(scene.dialed(), []);
    scene.view.failed = true;
    scene.applier.notify();
    await scene.clock.advance(1_000);
    assert.ok(scene.isConfirmed(scene.peers));
  });

  it("keeps its last view during an outage if no newer list is mounted", async () => {
    const scene = await settle();
    scene.mount([makeValidator(1), stranger]);
    await scene.clock.advance(1_000);
    scene.view.cutOff();
    const dialed = scene.dialed();
    await scene.clock.advance(60 * minute);
    assert.deepEqual(scene.dialed(), dialed);
    assert.deepEqual(sources(scene), ["picture", "last-picture"]);
    assert.equal(scene.metrics.gauges?.differs, 0);
  });

  for (let phase = 0; phase < 30; phase += 5)
    it(`uses, during an outage, a newer list within 30 s after its view expires (${phase} s after a check)`, async () => {
      const scene = await settle();
      await scene.clock.advance(phase * 1_000);
      scene.view.cutOff();
      await scene.clock.advance(1_000);
      // Send no notification, so that the loop must find the list itself.
      scene.mounted = mountedNow(scene, scene.peers);
      await scene.clock.advance(58_000);
      assert.equal(scene.states()["v5"], undefined);
      await scene.clock.advance(31_000);
      assert.equal(scene.states()["v5"], "connected");
    });

  it("uses a new list as soon as it is mounted during a long outage", async () => {
    const scene = await settle();
    scene.view.cutOff();
    await scene.clock.advance(10 * minute);
    scene.mount(scene.peers);
    await scene.clock.advance(500);
    assert.equal(scene.states()["v5"], "connected");
    assert.deepEqual(sources(scene), ["picture", "last-picture", "file"]);
  });

  it("returns to its view within 5 s after the API recovers, even if nothing changed", async () => {
    const scene = await settle();
    scene.view.cutOff();
    await scene.clock.advance(10 * minute);
    scene.mount([...scene.peers.slice(0, 4), stranger]);
    await scene.clock.advance(minute);
    assert.equal(scene.metrics.gauges?.source, "file");
    scene.view.restore();
    await scene.clock.advance(5_100);
    assert.equal(scene.metrics.gauges?.source, "picture");
    assert.equal(scene.states()["v66"], undefined);
  });

  it("keeps its view after a pause of the process until the API confirms it", async () => {
    const scene = await settle();
    scene.mount([makeValidator(1), stranger]);
    await scene.clock.advance(1_000);
    scene.view.cutOff();
    scene.mount([...scene.peers.slice(0, 3), stranger]);
    scene.clock.leap(10 * minute);
    await scene.clock.advance(9_000);
    scene.view.restore();
    await scene.clock.advance(minute);
    assert.deepEqual(sources(scene), ["picture"]);
    assert.ok(!scene.dialed().includes(stranger.peerString));
  });

  it("measures the time to a connection from when the peer came into use", async () => {
    const scene = await settle();
    scene.view.cutOff();
    await scene.clock.advance(10 * minute);
    scene.mount(scene.peers);
    await scene.clock.advance(10 * minute);
    scene.view.restore();
    await scene.clock.advance(10 * minute);
    assert.equal(scene.metrics.confirmations.length, 3);
    for (const took of scene.metrics.confirmations) assert.ok(took < 1_000, `${took} ms`);
  });

  it("reloads after changes of the mounted list, not of the view", async () => {
    const scene = await settle({ core: { onConfigReload: () => [] } });
    assert.equal(scene.reloads().length, 1);
    scene.publish();
    await scene.clock.advance(minute);
    assert.equal(scene.reloads().length, 1);
    scene.mount([...scene.peers, stranger]);
    await scene.clock.advance(minute);
    assert.equal(scene.reloads().length, 2);
    assert.ok(!scene.dialed().includes(stranger.peerString));
  });
});

function mountedNow({ clock }: ApplierAmongCores, peers: readonly Peer[]): ApplierAmongCores["mounted"] {
  return { document: makeDocument(peers), receivedAt: clock.monotonic() };
}
