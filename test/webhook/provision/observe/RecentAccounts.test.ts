import assert from "node:assert/strict";
import { it } from "node:test";
import { RecentAccounts } from "../../../../webhook/provision/observe/RecentAccounts.ts";

it("a service account counts for a minute longer than its last pod", () => {
  const linger = new RecentAccounts();
  const core = { namespace: "a", name: "core" };
  assert.deepEqual(linger.update([core, core], 0, true), [core]);
  assert.deepEqual(linger.update([], 59_000, true), [core]);
  assert.deepEqual(linger.update([core], 60_000, true), [core]);
  assert.deepEqual(linger.update([], 119_000, true), [core]);
  assert.deepEqual(linger.update([], 121_000, true), []);
});

it("no service account expires while pods may be missing", () => {
  const linger = new RecentAccounts();
  const core = { namespace: "a", name: "core" };
  assert.deepEqual(linger.update([core], 0, true), [core]);
  assert.deepEqual(linger.update([], 600_000, false), [core]);
  assert.deepEqual(linger.update([], 600_001, true), [], "even if they often may");
});
