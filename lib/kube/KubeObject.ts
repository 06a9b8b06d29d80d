import type {
  V1ConfigMap,
  V1Deployment,
  V1EndpointSlice,
  V1ManagedFieldsEntry,
  V1MutatingWebhookConfiguration,
  V1NetworkPolicy,
  V1ObjectMeta,
  V1Pod,
  V1RoleBinding,
  V1Secret,
  V1Service,
} from "@kubernetes/client-node";

/** A type of client-node as the API sends it: times are text. Read-only. */
export type Wire<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Wire<Item>[]
    : T extends object
      ? { readonly [Field in keyof T]: Wire<T[Field]> }
      : T;

export type ObjectMeta = Wire<V1ObjectMeta>;

export type ManagedFields = Wire<V1ManagedFieldsEntry>;

/** A plain object as the API server sent it. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

export type ConfigMap = KubeObject & Wire<V1ConfigMap>;
export type Deployment = KubeObject & Wire<V1Deployment>;
export type EndpointSlice = KubeObject & Wire<V1EndpointSlice>;
export type NetworkPolicy = KubeObject & Wire<V1NetworkPolicy>;
export type Secret = KubeObject & Wire<V1Secret>;
export type Service = KubeObject & Wire<V1Service>;
export type WebhookConfiguration = KubeObject & Wire<V1MutatingWebhookConfiguration>;

/** A pod as the API server stores it, with its defaults. */
export type ClusterPod = KubeObject & Wire<V1Pod>;

/** A RoleBinding or a ClusterRoleBinding. */
export type RoleBinding = KubeObject & Wire<V1RoleBinding>;

/** `namespace/name`, or `/name` for a cluster-scoped object. */
export function objectKey(object: KubeObject): string {
  return `${object.metadata.namespace ?? ""}/${object.metadata.name ?? ""}`;
}

const decimal = /^(0|[1-9][0-9]*)$/;

/**
 * Negative if `a` is older than `b`, positive if newer, undefined if they can't be compared. Versions are comparable
 * within one resource of one server (KEP-5504; etcd's revisions long before it).
 */
export function compareResourceVersions(a: string, b: string): number | undefined {
  if (a === b) return 0;
  if (!decimal.test(a) || !decimal.test(b)) return undefined;
  if (a.length !== b.length) return a.length - b.length;
  return a < b ? -1 : 1;
}

/** A wall-clock time in the API's MicroTime format: RFC 3339 with exactly six digits (apimachinery, micro_time.go). */
export function microTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString().replace("Z", "000Z");
}
