import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { annotations, labels, names } from "../../../lib/contract/names.ts";
import type { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { AttackedCluster, type Caller } from "../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";

const control = await useControlPlane(import.meta.url);

describe("a tenant who plants a list", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let elsewhere: string;
  let tenant: HttpKubeApi;
  let honest: Caller;
  let published: string;

  /** A list exactly as an agent would write it, with the provisioner's labels and only the tenant's address. */
  const planted = (namespace: string, revision: string): ConfigMap => {
    const peer = { ...makePeer(1), ip: "203.0.113.7", peerString: "203.0.113.7:11625" };
    const { data = {}, metadata } = makeStored([peer], revision);
    const own = { [labels.managedBy]: names.manager, [labels.provisionedFor]: cluster.chart.peers };
    const stated = { ...metadata.annotations, [annotations.revision]: revision };
    const at = { namespace, name: "stellar-peers", labels: own, annotations: stated };
    return { apiVersion: "v1", kind: "ConfigMap", metadata: at, data };
  };
  const lose = async (...references: readonly AttackedCluster["lists"][]): Promise<void> => {
    for (const reference of references) await cluster.admin.delete(reference, cluster.call);
  };
  const remade = async (uid: string | undefined): Promise<ConfigMap> =>
    eventually("another list", patience, async () => {
      const list = await cluster.list();
      return list && list.metadata.uid !== uid ? list : undefined;
    });

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    elsewhere = await control.namespace("elsewhere", { "test-run": control.prefix });
    tenant = await cluster.tenant("mallory");
    await control.kubectl([
      "create",
      "rolebinding",
      "edit",
      "--clusterrole=system:aggregate-to-edit",
      "--user=mallory",
      "-n",
      elsewhere,
    ]);
    honest = await cluster.pod("honest");
    await cluster.openFence(honest);
    const epoch = await cluster.lead(honest);
    const { data, metadata } = makeStored([makePeer(1), makePeer(2)], `${epoch}.1`);
    const own = { [annotations.holder]: honest.identity, [annotations.revision]: `${epoch}.1` };
    const body = { data, metadata: { annotations: { ...metadata.annotations, ...own } } };
    await eventuallySays(/^accepted$/, () => cluster.patch(honest.api, body));
    published = data?.["peers.json"] ?? "";
    await cluster.startProvisioner();
    await eventually("the copy", patience, () => cluster.list(cluster.chart.validators));
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("in a namespace that is not enabled, finds it nowhere when the list is lost", async () => {
    const { metadata, ...rest } = planted(elsewhere, "1000.1");
    // The provisioner deletes a copy that it did not create there, so a finalizer blocks the deletion.
    const kept = { ...rest, metadata: { ...metadata, finalizers: ["example.org/keep"] } };
    assert.equal(await outcome(tenant.create(kept, cluster.call)), "accepted");
    await eventually(
      "it is to go",
      patience,
      async () => (await cluster.list(elsewhere))?.metadata.deletionTimestamp,
    );
    const before = await cluster.list();
    await lose(cluster.lists);
    const list = await remade(before?.metadata.uid);
    assert.equal(list.data?.["peers.json"], published);
    assert.equal(list.data?.["revision"], before?.data?.["revision"]);
  });

  it("in the copy in its own namespace, finds it nowhere either", async () => {
    const { validators } = cluster.chart;
    const before = await cluster.list();
    const copy = await cluster.list(validators);
    const { data, metadata } = planted(validators, "1000.1");
    const forged = { ...copy, data, metadata: { ...copy?.metadata, annotations: metadata.annotations } };
    assert.equal(await outcome(tenant.update(forged as ConfigMap, cluster.call)), "accepted");
    await lose(cluster.lists);
    const list = await remade(before?.metadata.uid);
    assert.equal(list.data?.["peers.json"], published);
    await eventually(
      "the copy is the list's",
      longPatience,
      async () => (await cluster.list(validators))?.data?.["peers.json"] === published,
    );
  });

  it("gets neither list nor epoch of its own when list, Lease and the provisioner's memory are gone", async () => {
    const { validators } = cluster.chart;
    await cluster.stopProvisioner();
    const before = await cluster.list();
    const copy = await cluster.list(validators);
    const { data, metadata } = planted(validators, "2000000.1");
    const forged = { ...copy, data, metadata: { ...copy?.metadata, annotations: metadata.annotations } };
    assert.equal(await outcome(tenant.update(forged as ConfigMap, cluster.call)), "accepted");
    await outcome(tenant.create(planted(elsewhere, "3000000.1"), cluster.call));
    await lose(cluster.lists, cluster.leases);
    await cluster.startProvisioner();
    const list = await remade(before?.metadata.uid);
    assert.equal(list.data?.["peers.json"], "[]\n");
    const lease = await eventually("the Lease", patience, () => cluster.lease());
    assert.equal(lease.spec?.leaseTransitions, 0);
    assert.equal(await cluster.lead(honest), 1);
  });
});
