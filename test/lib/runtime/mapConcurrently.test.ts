import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import { mapConcurrently } from "../../../lib/runtime/mapConcurrently.ts";

describe("mapping concurrently", () => {
  it("starts the next item when any call ends, and keeps the items' order", async () => {
    const open = new Map<string, (result: string) => void>();
    const mapped = mapConcurrently(
      ["a", "b", "c"],
      2,
      (item) => new Promise<string>((resolve) => void open.set(item, resolve)),
    );
    assert.deepEqual([...open.keys()], ["a", "b"]);
    open.get("b")?.("B");
    await setImmediate();
    assert.deepEqual([...open.keys()], ["a", "b", "c"]);
    open.get("c")?.("C");
    open.get("a")?.("A");
    assert.deepEqual(await mapped, ["A", "B", "C"]);
  });

  it("rejects when a call does", async () => {
    const mapped = mapConcurrently([1], 2, () => Promise.reject(new Error("refused")));
    await assert.rejects(mapped, /refused/);
  });
});
