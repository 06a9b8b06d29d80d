import { labels, names } from "../../../lib/contract/names.ts";
import type { KubeApi, ObjectReference } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { peersObjects } from "../peersObjects.ts";

/** Creates a namespace with its service account `default`, which a cluster's controllers would make. */
export async function openNamespace(
  api: KubeApi,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): Promise<void> {
  const options = { signal: AbortSignal.timeout(10_000) };
  await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } }, options);
  const metadata = { name: "default", namespace: name };
  await api.create({ apiVersion: "v1", kind: "ServiceAccount", metadata }, options);
}

/** Creates the objects that agents expect: an enabled namespace of validators, an empty list and a free Lease. */
export async function openPeersObjects(api: KubeApi, validators: string): Promise<void> {
  await openNamespace(api, names.namespace);
  await openNamespace(api, validators, { [labels.injection]: "enabled" });
  const { configMap, lease } = peersObjects;
  const objects: readonly (KubeObject & Readonly<Record<string, unknown>>)[] = [
    { ...named(configMap), data: { "peers.json": "[]\n", revision: "0.0" } },
    { ...named(lease), spec: { leaseTransitions: 0 } },
  ];
  for (const object of objects) await api.create<KubeObject>(object, { signal: AbortSignal.timeout(10_000) });
}

function named({ apiVersion, kind, ...metadata }: ObjectReference): KubeObject {
  return { apiVersion, kind, metadata };
}
