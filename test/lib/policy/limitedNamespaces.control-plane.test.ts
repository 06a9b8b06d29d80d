import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import * as fc from "fast-check";
import { labels } from "../../../lib/contract/names.ts";
import { foldLimits } from "../../../lib/policy/foldLimits.ts";
import { planPolicyInjection } from "../../../lib/policy/planPolicyInjection.ts";
import { skipReasons } from "../../../lib/inject/InjectionDecision.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { arbitraryDemands, arbitraryLimits } from "../inject/arbitraryLimits.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { hasAgent, LimitedNamespaces, type StoredPod } from "../inject/LimitedNamespaces.ts";
import { type CreatedPod, PolicyNamespaces } from "./PolicyNamespaces.ts";

const control = await useControlPlane(import.meta.url, { since: 36 });
const namespaces = Number(process.env["NAMESPACES"] ?? 40);
const podsEach = 8;

const validator = { metadata: { name: "v-0", labels: { [labels.nodeType]: "Validator" } } };

describe("in a namespace with limits", { skip: control.skip }, () => {
  const limited = new LimitedNamespaces(control);
  const policy = new PolicyNamespaces(control);
  const { settings } = injectionContext();
  const counts = { accepted: 0, byWebhook: 0, byPolicy: 0 };

  before(async () => policy.install(settings));
  after(async () => policy.uninstall());

  async function enabledNamespace(objects: Parameters<LimitedNamespaces["create"]>[0]): Promise<string> {
    const enabled = { [labels.injection]: "enabled", "test-run": control.prefix };
    const namespace = await limited.create(objects, enabled);
    const folded = foldLimits(namespace, limited.limitsOf(namespace), settings, 37);
    await policy.addParameter(namespace, settings, folded);
    return namespace;
  }

  /** Fails unless `explain` and the survey know whether the pod gets an agent, and why not. */
  function expectReason(pod: object, namespace: string, { pod: created, warnings }: CreatedPod): void {
    const context = injectionContext({ limits: limited.limitsOf(namespace) });
    const decision = planPolicyInjection(pod, context);
    const reason = decision.action === "inject" ? "" : skipReasons[decision.reason];
    const reported = hasAgent(created as unknown as StoredPod) ? "" : warnings;
    assert.ok(
      reason === "" ? reported === "" : reported.includes(reason),
      `${JSON.stringify(decision)}\n${reported}`,
    );
  }

  it(`no pod of ${namespaces * podsEach} is refused for its agent, or changes its QoS class`, async () => {
    const property = fc.asyncProperty(
      arbitraryLimits,
      fc.array(arbitraryDemands, { minLength: podsEach, maxLength: podsEach }),
      async (objects, demands) => {
        const namespace = await enabledNamespace(objects);
        for (const { spec } of demands) {
          const disabled = { ...validator.metadata.labels, [labels.injection]: "disabled" };
          const bare = await policy.post(namespace, { metadata: { name: "v-0", labels: disabled }, spec });
          if (bare.status !== 201) continue;
          const created = await policy.post(namespace, { ...validator, spec });
          assert.equal(created.status, 201, created.text);
          const [one, other] = [created.pod, bare.pod] as unknown as [StoredPod, StoredPod];
          assert.equal(one.status.qosClass, other.status.qosClass);
          counts.accepted += 1;
          if (hasAgent(one)) counts.byPolicy += 1;
          expectReason({ ...validator, spec }, namespace, created);
          // The stored pod has the API server's defaults.
          if (!hasAgent(one))
            expectReason(
              { ...bare.pod, metadata: { ...bare.pod.metadata, ...validator.metadata } },
              namespace,
              created,
            );
          if (limited.decide(namespace, { ...validator, spec }).action === "inject") counts.byWebhook += 1;
        }
      },
    );
    await fc.assert(property, { numRuns: namespaces, endOnFailure: true });
    assert.ok(counts.byPolicy > counts.byWebhook / 2, JSON.stringify(counts));
  });

  it("expressions stay under the API server's cost limits with a hundred containers and every kind of limit", async () => {
    const plenty = { cpu: "900", memory: "900Gi", "ephemeral-storage": "900Gi" };
    const hard = Object.entries(plenty).flatMap(([name, amount]) =>
      ["requests", "limits"].map((side) => [`${side}.${name}`, amount] as const),
    );
    const namespace = await enabledNamespace([
      { kind: "LimitRange", spec: { limits: [{ type: "Pod", max: plenty }] } },
      { kind: "ResourceQuota", spec: { hard: Object.fromEntries(hard) } },
    ]);
    const amounts = { cpu: "100m", memory: "64Mi", "ephemeral-storage": "32Mi" };
    const containers = Array.from({ length: 100 }, (_, index) => ({
      name: `c${index}`,
      image: "core",
      resources: { requests: amounts, limits: { ...amounts, cpu: "200m" } },
    }));
    const created = await policy.post(namespace, { ...validator, spec: { containers } });
    assert.ok(
      hasAgent(created.pod as unknown as StoredPod),
      `${created.text.slice(0, 500)}\n${created.warnings}`,
    );
  });
});
