import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { annotations } from "../../../../lib/contract/names.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { storeMutations } from "../../../../webhook/provision/write/storeMutations.ts";
import { makePeer } from "../../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../../testkit/fixtures/makeStored.ts";
import { AttackedCluster, type Caller } from "../../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays } from "../../../../testkit/api/outcome.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";

const control = await useControlPlane(import.meta.url, { since: 36 });

/** A policy that adds a label to each ConfigMap and Lease of this namespace. */
function labelingPolicy(name: string, namespace: string): readonly KubeObject[] {
  const apiVersion = "admissionregistration.k8s.io/v1";
  const rule = { apiVersions: ["v1"], operations: ["CREATE", "UPDATE"] };
  const resourceRules = [
    { ...rule, apiGroups: [""], resources: ["configmaps"] },
    { ...rule, apiGroups: ["coordination.k8s.io"], resources: ["leases"] },
  ];
  const expression = 'Object{metadata: Object.metadata{labels: {"team": "stellar"}}}';
  const policy = {
    apiVersion,
    kind: "MutatingAdmissionPolicy",
    metadata: { name },
    spec: {
      reinvocationPolicy: "Never",
      matchConstraints: { resourceRules },
      mutations: [{ patchType: "ApplyConfiguration", applyConfiguration: { expression } }],
    },
  };
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": namespace } };
  const binding = {
    apiVersion,
    kind: "MutatingAdmissionPolicyBinding",
    metadata: { name },
    spec: { policyName: name, matchResources: { namespaceSelector } },
  };
  return [policy, binding];
}

describe("a policy that labels list and Lease, installed after the chart", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let leader: Caller;
  let policy: readonly KubeObject[] = [];
  let epoch: number;

  const renew = async (): Promise<string> => cluster.claim(leader.api, { leaseDurationSeconds: 15 });
  const publish = async (): Promise<string> => {
    const { data, metadata } = makeStored([makePeer(1)], `${epoch}.1`);
    const own = { [annotations.holder]: leader.identity, [annotations.revision]: `${epoch}.1` };
    const body = { data, metadata: { annotations: { ...metadata.annotations, ...own } } };
    return cluster.patch(leader.api, body);
  };

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    leader = await cluster.pod("leader");
    await cluster.openFence(leader);
    epoch = await cluster.lead(leader);
    await eventuallySays(/^accepted$/, publish);
    policy = labelingPolicy(`${control.prefix}-labels`, cluster.chart.peers);
    for (const object of policy) await cluster.admin.create(object, cluster.call);
  });
  after(async () => {
    if (control.skip) return;
    for (const { apiVersion, kind, metadata } of policy)
      await cluster.admin.delete({ apiVersion, kind, name: metadata.name ?? "" }, cluster.call);
    await cluster.close();
  });

  it("has its label stored by the provisioner", async (context) => {
    await context.test(
      "keeps the leader from writing them only until the provisioner has written them",
      async () => {
        await eventuallySays(/may not change labels of the list/, publish);
        await eventuallySays(/may not change labels of the lease/, renew);
        await cluster.startProvisioner();
        await eventuallySays(/^accepted$/, publish);
        await eventuallySays(/^accepted$/, renew);
        assert.equal((await cluster.list())?.metadata.labels?.["team"], "stellar");
      },
    );

    await context.test("is stored once: the same write changes nothing after that", async () => {
      const versions = async () =>
        [await cluster.list(), await cluster.lease()].map((object) => object?.metadata.resourceVersion);
      const before = await versions();
      const { namespace: peersNamespace, name } = cluster.lists;
      const settings = { peersNamespace, peersConfigMap: name, peersLease: name };
      const ending = new AbortController();
      const clock = { ...systemClock, sleep: async () => ending.abort() };
      const api = await cluster.webhook();
      await assert.rejects(storeMutations({ api, clock, settings }, ending.signal), { name: "AbortError" });
      assert.deepEqual(await versions(), before);
    });
  });
});
