import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import * as fc from "fast-check";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { arbitraryDemands, arbitraryLimits } from "./arbitraryLimits.ts";
import { LimitedNamespaces, hasAgent } from "./LimitedNamespaces.ts";
import type { LimitObject, Verdict } from "./LimitedNamespaces.ts";

const control = await useControlPlane(import.meta.url);
const runs = Number(process.env["PODS"] ?? 200);

function range(...limits: readonly object[]): LimitObject {
  return { kind: "LimitRange", spec: { limits } };
}

function quota(hard: Readonly<Record<string, string>>): LimitObject {
  return { kind: "ResourceQuota", spec: { hard } };
}

const core = {
  requests: { cpu: "500m", memory: "1Gi" },
  limits: { cpu: "1", memory: "2Gi" },
};

function podOf(resources: object, whole?: object): object {
  return {
    spec: {
      containers: [{ name: "core", image: "core", resources }],
      ...(whole === undefined ? {} : { resources: whole }),
    },
  };
}

/** Compares the stored pod with and without an agent on everything that injection must not change. */
function assertUnchanged(bare: Verdict, other: Verdict, what: string): boolean {
  assert.ok(bare.accepted);
  assert.ok(other.accepted, other.accepted ? "" : `${what}: ${other.message}`);
  assert.equal(other.pod.status.qosClass, bare.pod.status.qosClass, what);
  const names = (verdict: typeof bare) => Object.keys(verdict.pod.spec.resources?.limits ?? {});
  const lost = names(bare).filter((name) => !names(other).includes(name));
  assert.deepEqual(lost, [], `${what}: limits of the pod are lost`);
  return hasAgent(other.pod);
}

describe("a validator starts wherever it would start without an agent", { skip: control.skip }, () => {
  const namespaces = new LimitedNamespaces(control);

  before(async () => namespaces.open());
  after(async () => namespaces.close());

  const pod = podOf(core);
  const container = (rules: object): LimitObject => range({ type: "Container", ...rules });
  const whole = (max: object): LimitObject => range({ type: "Pod", max });
  const storage = { "ephemeral-storage": "2Gi" };
  const large = { cpu: "1", memory: "2Gi" };

  const withAgent: Readonly<Record<string, readonly [pod: object, ...LimitObject[]]>> = {
    "a minimum of each container": [pod, container({ min: { cpu: "100m", memory: "90Mi" } })],
    "a ratio of limit to request": [pod, container({ maxLimitRequestRatio: { cpu: "4", memory: "4" } })],
    "a ratio that Core itself has all of": [pod, container({ maxLimitRequestRatio: { cpu: "2" } })],
    "a maximum of the pod that leaves a little": [pod, whole({ memory: "2148Mi" })],
    "a quota that leaves a little": [pod, quota({ "requests.cpu": "600m", "limits.memory": "2148Mi" })],
    "defaults for containers": [pod, container({ default: { cpu: "4", memory: "4Gi" } })],
    "storage of each container": [
      podOf({ ...core, limits: { ...core.limits, ...storage } }),
      container({ max: storage }),
    ],
    "pod-level resources that are empty": [podOf({ limits: core.limits }, {})],
    "pod-level resources that name nothing known": [podOf({ limits: core.limits }, { requests: null })],
    "pod-level requests": [podOf({ limits: core.limits }, { requests: { cpu: "4" } })],
    "pod-level requests that its containers use up": [
      podOf({ limits: core.limits }, { requests: core.limits }),
    ],
    "pod-level limits": [podOf({}, { limits: core.limits })],
    "pod-level limits, and defaults above them": [
      podOf({}, { requests: large, limits: large }),
      container({ default: { cpu: "900m", memory: "2Gi" } }),
    ],
  };
  const withoutAgent: typeof withAgent = {
    "a maximum of the pod that Core has all of": [pod, whole(large)],
    "a quota that Core has all of": [pod, quota({ "requests.cpu": "500m", "limits.memory": "2Gi" })],
  };
  const cases = [
    ...Object.entries(withAgent).map(([what, rest]) => ({ what, rest, agent: true })),
    ...Object.entries(withoutAgent).map(([what, rest]) => ({ what, rest, agent: false })),
  ];

  for (const { what, rest, agent } of cases)
    it(`${what}: ${agent ? "with an agent" : "without one"}`, async () => {
      const [pod, ...objects] = rest;
      const namespace = await namespaces.create(objects);
      const bare = await namespaces.bare(namespace, pod);
      assert.ok(bare.accepted, bare.accepted ? "" : bare.message);
      for (const [way, verdict] of [
        ["webhook", await namespaces.reviewed(namespace, pod)],
        ["command line", await namespaces.injected(namespace, pod)],
      ] as const)
        assert.equal(assertUnchanged(bare, verdict, way), agent, way);
      const decision = namespaces.decide(namespace, pod);
      if (!agent)
        assert.match(
          decision.warnings[0] ?? "",
          /no resources fit for the agent: (LimitRange|ResourceQuota) n0: /,
        );
    });

  it(`whatever LimitRanges, quotas and resources are drawn (${runs} pods)`, async () => {
    const drawn = fc.sample(arbitraryLimits, Math.ceil(runs / 12));
    const made: string[] = [];
    for (const objects of drawn) made.push(await namespaces.create(objects));
    const counts = { accepted: 0, injected: 0, "by command line": 0 };
    await fc.assert(
      fc.asyncProperty(fc.constantFrom(...made), arbitraryDemands, async (namespace, pod) => {
        const bare = await namespaces.bare(namespace, pod);
        if (!bare.accepted) return;
        counts.accepted += 1;
        const reviewed = await namespaces.reviewed(namespace, pod);
        if (assertUnchanged(bare, reviewed, "webhook")) counts.injected += 1;
        const injected = await namespaces.injected(namespace, pod);
        if (assertUnchanged(bare, injected, "command line")) counts["by command line"] += 1;
      }),
      { numRuns: runs },
    );
    console.log(JSON.stringify({ runs, namespaces: made.length, ...counts }));
    assert.ok(counts.accepted > runs / 20, JSON.stringify(counts));
    assert.ok(counts.injected > counts.accepted / 2, JSON.stringify(counts));
  });
});
