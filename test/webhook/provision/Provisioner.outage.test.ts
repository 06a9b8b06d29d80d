import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { KubeObject, RoleBinding } from "../../../lib/kube/KubeObject.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { makePod } from "../../../testkit/fixtures/makePod.ts";
import { RunningProvisioner } from "../../../testkit/programs/RunningProvisioner.ts";

const minute = 60_000;
const overloaded = new ApiError({ status: 429, reason: "TooManyRequests", message: "too many requests" });
const clusterRoleBinding = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  name: "agent:east",
};

function namespace(name: string, injection = "enabled"): KubeObject {
  return {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name, labels: { [labels.injection]: injection } },
  };
}

/** A provisioner that has provisioned the namespace `east` for one validator. */
async function open() {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  const { status: _status, ...pod } = makePod("v-0", { namespace: "east", agent: "1.0.0", account: "v" });
  api.server.put(namespace("stellar-system"), namespace("east"), pod);
  const provisioner = new RunningProvisioner({
    api,
    clock,
    peersNamespace: "stellar-system",
    clusterRole: "agent",
    namespaceLabels: {},
  });
  await clock.advance(10_000);
  const provided = () => {
    const binding = api.server.find(clusterRoleBinding) as RoleBinding | undefined;
    const copy = api.server.find({
      apiVersion: "v1",
      kind: "ConfigMap",
      namespace: "east",
      name: "stellar-peers",
    });
    return { accounts: binding?.subjects?.map(({ name }) => name) ?? [], copy: copy !== undefined };
  };
  assert.deepEqual(provided(), { accounts: ["v"], copy: true });
  return { api, clock, pod, provided, provisioner };
}

describe("a provisioner", () => {
  it("takes no rights away while it can't see pods, but those of a deleted one afterwards", async () => {
    const { api, clock, pod, provided, provisioner } = await open();
    api.server.remove(pod);
    await clock.advance(1_000);
    api.trouble("Pod", overloaded);
    api.server.put(pod);
    await clock.advance(10 * minute);
    assert.deepEqual(provided().accounts, ["v"]);
    api.server.remove(pod);
    api.trouble("Pod", "none");
    await clock.advance(3 * minute);
    assert.deepEqual(provided().accounts, []);
    await provisioner.stop();
  });

  it("deletes nothing of a namespace that may be enabled again while it can't see namespaces", async () => {
    const { api, clock, provided, provisioner } = await open();
    api.before = ({ verb }) => {
      if (verb === "delete") throw overloaded;
    };
    api.server.put(namespace("east", "disabled"));
    await clock.advance(1_000);
    api.trouble("Namespace", overloaded);
    api.server.put(namespace("east"));
    api.before = () => undefined;
    await clock.advance(10 * minute);
    assert.deepEqual(provided(), { accounts: ["v"], copy: true });
    api.server.put(namespace("east", "disabled"));
    api.trouble("Namespace", "none");
    await clock.advance(2 * minute);
    assert.deepEqual(provided(), { accounts: [], copy: false });
    await provisioner.stop();
  });
});
