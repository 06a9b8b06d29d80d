import assert from "node:assert/strict";
import { it } from "node:test";
import { changedSettings } from "../../../lib/inject/changedSettings.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import type { Pod } from "../../../lib/inject/Pod.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { agentIds, identityCases } from "./identityCases.ts";
import { patchPod } from "./patchPod.ts";

const context = injectionContext();

const inject = (pod: unknown) => patchPod(pod, planInjection(pod, context)) as Pod;

for (const { title, pod, wanted } of identityCases)
  it(title, () => assert.deepEqual(agentIds(inject(pod)), wanted));

it("a running agent without Core's ids needs no restart", () => {
  const pod = inject(identityCases[0]?.pod);
  const containers = pod.spec.containers.map((one) =>
    one.name === "core" ? one : { ...one, securityContext: {} },
  );
  assert.deepEqual(changedSettings({ ...pod, spec: { containers } }, context.settings), []);
});
