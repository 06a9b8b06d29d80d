import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { LabelSelector } from "../../lib/kube/matchesSelector.ts";
import { eventually, patience } from "../../testkit/time/eventually.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { renderChart, type Rendering } from "./renderChart.ts";

const control = await useControlPlane(import.meta.url);
const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));

interface PodSpec extends Readonly<Record<string, unknown>> {
  readonly hostNetwork?: boolean;
  readonly dnsPolicy?: string;
}

/** The chart's two pods, in a namespace of this test. */
async function podsOf(
  namespace: string,
  rendering: Rendering,
): Promise<readonly (KubeObject & { spec: PodSpec })[]> {
  const { objects } = await renderChart(control, rendering);
  type Workload = KubeObject & {
    readonly spec: PodSpec & { readonly template?: { readonly spec: PodSpec } };
  };
  return (objects as readonly Workload[])
    .filter(({ kind }) => kind === "Deployment" || kind === "Pod")
    .map(({ kind, spec }) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: kind.toLowerCase(), namespace },
      spec: { ...(spec.template?.spec ?? spec), serviceAccountName: "default" },
    }));
}

const create = async (items: unknown): Promise<string> => {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  return control.kubectl(["create", "--dry-run=server", "-f", "-"], list);
};

/**
 * AKS's admissions enforcer: it adds these to the namespaceSelector of every webhook that lacks them, by server-side
 * apply under the name `admissionsenforcer` (Azure/AKS issue 4002; aws-observability/helm-charts pull request 350).
 */
async function enforce(configuration: string): Promise<"added" | "nothing to add"> {
  const demanded = [
    { key: "control-plane", operator: "NotIn", values: ["true"] },
    { key: "kubernetes.azure.com/managedby", operator: "NotIn", values: ["aks"] },
  ];
  const kind = "mutatingwebhookconfiguration";
  const text = await control.kubectl(["get", kind, configuration, "-o", "json"]);
  const { apiVersion, webhooks } = JSON.parse(text) as {
    apiVersion: string;
    webhooks: [{ name: string; namespaceSelector: LabelSelector }];
  };
  const [{ name, namespaceSelector }] = webhooks;
  const { matchExpressions = [] } = namespaceSelector;
  const missing = demanded.filter(
    ({ key }) => !matchExpressions.some((expression) => expression.key === key),
  );
  if (missing.length === 0) return "nothing to add";
  const selector = { ...namespaceSelector, matchExpressions: [...matchExpressions, ...missing] };
  const applied = {
    apiVersion,
    kind: "MutatingWebhookConfiguration",
    metadata: { name: configuration },
    webhooks: [{ name, namespaceSelector: selector }],
  };
  const manager = ["--server-side", "--force-conflicts", "--field-manager=admissionsenforcer"];
  await control.kubectl(["apply", ...manager, "-f", "-"], JSON.stringify(applied));
  return "added";
}

describe("on AKS, the chart", { skip: control.skip }, () => {
  const release = control.prefix;
  let namespace = "";
  const set = (...values: readonly string[]): readonly string[] =>
    ["global.imageRegistry=registry.example", `fullnameOverride=${release}`, ...values].flatMap((value) => [
      "--set",
      value,
    ]);

  before(async () => {
    if (control.skip) return;
    namespace = await control.namespace("aks");
    await control.helm(["install", release, chart, "-n", namespace, ...set("namespaceSelector.fleet=a")]);
  });
  after(async () => {
    if (!control.skip) await control.helm(["uninstall", release, "-n", namespace, "--ignore-not-found"]);
  });

  it("leaves the admissions enforcer nothing to add, and so is upgraded with another selector", async () => {
    assert.equal(await enforce(release), "nothing to add");
    await control.helm(["upgrade", release, chart, "-n", namespace, ...set("namespaceSelector.fleet=b")]);
    assert.equal(await enforce(release), "nothing to add");
  });

  it("would conflict with the enforcer over the selector without its expressions", async () => {
    const path = "/webhooks/0/namespaceSelector/matchExpressions";
    const patch = JSON.stringify([{ op: "remove", path }]);
    await control.kubectl(["patch", "mutatingwebhookconfiguration", release, "--type=json", "-p", patch]);
    assert.equal(await enforce(release), "added");
    const upgrade = ["upgrade", release, chart, "-n", namespace, ...set("namespaceSelector.fleet=c")];
    await assert.rejects(control.helm(upgrade), /conflict.*admissionsenforcer/s);
  });
});

