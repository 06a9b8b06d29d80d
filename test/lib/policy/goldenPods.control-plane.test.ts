import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { goldenCases } from "../inject/goldenCases.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { agentIds, identityCases } from "../inject/identityCases.ts";
import { patchPod } from "../inject/patchPod.ts";
import { comparablePod } from "./comparablePod.ts";
import { PolicyNamespaces } from "./PolicyNamespaces.ts";

const control = await useControlPlane(import.meta.url, { since: 36 });

describe("the policy on the real API server", { skip: control.skip }, () => {
  const namespaces = new PolicyNamespaces(control);
  let open = "";

  before(async () => {
    open = await control.namespace("open");
    await namespaces.install(injectionContext().settings);
  });
  after(async () => namespaces.uninstall());

  it("gives the agent the user and the group that the webhook gives", async () => {
    const { settings, namespace: enabled } = injectionContext();
    const namespace = await namespaces.create("ids", settings, enabled.labels);
    for (const { title, pod, wanted } of identityCases)
      assert.deepEqual(agentIds((await namespaces.post(namespace, pod)).pod), wanted, title);
  });

  for (const { name, pod, context } of goldenCases()) {
    // Kubernetes's own namespaces can't be labeled here; the chart's selector leaves them out.
    if (context.namespace.name.startsWith("kube-")) continue;
    // Every server with such policies has native sidecars.
    const decision = planInjection(pod, { ...context, server: { minor: 37 } });
    const injects = decision.action === "inject";
    it(`${injects ? "makes of" : "leaves as it is"} ${name}${injects ? " what the webhook makes" : ""}`, async () => {
      const namespace = await namespaces.create(name, context.settings, context.namespace.labels);
      const wanted = await namespaces.post(open, injects ? patchPod(pod, decision) : pod);
      const created = await namespaces.post(namespace, pod);
      assert.equal(created.status, wanted.status, created.text);
      assert.deepEqual(comparablePod(created.pod), comparablePod(wanted.pod));
      // The webhook also warns about injected pods, if the agent keeps them from completing or annotations have no
      // effect.
      const warns = decision.action === "reject" || (!injects && decision.warnings.length > 0);
      assert.equal(/the pod starts without a peer agent/.test(created.warnings), warns, created.warnings);
    });
  }
});
