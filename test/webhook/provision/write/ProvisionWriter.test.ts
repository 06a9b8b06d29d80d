import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { annotations, labels, names } from "../../../../lib/contract/names.ts";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { Collection, KubeApi } from "../../../../lib/kube/KubeApi.ts";
import type { ConfigMap, KubeObject, RoleBinding } from "../../../../lib/kube/KubeObject.ts";
import { Predecessors } from "../../../../webhook/provision/write/Predecessors.ts";
import { ProvisionWriter } from "../../../../webhook/provision/write/ProvisionWriter.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import type { ValidatedWrite } from "../../../../testkit/api/memory/ObjectWriter.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

const { signal } = new AbortController();

function copy(own: Readonly<Record<string, string>>): KubeObject {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "a", name: "stellar-peers", labels: own },
  };
}

const made = (namespace: string): KubeObject =>
  copy({ [labels.managedBy]: names.manager, [labels.provisionedFor]: namespace });

/** A cluster in which webhooks run only in these namespaces. */
function running(...namespaces: readonly string[]): Predecessors {
  const list = async ({ namespace = "", labelSelector }: Collection) => {
    assert.equal(labelSelector, `${labels.webhook}=true`);
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { namespace, name: "webhook-0" } };
    return { items: namespaces.includes(namespace) ? [pod] : [], resourceVersion: "1" };
  };
  return new Predecessors({ list } as unknown as Pick<KubeApi, "list">, "right");
}

describe("what another installation made", () => {
  it("is taken over once no webhook is in that one's namespace", async () => {
    assert.equal(await running().findOwner(made("wrong"), signal), "wrong");
    assert.equal(await running("elsewhere").findOwner(made("wrong"), signal), "wrong");
  });

  it("is not taken over while that installation has a webhook pod", async () => {
    assert.equal(await running("wrong").findOwner(made("wrong"), signal), undefined);
  });

  it("is distinguished from users' objects and from our own", async () => {
    assert.equal(await running().findOwner(copy({}), signal), undefined);
    assert.equal(await running().findOwner(copy({ [labels.provisionedFor]: "wrong" }), signal), undefined);
    assert.equal(await running().findOwner(made("right"), signal), undefined);
  });
});

describe("a write that the server refuses", () => {
  const outcome = async (reason: string): Promise<string> => {
    const causes = [{ reason, message: "", field: "metadata.namespace" }];
    const create = () =>
      Promise.reject(new ApiError({ status: 403, reason: "Forbidden", message: "", causes }));
    const writer = new ProvisionWriter({ create } as unknown as KubeApi, "right");
    return (await writer.write({ verb: "create", object: copy({}) }, signal)).result;
  };

  it("is outdated if the namespace is terminating, and otherwise failed", async () => {
    assert.equal(await outcome("NamespaceTerminating"), "outdated");
    assert.equal(await outcome("QuotaExceeded"), "failed");
  });
});

describe("a ConfigMap without labels where a copy should be", () => {
  const outcome = async (manager: string): Promise<string> => {
    const metadata = { ...copy({}).metadata, annotations: { [annotations.hash]: "0" } };
    const found = { ...copy({}), metadata: { ...metadata, managedFields: [{ manager }] } };
    const api = {
      create: () => Promise.reject(new ApiError({ status: 409, reason: "AlreadyExists", message: "" })),
      get: () => Promise.resolve(found),
      update: (object: KubeObject) => Promise.resolve(object),
    };
    const writer = new ProvisionWriter(api as unknown as KubeApi, "right");
    return (await writer.write({ verb: "create", object: copy({}) }, signal)).result;
  };

  it("is our copy if it has a list's hash, unless agents write it: then it is another installation's list", async () => {
    assert.equal(await outcome("kubectl-edit"), "done");
    assert.equal(await outcome(names.agentFieldManager), "foreign");
  });
});

describe("an update that the server answers with 422", () => {
  const refusal = (message: string) => new ApiError({ status: 422, reason: "Invalid", message });
  /** Tries to replace `before` with `after` on a server with this admission check, and returns the result. */
  const replace = async <T extends KubeObject>(
    before: T,
    after: T,
    validate: (write: ValidatedWrite) => void = () => undefined,
  ) => {
    const api = new MemoryApi({ clock: new VirtualClock(), validate });
    await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "a" } }, { signal });
    const { uid = "" } = (await api.create(before, { signal })).metadata;
    const object = { ...after, metadata: { ...after.metadata, uid } };
    const { result } = await new ProvisionWriter(api, "right").write({ verb: "update", object }, signal);
    const { apiVersion, kind, metadata } = before;
    const stored = api.find({ apiVersion, kind, namespace: "a", name: metadata.name ?? "" });
    return { result, stored: stored as T | undefined, isSame: stored?.metadata.uid === uid };
  };
  const list = (revision: string, immutable = false): ConfigMap => ({
    ...made("right"),
    data: { revision },
    ...(immutable && { immutable }),
  });
  const binding = (role: string, account: string): RoleBinding => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    metadata: { namespace: "a", name: "agent" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: role },
    subjects: [{ kind: "ServiceAccount", namespace: "a", name: account }],
  });
  /** Acts like a ValidatingAdmissionPolicy with the default reason. */
  const policy = ({ before, after }: ValidatedWrite): void => {
    if (before && after) throw refusal("denied request: not on Fridays");
  };

  it("leaves rights and copies as they are if a policy refused it", async () => {
    const rights = await replace(binding("agent", "old"), binding("agent", "new"), policy);
    assert.equal(rights.result, "failed");
    assert.ok(rights.isSame);
    const copied = await replace(list("1.1"), list("1.2"), policy);
    assert.equal(copied.result, "failed");
    assert.ok(copied.isSame);
  });

  it("replaces an immutable copy, and a binding of another role", async () => {
    const immutability = ({ before, after }: ValidatedWrite): void => {
      if (before?.["immutable"] === true && after)
        throw refusal("field is immutable when `immutable` is set");
    };
    const copied = await replace(list("1.1", true), list("1.2"), immutability);
    assert.equal(copied.result, "done");
    assert.equal(copied.stored?.data?.["revision"], "1.2");
    const rights = await replace(binding("other", "old"), binding("agent", "new"));
    assert.equal(rights.result, "done");
    assert.equal(rights.stored?.roleRef.name, "agent");
  });
});
