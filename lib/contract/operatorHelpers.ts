/**
 * The pods that the operator runs beside a StellarNode's validator. They have its labels, and are no validators
 * (Stellar-K8s 7397825, read_pool.rs and oci_snapshot.rs).
 */
import { labels } from "./names.ts";

/** True for any pod of a StellarNode, also its validator's (resources.rs, standard_labels). */
export function isOperatorsPod(pod: {
  readonly metadata: { readonly labels?: Readonly<Record<string, string>> };
}): boolean {
  return pod.metadata.labels?.[labels.managedBy] === "stellar-operator";
}

const readReplica = /^(.+)-read-\d+$/;

/** The API server cuts `generateName` to 58 characters, which may take the dash before the random part. */
const snapshot = /^(.+)-snap-(push|pull)(?:-.+|\w{5})$/;

/** Whether the name is that of a pod of a snapshot Job, which runs no Core. */
export function isSnapshotName(pod: string): boolean {
  return snapshot.test(pod);
}

export function isHelperName(pod: string): boolean {
  return readReplica.test(pod) || isSnapshotName(pod);
}

/** Whether the pod is a read replica or belongs to a snapshot Job of one of these StellarNodes. */
export function isHelperOf(nodes: ReadonlySet<string>, pod: string): boolean {
  if (nodes.has(readReplica.exec(pod)?.[1] ?? "")) return true;
  const [, start, direction] = snapshot.exec(pod) ?? [];
  if (start === undefined) return false;
  // A Job's name has only this many characters of the StellarNode's.
  const kept = direction === "push" ? 40 : 48;
  return nodes.has(start) || (start.length === kept && [...nodes].some((node) => node.startsWith(start)));
}
