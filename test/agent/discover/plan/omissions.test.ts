import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { sampleOmissions } from "../../../../agent/discover/plan/omissions.ts";
import type { Omission } from "../../../../lib/contract/status/AgentStatus.ts";

function omitted(namespace: string, count: number): readonly Omission[] {
  return Array.from({ length: count }, (_, index) => {
    return { namespace, name: `v${index}`, reason: "suspended", detail: "it rests" };
  });
}

function shown(omissions: readonly Omission[], limit: number): string {
  return sampleOmissions(omissions, limit)
    .map(({ namespace, name }) => `${namespace}/${name}`)
    .join(" ");
}

describe("sampleOmissions", () => {
  it("returns all of a few", () => {
    const few = omitted("a", 3);
    assert.deepEqual(sampleOmissions(few, 3), few);
  });

  it("returns the first ones of a single namespace", () => {
    assert.equal(shown(omitted("a", 5), 2), "a/v0 a/v1");
  });

  it("includes every namespace, in the original order", () => {
    const omissions = [...omitted("a", 500), ...omitted("b", 2), ...omitted("c", 1)];
    assert.equal(shown(omissions, 6), "a/v0 a/v1 a/v2 b/v0 b/v1 c/v0");
  });
});
