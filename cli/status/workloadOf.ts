import type { KubeObject } from "../../lib/kube/KubeObject.ts";

/** The workload whose template a pod is made from. A ReplicaSet's name is its Deployment's and the template's hash. */
export function workloadOf({
  metadata,
}: KubeObject): { readonly kind: string; readonly name: string } | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  const hash = metadata.labels?.["pod-template-hash"];
  if (owner?.kind !== "ReplicaSet" || hash === undefined) return owner;
  return { kind: "Deployment", name: owner.name.replace(`-${hash}`, "") };
}
