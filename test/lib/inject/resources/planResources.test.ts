import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { readLimitRange } from "../../../../lib/inject/resources/LimitRange.ts";
import type { Pod } from "../../../../lib/inject/Pod.ts";
import { planResources } from "../../../../lib/inject/resources/planResources.ts";
import { readResourceQuota } from "../../../../lib/inject/resources/ResourceQuota.ts";
import { injectionContext } from "../../../../testkit/fixtures/injectionContext.ts";
import { crowdedPodPlanner } from "../../../../testkit/fixtures/crowdedPodPlanner.ts";

const core = { requests: { cpu: "500m", memory: "1Gi" }, limits: { cpu: "1", memory: "2Gi" } };
const equal = { limits: { cpu: "1", memory: "2Gi" } };

function plan(limits: readonly object[], quotas: readonly object[] = [], resources: object = core) {
  const pod = { spec: { containers: [{ name: "core", resources }] } } as Pod;
  const context = injectionContext({
    limits: {
      ranges: [readLimitRange({ metadata: { name: "range" }, spec: { limits } })],
      quotas: quotas.map((hard) => readResourceQuota({ metadata: { name: "quota" }, spec: { hard } })),
    },
  });
  return planResources(pod, "container", {}, context);
}

function resourcesOf(...args: Parameters<typeof plan>) {
  const planned = plan(...args);
  assert.ok(planned.fits, planned.fits ? "" : planned.detail);
  return planned.resources;
}

describe("the agent's resources", () => {
  it("are those of the settings where nothing stands in the way", () => {
    assert.deepEqual(resourcesOf([]), {
      requests: { cpu: "10m", memory: "64Mi" },
      limits: { cpu: "100m", memory: "128Mi" },
    });
  });

  it("are raised to a minimum", () => {
    const min = { cpu: "150m", memory: "90Mi" };
    assert.deepEqual(resourcesOf([{ type: "Container", min }]), {
      requests: { cpu: "150m", memory: "90Mi" },
      limits: { cpu: "150m", memory: "128Mi" },
    });
  });

  it("keep a ratio of limit to request, the request being raised", () => {
    const maxLimitRequestRatio = { cpu: "4", memory: "2" };
    assert.deepEqual(resourcesOf([{ type: "Container", maxLimitRequestRatio }]), {
      requests: { cpu: "25m", memory: "64Mi" },
      limits: { cpu: "100m", memory: "128Mi" },
    });
  });

  it("are lowered to what a LimitRange of pods or a quota leaves, not below what it requests", () => {
    const memory = "2148Mi";
    const expected = { requests: { cpu: "10m", memory: "64Mi" }, limits: { cpu: "100m", memory: "100Mi" } };
    assert.deepEqual(resourcesOf([{ type: "Pod", max: { memory } }]), expected);
    assert.deepEqual(resourcesOf([], [{ "limits.memory": memory }]), expected);
    const planned = plan([{ type: "Pod", max: { memory: "2100Mi" } }]);
    assert.ok(!planned.fits);
    assert.equal(planned.reason, "limit-range");
    assert.match(
      planned.detail,
      /LimitRange range: Pod max memory 2100Mi, the pod requests 1088Mi, limit 2176Mi/,
    );
  });

  it("stay equal in a Guaranteed pod", () => {
    const min = { cpu: "150m" };
    const both = { cpu: "150m", memory: "128Mi" };
    assert.deepEqual(resourcesOf([{ type: "Container", min }], [], equal), { requests: both, limits: both });
  });

  it("name what LimitRanger would fill in: little storage, and no devices", () => {
    const max = { "ephemeral-storage": "2Gi" };
    const defaults = { "example.org/device": "1" };
    const storage = {
      ...core,
      limits: { ...core.limits, "ephemeral-storage": "1Gi", "example.org/device": "1" },
    };
    const given = resourcesOf([{ type: "Container", max, default: defaults }], [], storage);
    assert.deepEqual(given?.limits?.["ephemeral-storage"], "128Mi");
    assert.deepEqual(given?.requests?.["ephemeral-storage"], "32Mi");
    assert.equal(given?.limits?.["example.org/device"], "0");
  });

  it("limit no storage where nothing else does: the limit would be the whole pod's", () => {
    const item = { type: "Container", defaultRequest: { "ephemeral-storage": "1Gi" } };
    const given = resourcesOf([item]);
    assert.deepEqual(given?.requests?.["ephemeral-storage"], "32Mi");
    assert.deepEqual(given?.limits?.["ephemeral-storage"], undefined);
  });

  it("are those of the settings where the pod itself breaks a rule: it is refused anyway, or the rule is old", () => {
    assert.deepEqual(resourcesOf([], [{ "limits.memory": "1Gi" }])?.limits, { cpu: "100m", memory: "128Mi" });
  });
});

it("a pod with hundreds of containers and invented resources is planned like any other", () => {
  const usual = crowdedPodPlanner((_, resource) => `example.org/r${resource}`);
  const invented = crowdedPodPlanner((container, resource) => `example.org/r${container}-${resource}`);
  assert.deepEqual(invented(), usual());
});
