import assert from "node:assert/strict";
import { it } from "node:test";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { kubeApiConformance } from "../../../lib/kube/kubeApiConformance.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { openNamespace } from "../../../../testkit/api/memory/openNamespace.ts";
import { eachCall } from "../../../../testkit/api/eachCall.ts";

kubeApiConformance("MemoryApi", async () => {
  const api = new MemoryApi({ clock: systemClock });
  await openNamespace(api, "suite");
  return {
    api,
    namespace: "suite",
    expire: async () => api.expire(),
    close: async () => undefined,
  };
});

const podIn = (namespace: string, name: string): KubeObject =>
  ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: name } },
    spec: { nodeName: "node-1", containers: [{ name: "core", image: "core:1" }] },
  }) as KubeObject;
const reference = (namespace: string, name: string, kind = "Pod") => ({
  apiVersion: "v1",
  kind,
  namespace,
  name,
});

async function open() {
  const clock = new VirtualClock();
  const api = new MemoryApi({ clock });
  await openNamespace(api, "here");
  return { clock, api };
}

it("deleting a namespace deletes its objects", async () => {
  const { api } = await open();
  await openNamespace(api, "there");
  await api.create(podIn("here", "a"), eachCall);
  await api.create(podIn("there", "b"), eachCall);
  await api.delete({ apiVersion: "v1", kind: "Namespace", name: "there" }, eachCall);
  const pods = await api.list({ apiVersion: "v1", kind: "Pod" }, eachCall);
  assert.deepEqual(
    pods.items.map(({ metadata }) => metadata.name),
    ["a"],
  );
  await assert.rejects(
    api.create(podIn("there", "c"), eachCall),
    (error) => error instanceof ApiError && error.status === 404,
  );
});

it("a token is good for its time, and for its pod's", async () => {
  const { api, clock } = await open();
  const { metadata } = await api.create(podIn("here", "a"), eachCall);
  const boundPod = { name: "a", uid: metadata.uid ?? "" };
  const account = { namespace: "here", name: "default" };
  const free = await api.createToken(account, { expirationSeconds: 600 }, eachCall);
  const bound = await api.createToken(account, { boundPod, expirationSeconds: 3600 }, eachCall);
  const username = "system:serviceaccount:here:default";
  assert.deepEqual(api.authenticate(free.token), { username });
  assert.deepEqual(api.authenticate(bound.token), { username, pod: boundPod });
  await clock.advance(600_000);
  assert.equal(api.authenticate(free.token), undefined);
  assert.ok(api.authenticate(bound.token));
  await api.delete(reference("here", "a"), { ...eachCall, gracePeriodSeconds: 0 });
  await api.create(podIn("here", "a"), eachCall);
  assert.equal(api.authenticate(bound.token), undefined);
  assert.equal(api.authenticate("made up"), undefined);
});

it("a running pod is evicted only where its budget's status allows", async () => {
  const { api } = await open();
  const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget" };
  const spec = { selector: { matchLabels: { app: "a" } } };
  await api.create(
    { ...budget, metadata: { name: "budget", namespace: "here" }, spec } as KubeObject,
    eachCall,
  );
  await api.create(podIn("here", "a"), eachCall);
  await api.setStatus(reference("here", "a"), { phase: "Running" }, eachCall);
  const pod = { namespace: "here", name: "a" };
  await assert.rejects(
    api.evict(pod, eachCall),
    (error) => error instanceof ApiError && error.status === 429 && error.retryAfter === 10_000,
  );
  await api.setStatus({ ...budget, namespace: "here", name: "budget" }, { disruptionsAllowed: 1 }, eachCall);
  await api.evict(pod, eachCall);
  assert.ok((await api.get(reference("here", "a"), eachCall)).metadata.deletionTimestamp);
});

it("freezes returned objects, but not the caller's input", async () => {
  const { api } = await open();
  const sent = { ...podIn("here", "a"), spec: { nodeName: "node-1", containers: [{ name: "core" }] } };
  const made = await api.create(sent, eachCall);
  sent.spec.containers.push({ name: "late" });
  const found = await api.get<typeof sent>(reference("here", "a"), eachCall);
  assert.equal(found.spec.containers.length, 1);
  assert.throws(() => made.spec.containers.push({ name: "late" }), TypeError);
});

it("the same calls give the same objects", async () => {
  const worlds = await Promise.all([open(), open()]);
  const made = worlds.map(async ({ api }) => {
    const { name: _name, ...metadata } = podIn("here", "a").metadata;
    return api.create({ ...podIn("here", "a"), metadata: { ...metadata, generateName: "made-" } }, eachCall);
  });
  const [one, other] = await Promise.all(made);
  assert.deepEqual(one, other);
});
