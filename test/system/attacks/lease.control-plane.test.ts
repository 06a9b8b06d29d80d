import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { annotations } from "../../../lib/contract/names.ts";
import { parseRevision } from "../../../lib/contract/revision.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap, KubeObject } from "../../../lib/kube/KubeObject.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { AttackedCluster, type Caller } from "../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";

const control = await useControlPlane(import.meta.url);

describe("a taken-over validator's pod", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let mallory: Caller;
  let honest: Caller;
  let epoch: number;

  /** The merge patch that an agent with this identity sends, with some changes to its metadata. */
  const document = (
    { identity }: Caller,
    revision: string,
    changes: Partial<KubeObject["metadata"]> = {},
  ) => {
    const { data, metadata } = makeStored([makePeer(1), makePeer(2)], revision);
    const { annotations: more, ...rest } = changes;
    const own = { [annotations.holder]: identity, [annotations.revision]: revision };
    return { data, metadata: { annotations: { ...metadata.annotations, ...own, ...more }, ...rest } };
  };
  const publish = async (caller: Caller, changes: Partial<KubeObject["metadata"]> = {}, more: object = {}) =>
    cluster.patch(caller.api, { ...document(caller, `${epoch}.1`, changes), ...more });
  /** Updates the Lease with this change, as its holder. */
  const renew = async ({ api }: Caller, change: (stored: Lease) => object): Promise<string> => {
    const stored = await cluster.admin.get<Lease>(cluster.leases, cluster.call);
    return outcome(api.update({ ...stored, ...change(stored) }, cluster.call));
  };
  const lead = async (caller: Caller): Promise<void> => {
    await eventually("it leads", patience, async () => {
      epoch = await cluster.lead(caller);
      return true;
    });
    await eventuallySays(/^accepted$/, () => publish(caller));
  };
  /** Stores state that an earlier attack may have left. The server accepts it from a human user. */
  const leave = async (list: object | undefined, spec: object | undefined): Promise<void> => {
    const merge = (body: object) => ({ type: "merge", body }) as const;
    if (list) await cluster.admin.patch(cluster.lists, merge(list), cluster.call);
    if (spec) await cluster.admin.patch(cluster.leases, merge({ spec }), cluster.call);
  };
  const orphan = [
    { apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "11111111-2222-3333-4444-555555555555" },
  ];

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    mallory = await cluster.pod("mallory");
    honest = await cluster.pod("honest");
    await cluster.openFence(mallory);
    await cluster.startProvisioner();
    await lead(mallory);
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("gives the list no owner that the garbage collector would follow, no finalizer, no label", async () => {
    assert.match(await publish(mallory, { ownerReferences: orphan }), /may not change ownerReferences/);
    assert.match(await publish(mallory, { finalizers: ["example.org/keep"] }), /may not change finalizers/);
    assert.match(await publish(mallory, { labels: { a: "b" } }), /may not change labels/);
    assert.match(
      await publish(mallory, { labels: {}, annotations: { "example.org/a": "b" } }),
      /annotations .*example\.org\/a/,
    );
  });

  it("makes the list neither immutable nor unreadable", async () => {
    assert.match(await publish(mallory, {}, { immutable: true }), /may not change immutable/);
    const revision = async (text: string, stated = text): Promise<string> =>
      publish(mallory, { annotations: { [annotations.revision]: stated } }, { data: { revision: text } });
    assert.match(
      await revision(`${epoch}.1`, "2147483647.1"),
      /annotation revision "2147483647\.1" is not the key/,
    );
    assert.match(await revision(`${epoch}.x`), /revision "\d+\.x" does not belong to epoch/);
    assert.match(await revision(`${epoch}.99999999999999999999`), /does not belong to epoch/);
    const hash = { [annotations.hash]: "x".repeat(100) };
    assert.match(await publish(mallory, { annotations: hash }), /hash is not a SHA-256/);
    const other = { [annotations.holder]: honest.identity };
    assert.match(await publish(mallory, { annotations: other }), /holder ".*honest.*" is not the writer/);
  });

  it("gives the Lease no owner that the garbage collector would follow, no finalizer, label or annotation", async () => {
    const change = async (metadata: object): Promise<string> =>
      renew(mallory, (stored) => ({ metadata: { ...stored.metadata, ...metadata } }));
    assert.match(await change({ ownerReferences: orphan }), /may not change ownerReferences/);
    assert.match(await change({ finalizers: ["example.org/keep"] }), /may not change finalizers/);
    assert.match(await change({ labels: { a: "b" } }), /may not change labels/);
    assert.match(await change({ annotations: { a: "b" } }), /may not change annotations/);
    assert.match(await change({ generateName: "x" }), /may not change generateName/);
  });

  /** Metadata with invented managedFields. */
  const inventFields = (apiVersion: string, parent: string, count: number): object => {
    const names = Array.from({ length: count }, (_, index) => [`f:${"x".repeat(100)}${index}`, {}] as const);
    const entry = { manager: "m", operation: "Update", apiVersion, fieldsType: "FieldsV1" };
    const fieldsV1 = { [parent]: Object.fromEntries(names) };
    return { managedFields: [{ ...entry, time: "2026-01-01T00:00:00Z", fieldsV1 }] };
  };

  it("can't fill the list so that the next leader's write does not fit", async () => {
    assert.match(
      await publish(mallory, inventFields("v1", "f:data", 10_000)),
      /managedFields of the list would have 1\d{6} characters/,
    );
  });

  it("makes the Lease no bigger for all that watch it", async () => {
    const { managedFields } = inventFields(cluster.leases.apiVersion, "f:spec", 1_000) as {
      managedFields: object;
    };
    const bloat = async (): Promise<string> =>
      renew(mallory, (stored) => ({ metadata: { ...stored.metadata, managedFields } }));
    assert.match(await bloat(), /managedFields of the lease would have \d{6} characters/);
  });

  it("can't assign the Lease to another holder, or create a Lease", async () => {
    await cluster.admin.delete(cluster.leases, cluster.call);
    const { namespace, name } = cluster.leases;
    const spec = {
      holderIdentity: mallory.identity,
      leaseTransitions: 2_000_000_000,
      leaseDurationSeconds: 15,
    };
    const lease: Lease = {
      apiVersion: cluster.leases.apiVersion,
      kind: "Lease",
      metadata: { namespace, name },
      spec,
    };
    const write = outcome(mallory.api.update(lease, cluster.call));
    // Kubernetes 1.30 refuses it without a reason.
    assert.match(await write, /not found|cannot create|must become|for itself only|is forbidden: $/);
    await eventually(
      "the Lease",
      patience,
      async () => (await cluster.lease())?.spec?.leaseTransitions === epoch,
    );
    await lead(honest);
  });

  it("keeps nobody from leading by an epoch that an older attack left in both", async () => {
    await lead(honest);
    const highest = {
      annotations: { [annotations.epoch]: "2147483647", [annotations.revision]: "2147483647.1" },
    };
    await leave(
      { metadata: highest, data: { revision: "2147483647.1" } },
      { leaseTransitions: 2_147_483_647 },
    );
    await eventually("both are brought back", patience, async () => {
      const [list, lease] = [await cluster.list(), await cluster.lease()];
      const revision = parseRevision(list?.data?.["revision"] ?? "");
      return revision && revision.epoch <= 1_000_000 && (lease?.spec?.leaseTransitions ?? 0) <= 1_000_000;
    });
    await lead(mallory);
    await lead(honest);
  });

  it("keeps nobody from leading by an epoch that an older attack left in the Lease alone", async () => {
    await leave(undefined, { leaseTransitions: 2_147_483_647, holderIdentity: mallory.identity });
    await eventually("it is brought back", patience, async () => {
      const { leaseTransitions = 0, holderIdentity = "" } = (await cluster.lease())?.spec ?? {};
      return leaseTransitions >= epoch && leaseTransitions <= 1_000_000 && holderIdentity === "";
    });
    await lead(honest);
  });

  it("keeps nobody from leading by an epoch in the list that is ahead of the Lease", async () => {
    await leave({ metadata: { annotations: { [annotations.epoch]: String(epoch + 500) } } }, undefined);
    await eventually(
      "the Lease is raised",
      patience,
      async () => ((await cluster.lease())?.spec?.leaseTransitions ?? 0) >= epoch + 500,
    );
    await lead(honest);
  });

  it("takes nothing from the list by what it left in the Lease when that is collected", async () => {
    await leave({ metadata: { annotations: { [annotations.revision]: "2147483647.1" } } }, undefined);
    await cluster.admin.delete(cluster.leases, cluster.call);
    await eventually("the Lease", patience, async () => {
      const transitions = (await cluster.lease())?.spec?.leaseTransitions ?? -1;
      return transitions >= epoch && transitions <= 1_000_000;
    });
    await lead(honest);
  });

  it("leaves no list behind that nobody can write", async () => {
    await lead(honest);
    const before = await cluster.list();
    await leave({ immutable: true, metadata: { finalizers: ["example.org/keep"] } }, undefined);
    const after = await eventually(
      "another one, as it was",
      patience,
      async (): Promise<ConfigMap | undefined> => {
        const list = await cluster.list();
        return list && list.metadata.uid !== before?.metadata.uid ? list : undefined;
      },
    );
    assert.deepEqual(after.data, before?.data);
    assert.equal((after as { immutable?: boolean }).immutable, undefined);
    await eventuallySays(/^accepted$/, () => publish(honest));
  });
});
