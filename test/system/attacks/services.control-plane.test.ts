import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { AttackedCluster } from "../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";

const control = await useControlPlane(import.meta.url);

describe("the webhook's right to create Services", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let webhook: HttpKubeApi;

  const create = (name: string, spec: object): Promise<string> => {
    const metadata = { namespace: cluster.chart.validators, name };
    const service = { apiVersion: "v1", kind: "Service", metadata, spec } as KubeObject;
    return outcome(webhook.create(service, cluster.call));
  };
  const ports = [{ name: "peer", port: 11_625 }];
  const misnamed = /no services but stellar-validators/;
  const addressed = /no Service that has an address/;

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    webhook = await cluster.webhook();
    let tries = 0;
    await eventuallySays(misnamed, () => create(`probe-${(tries += 1)}`, { ports }));
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("covers the Service that agents need, and can't divert traffic", async () => {
    const stolen = { ports, externalIPs: ["198.51.100.1"] };
    assert.match(await create("stellar-validators", stolen), addressed);
    assert.match(await create("dns", { ports, clusterIP: "None" }), misnamed);
    assert.match(
      await create("stellar-validators", { type: "ExternalName", externalName: "a.example" }),
      addressed,
    );
    assert.equal(await create("stellar-validators", { ports, clusterIP: "None" }), "accepted");
  });
});
