import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { annotations, labels } from "../../../../lib/contract/names.ts";
import type { ClusterPod } from "../../../../lib/kube/KubeObject.ts";
import { parseInjectionSettings } from "../../../../lib/inject/injectionSettings.ts";
import { planInjection } from "../../../../lib/inject/planInjection.ts";
import type { NamespaceLimits } from "../../../../lib/inject/resources/findObstacles.ts";
import { readLimitRange } from "../../../../lib/inject/resources/LimitRange.ts";
import { readResourceQuota } from "../../../../lib/inject/resources/ResourceQuota.ts";
import { planPolicyInjection } from "../../../../lib/policy/planPolicyInjection.ts";
import { surveyPods } from "../../../../webhook/provision/survey/surveyPods.ts";
import { makePod } from "../../../../testkit/fixtures/makePod.ts";

const { settings } = parseInjectionSettings({ AGENT_IMAGE: "agent:2" }, "2.0.0");

const namespaces = new Map([["a", { [labels.injection]: "enabled" }]]);

function survey(
  bare: readonly ClusterPod[],
  injected: readonly ClusterPod[] = [],
  limits: NamespaceLimits = { ranges: [], quotas: [] },
  plan = planInjection,
): Record<string, string[]> {
  const { missing, outdated } = surveyPods(
    { namespaces, bare, injected },
    { settings, serverMinor: 37, limits: () => limits, plan },
  );
  const names = (pods: readonly ClusterPod[]) => pods.map(({ metadata }) => metadata.name ?? "");
  return { missing: names(missing), outdated: names(outdated) };
}

describe("a survey of pods", () => {
  it("finds validators without an agent in enabled namespaces, and no others", () => {
    const bare = [makePod("v0"), makePod("v1"), makePod("elsewhere", { namespace: "b" })];
    assert.deepEqual(survey(bare), { missing: ["v0", "v1"], outdated: [] });
  });

  it("leaves out pods that would not be injected today either", () => {
    const off = makePod("off", { labels: { [labels.injection]: "disabled" } });
    const horizon = makePod("horizon", { labels: { [labels.nodeType]: "Horizon" } });
    assert.deepEqual(survey([off, horizon]).missing, []);
  });

  it("leaves out pods whose agent would exceed a LimitRange or a quota, but not those that use up their own", () => {
    const pod = makePod("v0");
    const resources = { limits: { cpu: "1", memory: "1Gi" } };
    const core = { ...pod, spec: { ...pod.spec, containers: [{ name: "core", resources }] } };
    const range = readLimitRange({ spec: { limits: [{ type: "Pod", max: { cpu: "1" } }] } });
    assert.deepEqual(survey([core], [], { ranges: [range], quotas: [] }).missing, []);
    const quota = (hard: string) =>
      readResourceQuota({ status: { hard: { "limits.cpu": hard }, used: { "limits.cpu": "1" } } });
    assert.deepEqual(survey([core], [], { ranges: [], quotas: [quota("1")] }).missing, []);
    assert.deepEqual(survey([core], [], { ranges: [], quotas: [quota("1100m")] }).missing, ["v0"]);
  });

  it("leaves out pods that the injection policy leaves out, where it decides", () => {
    const annotated = makePod("v0");
    const given = { [annotations.agentCpuRequest]: "20m" };
    const pod = { ...annotated, metadata: { ...annotated.metadata, annotations: given } };
    const limits = { ranges: [readLimitRange({ spec: { limits: [{ type: "Container" }] } })], quotas: [] };
    assert.deepEqual(survey([pod], [], limits).missing, ["v0"]);
    assert.deepEqual(survey([pod, makePod("v1")], [], limits, planPolicyInjection).missing, ["v1"]);
  });

  it("leaves out pods that have ended or are about to", () => {
    const pods = [
      makePod("done", { phase: "Succeeded" }),
      makePod("failed", { phase: "Failed" }),
      makePod("going", { going: true }),
    ];
    assert.deepEqual(survey(pods).missing, []);
  });

  it("finds agents of another version, older or newer", () => {
    const injected = [
      makePod("old", { agent: "1.9.0" }),
      makePod("same", { agent: "2.0.0" }),
      makePod("new", { agent: "3.0.0" }),
    ];
    assert.deepEqual(survey([], injected), { missing: [], outdated: ["old", "new"] });
  });
});