describe("on OpenShift, the chart's pods", { skip: control.skip }, () => {
  const openshift = ["security.openshift.io/v1"];
  const policy = `${control.prefix}-restricted-v2`;
  let namespace = "";

  /** A policy with the user and group restrictions of the SecurityContextConstraint `restricted-v2`. */
  const constraint = [
    {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicy",
      metadata: { name: policy },
      spec: {
        matchConstraints: {
          resourceRules: [
            { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
          ],
        },
        variables: [
          {
            name: "contexts",
            expression:
              "[object.spec.?securityContext.runAsUser.orValue(0), object.spec.?securityContext.fsGroup.orValue(0)] + object.spec.containers.map(c, c.?securityContext.runAsUser.orValue(0))",
          },
        ],
        validations: [
          {
            expression: "variables.contexts.all(id, id == 0 || (id >= 1000680000 && id <= 1000689999))",
            message: "65532 is not an allowed group: must be in the ranges: [1000680000, 1000689999]",
          },
        ],
      },
    },
    {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicyBinding",
      metadata: { name: policy },
      spec: {
        policyName: policy,
        validationActions: ["Deny"],
        matchResources: { namespaceSelector: { matchLabels: { scc: control.prefix } } },
      },
    },
  ];

  before(async () => {
    if (control.skip) return;
    namespace = await control.namespace("openshift", { scc: control.prefix });
    const items = JSON.stringify({ apiVersion: "v1", kind: "List", items: constraint });
    await control.kubectl(["create", "-f", "-"], items);
    // The constraint refuses the pods that the chart renders for other platforms.
    const fixed = await podsOf(namespace, {});
    await eventually("the constraint acts", patience, async () =>
      create(fixed).then(
        () => false,
        (error: Error) => /must be in the ranges/.test(error.message),
      ),
    );
  });
  after(async () => {
    if (control.skip) return;
    const kinds = "validatingadmissionpolicy,validatingadmissionpolicybinding";
    await control.kubectl(["delete", kinds, policy, "--ignore-not-found"]);
  });

  it("have no user and no group of their own where it is seen, and so get the platform's", async () => {
    await create(await podsOf(namespace, { apiVersions: openshift }));
  });

  it("keep what the user gave, whatever the platform", async () => {
    const own = ["podSecurityContext.runAsUser=1000680007", "podSecurityContext.fsGroup=1000680007"];
    const pods = await podsOf(namespace, { apiVersions: openshift, values: own });
    await create(pods);
    for (const { spec } of pods) assert.match(JSON.stringify(spec), /"runAsUser":1000680007/);
  });

  it("can be set so by values, for those who render elsewhere", async () => {
    const nulls = ["runAsUser", "runAsGroup", "fsGroup"].map((field) => `podSecurityContext.${field}=null`);
    await create(await podsOf(namespace, { values: nulls }));
    const pods = await podsOf(namespace, { values: ["podSecurityContext=null", "securityContext=null"] });
    for (const { spec } of pods) assert.doesNotMatch(JSON.stringify(spec), /securityContext/);
  });
});

describe("on nodes' own network", { skip: control.skip }, () => {
  const values = ["hostNetwork=true", "webhook.port=9443"];

  it("the webhook's pods resolve the cluster's names, and no two are wanted on a node at once", async () => {
    const namespace = await control.namespace("host");
    const { objects } = await renderChart(control, { values });
    const deployment = objects.find(({ kind }) => kind === "Deployment") as unknown as {
      spec: { strategy: unknown; template: { spec: PodSpec } };
    };
    const rollingUpdate = { maxUnavailable: 1, maxSurge: 0 };
    assert.deepEqual(deployment.spec.strategy, { type: "RollingUpdate", rollingUpdate });
    const { hostNetwork, dnsPolicy } = deployment.spec.template.spec;
    assert.deepEqual([hostNetwork, dnsPolicy], [true, "ClusterFirstWithHostNet"]);
    await create(await podsOf(namespace, { values }));
  });
});
