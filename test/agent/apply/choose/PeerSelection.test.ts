import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { compareLists } from "../../../../agent/apply/choose/compareLists.ts";
import type { Peer } from "../../../../lib/contract/Peer.ts";
import { makeDocument } from "../../../../testkit/fixtures/makeDocument.ts";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";
import { ScriptedSelection } from "../ScriptedSelection.ts";

function makeMany(from: number, count: number): readonly Peer[] {
  return Array.from({ length: count }, (_, index) => makeValidator(from + index));
}

describe("the difference between the view and the mounted list", () => {
  const two = makeMany(1, 2);

  it("is empty for the same peers in any order", () => {
    assert.deepEqual(compareLists(two, two.toReversed()), { missing: [], extra: [], count: 0 });
  });

  it("has missing and extra entries", () => {
    const list = [makeValidator(2), makeValidator(3)];
    assert.deepEqual(compareLists(two, list), {
      missing: ["10.0.0.1:11625#testnet"],
      extra: ["10.0.0.3:11625#testnet"],
      count: 2,
    });
  });

  it("has two entries for a validator with another address or network", () => {
    const moved = [makeValidator(1), makeValidator(2, { network: "mainnet" })];
    assert.deepEqual(compareLists(two, moved), {
      missing: ["10.0.0.2:11625#testnet"],
      extra: ["10.0.0.2:11625#mainnet"],
      count: 2,
    });
  });

  it("includes static peers, which have no network", () => {
    assert.deepEqual(compareLists([...two, makeExternal(1)], two).missing, ["192.0.2.1:11625#"]);
  });

  it("is empty if only names differ", () => {
    const renamed = [makeValidator(1), makeValidator(2, { name: "other", pod: "other-0" })];
    assert.equal(compareLists(two, renamed).count, 0);
  });

  it("shows 20 entries of each kind and counts all", () => {
    const { missing, extra, count } = compareLists(makeMany(1, 30), makeMany(101, 50));
    assert.deepEqual([missing.length, extra.length, count], [20, 20, 80]);
  });
});

const two = [makeValidator(1), makeValidator(2)];

const three = [...two, makeValidator(3)];

describe("a selection of peers after the start", () => {
  it("waits 10 s for the first view, whatever is mounted", async () => {
    const scene = new ScriptedSelection();
    scene.mount(three);
    assert.equal(scene.source(), undefined);
    assert.equal(scene.selection.changesIn(), 5_000);
    assert.deepEqual(scene.selection.status(), {
      source: undefined,
      reason: "waiting for the API to list the validators",
      hash: undefined,
      differs: undefined,
    });
    await scene.clock.advance(9_999);
    assert.equal(scene.source(), undefined);
    assert.equal(scene.selection.changesIn(), 1);
    await scene.clock.advance(1);
    assert.equal(scene.source(), "file");
  });

  it("stops waiting when the first API request fails", async () => {
    const scene = new ScriptedSelection();
    scene.mount(three);
    await scene.clock.advance(100);
    scene.view.failed = true;
    assert.equal(scene.source(), "file");
    assert.equal(scene.selection.status().reason, "the API has not answered this agent yet");
  });

  it("uses the first view as soon as it exists", async () => {
    for (const at of [0, 3_000, 20_000]) {
      const scene = new ScriptedSelection();
      scene.mount(three);
      await scene.clock.advance(at);
      scene.source();
      scene.view.see(two);
      assert.equal(scene.source(), "picture");
    }
  });

  it("checks every 5 s while there is no source", async () => {
    const scene = new ScriptedSelection();
    await scene.clock.advance(20_000);
    assert.equal(scene.source(), undefined);
    assert.equal(scene.selection.changesIn(), 5_000);
  });
});

