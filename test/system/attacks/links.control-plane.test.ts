import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { EndpointSlice } from "../../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { AttackedCluster } from "../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";

const control = await useControlPlane(import.meta.url);

const clusterLabel = "peer-discovery.stellar.org/cluster";

describe("EndpointSlices of linked clusters", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let webhook: HttpKubeApi;

  const slice = (name: string, labels: Readonly<Record<string, string>>): EndpointSlice => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { namespace: cluster.chart.peers, name, labels },
    addressType: "IPv4",
    endpoints: [],
    ports: [],
  });
  const linked = (of: string, service = `stellar-peers-${of}`): Readonly<Record<string, string>> => ({
    [clusterLabel]: of,
    "kubernetes.io/service-name": service,
  });
  const create = (
    api: HttpKubeApi,
    name: string,
    labels: Readonly<Record<string, string>>,
  ): Promise<string> => outcome(api.create(slice(name, labels), cluster.call));

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control, ["provisioner.linkedClusters={east}"]);
    webhook = await cluster.webhook();
    // Some clusters run all controllers as this user.
    const role = "--clusterrole=system:controller:endpointslice-controller";
    const binding = [role, "--user=system:kube-controller-manager", "-n", cluster.chart.peers];
    await control.kubectl(["create", "rolebinding", "controllers", ...binding]);
    let tries = 0;
    await eventuallySays(/no EndpointSlices but those/, () => create(webhook, `probe-${(tries += 1)}`, {}));
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("are written by no controller but the provisioner, also by way of a Service's labels", async () => {
    for (const user of [
      "system:kube-controller-manager",
      "system:serviceaccount:kube-system:endpointslice-controller",
    ]) {
      const controller = cluster.impersonator(user);
      const name = user.replaceAll(":", "-");
      assert.match(await create(controller, name, linked("east")), /only the provisioner may write/);
      assert.equal(await create(controller, name, { "kubernetes.io/service-name": "app" }), "accepted");
      const stolen = outcome(controller.update(slice(name, linked("east")), cluster.call));
      assert.match(await stolen, /only the provisioner may write/);
      const others = outcome(
        webhook.delete({ ...slice("", {}), namespace: cluster.chart.peers, name }, cluster.call),
      );
      assert.match(await others, /no EndpointSlices but those/);
    }
  });

  it("are all that the provisioner may write, each for its own Service", async () => {
    assert.match(await create(webhook, "a", linked("east", "kubernetes")), /no EndpointSlices but those/);
    assert.equal(await create(webhook, "a", linked("east")), "accepted");
    const moved = outcome(webhook.update(slice("a", linked("west")), cluster.call));
    assert.match(await moved, /no EndpointSlices but those/);
    const elsewhere = {
      ...slice("a", linked("east")),
      metadata: { namespace: cluster.chart.validators, name: "a" },
    };
    assert.match(await outcome(webhook.create(elsewhere, cluster.call)), /cannot create/);
  });

  it("may be deleted by Kubernetes, with their Service", async () => {
    await create(webhook, "b", linked("east"));
    const collector = cluster.impersonator("system:serviceaccount:kube-system:generic-garbage-collector");
    const reference = { ...slice("", {}), namespace: cluster.chart.peers, name: "b" };
    assert.equal(await outcome(collector.delete(reference, cluster.call)), "accepted");
  });
});
