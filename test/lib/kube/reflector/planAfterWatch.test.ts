import assert from "node:assert/strict";
import { it } from "node:test";
import { planAfterWatch } from "../../../../lib/kube/reflector/planAfterWatch.ts";

const expired = { end: { reason: "expired" }, responded: false, aged: true } as const;

it("a watch that can't resume is followed by a list at once", () => {
  assert.deepEqual(planAfterWatch({ ...expired, listed: false }), { next: "list", pause: false });
});

it("a list whose version expires at once is retried after a pause", () => {
  assert.deepEqual(planAfterWatch({ ...expired, listed: true }), { next: "list", pause: true });
});
