import assert from "node:assert/strict";
import { it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { readResourceQuota } from "../../../lib/inject/resources/ResourceQuota.ts";
import { planPolicyInjection } from "../../../lib/policy/planPolicyInjection.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";

it("by the policy, a restarted validator gets its agent although the quota still counts its predecessor", () => {
  const decide = (used: string, cpu: string): string => {
    const quota = { "requests.cpu": "10" };
    const status = { hard: quota, used: { "requests.cpu": used } };
    const limits = { ranges: [], quotas: [readResourceQuota({ spec: { hard: quota }, status })] };
    const pod = {
      metadata: { name: "v-0", labels: { [labels.nodeType]: "Validator" } },
      spec: { containers: [{ name: "core", resources: { requests: { cpu, memory: "1Gi" } } }] },
    };
    const decision = planPolicyInjection(pod, injectionContext({ limits }));
    return decision.action === "inject" ? decision.action : decision.reason;
  };
  assert.equal(decide("9030m", "3"), "inject");
  assert.equal(decide("7", "3"), "resource-quota", "it fits, but not with an agent");
  assert.equal(decide("6", "3"), "inject");
  assert.equal(decide("10", "3"), "resource-quota", "its predecessor had none, and left no quota for one");
});