describe("a selection of peers", () => {
  it("keeps a view that matched the API less than 60 s ago, and knows when it expires", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    scene.view.cutOff();
    await scene.clock.advance(59_000);
    assert.equal(scene.source(), "picture");
    assert.equal(scene.selection.changesIn(), 1_000);
  });

  it("keeps an outdated view for 10 s more", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    scene.view.cutOff();
    await scene.clock.advance(60_000);
    scene.mount(three);
    assert.equal(scene.source(), "picture");
    assert.equal(scene.selection.changesIn(), 10_000);
    await scene.clock.advance(9_999);
    assert.equal(scene.source(), "picture");
    await scene.clock.advance(1);
    assert.equal(scene.selection.changesIn(), 0);
    assert.equal(scene.source(), "file");
  });

  it("keeps its view after a pause of the process", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    assert.equal(scene.source(), "picture");
    scene.view.cutOff();
    scene.mount(three);
    scene.clock.leap(3_600_000);
    assert.equal(scene.source(), "picture");
    await scene.clock.advance(9_000);
    scene.view.restore();
    assert.equal(scene.source(), "picture");
    assert.equal(scene.log.about("peers.source").length, 1);
  });

  it("gives an outdated view 10 s each time", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    for (let outage = 0; outage < 3; outage += 1) {
      scene.view.cutOff(60_000);
      assert.equal(scene.source(), "picture");
      await scene.clock.advance(9_000);
      scene.view.restore();
      assert.equal(scene.source(), "picture");
    }
  });

  it("checks every 5 s whether its view is fresh again, and then uses it", async () => {
    const scene = await new ScriptedSelection().growOld(two);
    assert.equal(scene.selection.changesIn(), 5_000);
    scene.mount(three);
    assert.equal(scene.source(), "file");
    assert.equal(scene.selection.changesIn(), 5_000);
    scene.view.restore();
    assert.equal(scene.source(), "picture");
  });

  it("never uses a list that is older than the view", async () => {
    const scene = new ScriptedSelection();
    scene.mount(three);
    await scene.clock.advance(1);
    await scene.growOld(two);
    await scene.clock.advance(3_600_000);
    assert.equal(scene.source(), "last-picture");
    assert.equal(scene.selection.status().hash, makeDocument(two).hash);
  });

  it("returns to its last view if the API confirmed that after the list arrived", async () => {
    const scene = await new ScriptedSelection().growOld(two);
    scene.mount(three);
    assert.equal(scene.source(), "file");
    await scene.clock.advance(1_000);
    scene.view.restore();
    scene.view.cutOff();
    await scene.clock.advance(60_000);
    scene.source();
    await scene.clock.advance(10_000);
    assert.equal(scene.source(), "last-picture");
  });

  it("has static peers among them, whatever counts", async () => {
    const external = makeExternal(1);
    const scene = await new ScriptedSelection([external]).growOld(two);
    assert.deepEqual(scene.selection.choose()?.peers, [...two, external]);
    scene.mount(three);
    assert.deepEqual(scene.selection.choose()?.peers, [...three, external]);
    scene.view.restore();
    assert.deepEqual(scene.selection.choose()?.peers, [...two, external]);
  });

  it("stays the same array while nothing changes, so that the plan is reused", () => {
    const scene = new ScriptedSelection([makeExternal(1)]);
    scene.view.see(two);
    assert.equal(scene.selection.choose()?.peers, scene.selection.choose()?.peers);
  });

  it("logs each change of source once, with the reason", async () => {
    const scene = await new ScriptedSelection().growOld(two);
    for (let check = 0; check < 3; check += 1) scene.source();
    scene.mount(three);
    for (let check = 0; check < 3; check += 1) scene.source();
    scene.view.restore();
    for (let check = 0; check < 3; check += 1) scene.source();
    assert.deepEqual(
      scene.log.lines.map(({ event, level, source, hash }) => [event, level, source, hash]),
      [
        ["peers.source", "info", "picture", makeDocument(two).hash],
        ["peers.source", "info", "last-picture", makeDocument(two).hash],
        ["peers.source", "info", "file", makeDocument(three).hash],
        ["peers.source", "info", "picture", makeDocument(two).hash],
      ],
    );
    assert.equal(scene.log.lines[0]?.message, "using peers from the API: its answer is up to date");
  });

  it("knows when its peers came into use: at a change of the view or of the source", async () => {
    const scene = await new ScriptedSelection().growOld(two);
    assert.equal(scene.selection.choose()?.since, 0);
    scene.mount(three);
    await scene.clock.advance(4_000);
    const taken = scene.clock.monotonic();
    assert.equal(scene.selection.choose()?.since, taken);
    await scene.clock.advance(60_000);
    assert.equal(scene.selection.choose()?.since, taken);
    scene.view.restore();
    const restored = scene.clock.monotonic();
    assert.equal(scene.selection.choose()?.since, restored);
    await scene.clock.advance(60_000);
    scene.view.see(three);
    await scene.clock.advance(100);
    assert.equal(scene.selection.choose()?.since, restored + 60_000);
  });
});
