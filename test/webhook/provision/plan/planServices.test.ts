import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { describe, it } from "node:test";
import { parse } from "yaml";
import type { ClusterPod, Service } from "../../../../lib/kube/KubeObject.ts";
import { planServices } from "../../../../webhook/provision/plan/planServices.ts";
import type { ProvisionObservation } from "../../../../webhook/provision/plan/ProvisionObservation.ts";
import { emptyCluster, provisionSettings } from "../emptyCluster.ts";

const settings = { ...provisionSettings, discoverySelector: "" };

const operators = {
  "app.kubernetes.io/managed-by": "stellar-operator",
  "stellar.org/node-type": "Validator",
};

/** A pod recorded from the operator. */
const recorded = parse(
  await readFile(
    new URL("../../inject/golden/operator-validator-with-sidecar/pod.yaml", import.meta.url),
    "utf8",
  ),
) as ClusterPod;

function pod(namespace: string, labels: Readonly<Record<string, string>> = operators): ClusterPod {
  return { apiVersion: "v1", kind: "Pod", metadata: { namespace, name: "alpha-0", labels } };
}

/** Returns the planned actions and the resulting Services. */
function plan(observed: Partial<ProvisionObservation>): { done: string; services: readonly Service[] } {
  const actions = planServices({ ...emptyCluster, ...observed }, settings);
  const done = actions.map(
    ({ verb, object }) => `${verb} ${object.metadata.namespace}/${object.metadata.name}`,
  );
  return { done: done.join(), services: actions.map(({ object }) => object as Service) };
}

describe("the Service that shows the operator's validators", () => {
  it("is made in each enabled namespace that has one, also without an agent", () => {
    const injected = [pod("a"), pod("a"), pod("b", { "stellar.org/node-type": "Validator" }), pod("c")];
    const { done, services } = plan({ namespaces: ["a", "b", "d"], injected, bare: [pod("d")] });
    assert.equal(done, "create a/stellar-validators,create d/stellar-validators");
    assert.deepEqual(services[0]?.spec, {
      clusterIP: "None",
      publishNotReadyAddresses: true,
      ipFamilyPolicy: "PreferDualStack",
      selector: operators,
      ports: [{ name: "peer", port: 11_625, protocol: "TCP" }],
    });
  });

  it("is made for a pod as the real operator makes it", () => {
    assert.equal(
      plan({ namespaces: ["a"], injected: [pod("a", recorded.metadata.labels)] }).services.length,
      1,
    );
  });

  it("stays while no validator runs, is repaired, and goes when its namespace is no longer enabled", () => {
    const { services } = plan({ namespaces: ["a"], injected: [pod("a")] });
    assert.equal(plan({ namespaces: ["a"], services }).done, "");
    const [service] = services;
    assert.ok(service);
    const edited = { ...service, spec: { ...service.spec, selector: {} } };
    assert.equal(plan({ namespaces: ["a"], services: [edited] }).done, "update a/stellar-validators");
    // Consul does not let a pod in its mesh start if two Services select it and neither is ignored.
    const counted = { ...service, metadata: { ...service.metadata, labels: {} } };
    assert.equal(
      plan({ namespaces: ["a"], services: [counted] }).services[0]?.metadata.labels?.[
        "consul.hashicorp.com/service-ignore"
      ],
      "true",
    );
    assert.equal(plan({ services }).done, "delete a/stellar-validators");
  });
});
