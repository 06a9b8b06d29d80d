import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ChangeFilter } from "../../../lib/runtime/ChangeFilter.ts";

describe("a ChangeFilter", () => {
  it("passes a state once, and again after another one", () => {
    const filter = new ChangeFilter();
    const passed = ["403", "403", "500", "403"].map((state) => filter.changed("lease", state));
    assert.deepEqual(passed, [true, false, true, true]);
  });

  it("keeps subjects apart", () => {
    const filter = new ChangeFilter();
    const passed = ["a", "b", "a"].map((subject) => filter.changed(subject));
    assert.deepEqual(passed, [true, true, false]);
  });

  it("passes a problem that was over and returns", () => {
    const filter = new ChangeFilter();
    const report = () => ["a", "b", "c"].filter((subject) => filter.changed(subject));
    report();
    filter.forget("a");
    assert.deepEqual(report(), ["a"]);
    filter.retain(["a", "unknown"]);
    assert.equal(filter.size, 1);
    assert.deepEqual(report(), ["b", "c"]);
    filter.clear();
    assert.deepEqual(report(), ["a", "b", "c"]);
  });
});
