import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import type { Pod } from "../../../lib/inject/Pod.ts";
import { qosClass } from "./qosClass.ts";
import { goldenCases, updateGoldenCases, withoutPatch } from "./goldenCases.ts";
import { patchPod } from "./patchPod.ts";

if (process.env["UPDATE_GOLDEN"] === "1") updateGoldenCases();

describe("golden pods", () => {
  for (const { name, pod, context, ...recorded } of goldenCases()) {
    it(`${name} comes out as UPDATE_GOLDEN=1 has recorded it`, () => {
      const decision = planInjection(pod, context);
      assert.deepEqual({ decision: withoutPatch(decision), patched: patchPod(pod, decision) }, recorded);
    });

    it(`${name} is not changed a second time, and keeps its QoS class`, () => {
      const patched = patchPod(pod, planInjection(pod, context));
      const again = planInjection(patched, context);
      assert.notEqual(again.action, "inject");
      assert.deepEqual(patchPod(patched, again), patched);
      assert.equal(qosClass(patched as Pod), qosClass(pod as Pod));
    });
  }
});
