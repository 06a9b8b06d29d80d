import assert from "node:assert/strict";
import { it } from "node:test";
import { decideSidecar } from "../../../lib/inject/decideSidecar.ts";

it("pods that run for good get an ordinary container, so that Core starts without the agent", () => {
  for (const policy of [undefined, null, "Always"])
    assert.deepEqual(decideSidecar("auto", policy, 37), { mode: "container" });
});

it("pods that are meant to end get a native sidecar where every node must have it", () => {
  assert.deepEqual(decideSidecar("auto", "OnFailure", 32), { mode: "native" });
  assert.deepEqual(decideSidecar("auto", "Never", 37), { mode: "native" });
  const older = decideSidecar("auto", "Never", 31);
  assert.equal(older.mode, "none");
  assert.match("detail" in older ? older.detail : "", /needs Kubernetes 1\.32, this is 1\.31$/);
});

it("a forced mode holds, except where the server can't", () => {
  assert.deepEqual(decideSidecar("native", "Always", 29), { mode: "native" });
  assert.deepEqual(decideSidecar("native", "Never", 29), { mode: "native" });
  assert.equal(decideSidecar("native", "Always", 28).mode, "none");
  const forced = decideSidecar("container", "Never", 37);
  assert.equal(forced.mode, "container");
  assert.match("warning" in forced ? (forced.warning ?? "") : "", /never completes/);
});
