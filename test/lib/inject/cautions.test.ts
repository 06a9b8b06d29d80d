import assert from "node:assert/strict";
import { it } from "node:test";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import type { Pod } from "../../../lib/inject/Pod.ts";
import { cautionCases } from "./cautionCases.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { patchPod } from "./patchPod.ts";

for (const { title, pod, warning } of cautionCases)
  it(title, () => {
    const { action, warnings } = planInjection(pod, injectionContext());
    assert.equal(action, "inject");
    assert.match(warnings.join("\n"), warning ?? /^$/);
  });

it("a proxy that is added after the agent gets the warning when the webhook is called again", () => {
  const pod = {
    metadata: { labels: { "stellar.org/node-type": "Validator" } },
    spec: { containers: [{ name: "core" }] },
  };
  const { metadata, spec } = patchPod(pod, planInjection(pod, injectionContext())) as Pod;
  const meshed = { metadata, spec: { ...spec, containers: [...spec.containers, { name: "istio-proxy" }] } };
  assert.match(planInjection(meshed, injectionContext()).warnings.join(), /^istio-proxy carries/);
});
