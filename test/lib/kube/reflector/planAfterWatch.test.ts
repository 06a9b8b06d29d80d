import assert from "node:assert/strict";
import { test } from "node:test";
import { planAfterWatch } from "../../../../lib/kube/reflector/planAfterWatch.ts";

const expired = { end: { reason: "expired" }, responded: false, aged: true } as const;

test("a watch that can't resume is followed by a list at once", () => {
  assert.deepEqual(planAfterWatch({ ...expired, listed: false }), { next: "list", pause: false });
});

test("a list whose version expires at once is retried after a pause", () => {
  assert.deepEqual(planAfterWatch({ ...expired, listed: true }), { next: "list", pause: true });
});
