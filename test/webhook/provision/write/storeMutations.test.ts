import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Lease } from "../../../../lib/kube/election/Lease.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import type { WriteOptions } from "../../../../lib/kube/KubeApi.ts";
import { makePeer } from "../../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../../testkit/fixtures/makeStored.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { peersObjects } from "../../../../testkit/api/peersObjects.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { RunningProvisioner } from "../../../../testkit/programs/RunningProvisioner.ts";

const call = { signal: new AbortController().signal };
const { namespace } = peersObjects.configMap;

/** A server where people can install a policy that adds a label to each object that is written. */
class LabelingApi extends MemoryApi {
  hasPolicy = false;

  override update<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    const { labels, ...metadata } = object.metadata;
    const labeled = { ...object, metadata: { ...metadata, labels: { ...labels, team: "stellar" } } };
    return super.update(this.hasPolicy ? labeled : object, options);
  }
}

/** A provisioner with a list and its Lease, after a minute. */
async function open() {
  const clock = new VirtualClock();
  const api = new LabelingApi({ clock });
  await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, call);
  const { data, metadata } = makeStored([makePeer(1)], "7.1");
  const { resourceVersion: _version, ...rest } = metadata;
  const list = { apiVersion: "v1", kind: "ConfigMap", metadata: { ...rest, namespace }, data };
  const { apiVersion, kind, name } = peersObjects.lease;
  const spec = { holderIdentity: "a/b/c", leaseTransitions: 7 };
  const lease: Lease = { apiVersion, kind, metadata: { namespace, name }, spec };
  for (const object of [list, lease]) await api.create<KubeObject>(object, call);
  const provisioner = new RunningProvisioner({
    api,
    clock,
    peersNamespace: namespace,
    clusterRole: "agent",
    namespaceLabels: { run: "mutations" },
  });
  await clock.advance(60_000);
  const stored = () => [peersObjects.configMap, peersObjects.lease].map((reference) => api.find(reference));
  return { api, clock, provisioner, stored };
}

describe("the provisioner, for list and Lease", () => {
  it("stores what a new policy adds to each write, because agents may not add it", async () => {
    const { api, clock, provisioner, stored } = await open();
    const before = stored();
    api.hasPolicy = true;
    await clock.advance(300_000);
    const after = stored();
    assert.deepEqual(
      after.map((object) => object?.metadata.labels?.["team"]),
      ["stellar", "stellar"],
    );
    const content = (object: object | undefined) => ({ ...object, metadata: undefined });
    assert.deepEqual(after.map(content), before.map(content));
    assert.deepEqual(after[0]?.metadata.annotations, before[0]?.metadata.annotations);
    await provisioner.stop();
  });

  it("changes nothing without such a policy", async () => {
    const { api, clock, provisioner } = await open();
    const { version } = api;
    await clock.advance(3_600_000);
    assert.equal(api.version, version);
    await provisioner.stop();
  });
});
