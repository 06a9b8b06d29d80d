import assert from "node:assert/strict";
import { it } from "node:test";
import { findComponents } from "./findComponents.ts";

const node = (address: string, ...connected: string[]) => ({ address, connected });

it("a network in which everybody reaches everybody has one component", () => {
  assert.deepEqual(findComponents([node("a", "b"), node("b"), node("c", "b")]), [["a", "b", "c"]]);
});

it("a split network has one component per part, including isolated nodes", () => {
  const nodes = [node("a", "c"), node("b"), node("c"), node("d", "e"), node("e", "d")];
  assert.deepEqual(findComponents(nodes), [["a", "c"], ["b"], ["d", "e"]]);
});

it("addresses outside the network connect no components", () => {
  assert.deepEqual(findComponents([node("a", "x"), node("b", "x")]), [["a"], ["b"]]);
});
