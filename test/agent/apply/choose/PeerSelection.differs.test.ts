import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";
import { ScriptedSelection } from "../ScriptedSelection.ts";

const two = [makeValidator(1), makeValidator(2)];
const three = [...two, makeValidator(3)];

describe("the reported difference between the mounted list and the view", () => {
  it("has entries and a duration, until the list has caught up", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    scene.mount(two);
    assert.deepEqual([scene.differs(), scene.selection.differsFor()], [undefined, 0]);
    await scene.clock.advance(20_000);
    scene.view.see(three);
    const difference = { missing: ["10.0.0.3:11625#testnet"], extra: [], count: 1 };
    assert.deepEqual(scene.differs(), { ...difference, seconds: 0 });
    await scene.clock.advance(600_400);
    assert.deepEqual(scene.differs(), { ...difference, seconds: 600 });
    assert.equal(scene.selection.differsFor(), 600_400);
    scene.mount(three);
    assert.deepEqual([scene.differs(), scene.selection.differsFor()], [undefined, 0]);
  });

  it("continues if the list changes but still differs", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(three);
    scene.mount(two);
    scene.differs();
    await scene.clock.advance(30_000);
    scene.mount([makeValidator(1), makeValidator(9)]);
    const { seconds, extra } = scene.differs() ?? {};
    assert.deepEqual([seconds, extra], [30, ["10.0.0.9:11625#testnet"]]);
  });

  it("is absent without a mounted list or a view", async () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    assert.equal(scene.differs(), undefined);
    const viewless = new ScriptedSelection();
    viewless.mount(two);
    await viewless.clock.advance(20_000);
    assert.equal(viewless.differs(), undefined);
  });

  it("is absent while the view is not fresh, and starts over afterwards", async () => {
    const scene = await new ScriptedSelection().growOld(two);
    scene.mount(three);
    await scene.clock.advance(100_000);
    assert.deepEqual([scene.differs(), scene.selection.differsFor()], [undefined, 0]);
    scene.view.restore();
    assert.equal(scene.differs()?.seconds, 0);
  });

  it("is none while the leader only has other static peers in its settings", () => {
    const scene = new ScriptedSelection();
    scene.view.see([...two, makeExternal(1)]);
    scene.mount([...two, makeExternal(2)]);
    assert.equal(scene.differs(), undefined);
    scene.mount([makeValidator(1), makeExternal(2)]);
    assert.ok(scene.differs());
  });

  it("is none if only names differ, or fields that the leader's version does not know", () => {
    const scene = new ScriptedSelection();
    scene.view.see(two);
    scene.mount([makeValidator(1), makeValidator(2, { name: "renamed" })]);
    assert.equal(scene.differs(), undefined);
  });
});
