/** Validators that a StatefulSet should run and has no pod for. Nothing else shows them: the list has only pods. */
import type { V1StatefulSet } from "@kubernetes/client-node";
import { labels } from "../../../lib/contract/names.ts";
import { type ClusterPod, type KubeObject, objectKey, type Wire } from "../../../lib/kube/KubeObject.ts";
import { mapConcurrently } from "../../../lib/runtime/mapConcurrently.ts";
import { isValidator } from "../../../lib/inject/Pod.ts";
import { type Observed, seenItems } from "../../cluster/observe.ts";
import type { ClusterApi } from "../../cluster/openCluster.ts";
import { readWarning } from "../../cluster/podEvents.ts";
import { type Finding, notVisible } from "../../findings/Finding.ts";

export type StatefulSet = KubeObject & Pick<Wire<V1StatefulSet>, "spec" | "status">;

export interface MissingPods {
  readonly namespace: string;
  readonly statefulSet: string;
  /** The first few names. */
  readonly pods: readonly string[];
  /** The controller's last Event, if that is a warning. */
  readonly warning: string | undefined;
}

/** Any tenant can ask for any number of replicas, and of StatefulSets. */
const maxPods = 10;

const maxStatefulSets = 50;

const concurrency = 8;

/** Empty unless the controller, too, counts fewer pods than it should have. */
function absentPods(
  { metadata, spec, status }: StatefulSet,
  present: ReadonlySet<string>,
): readonly string[] {
  const { ordinals, replicas = 1, template } = spec ?? {};
  const isCounted = status?.observedGeneration !== undefined && metadata.deletionTimestamp === undefined;
  if (!isCounted || status.replicas >= replicas) return [];
  if (!isValidator({ metadata: { labels: template?.metadata?.labels ?? {} } })) return [];
  const start = ordinals?.start ?? 0;
  const length = Math.min(replicas, present.size + maxPods);
  return Array.from({ length }, (_, index) => `${metadata.name}-${start + index}`)
    .filter((name) => !present.has(`${metadata.namespace}/${name}`))
    .slice(0, Math.min(maxPods, replicas - status.replicas));
}

interface Seen {
  readonly statefulSets: Observed<readonly StatefulSet[]>;
  readonly namespaces: Observed<readonly KubeObject[]>;
  readonly pods: Observed<readonly ClusterPod[]>;
}

/** Compares the StatefulSets of enabled namespaces with their pods, and reads the Events of those that lack some. */
export async function observeMissingPods(
  api: Pick<ClusterApi, "list">,
  { namespaces, pods, statefulSets }: Seen,
  signal: AbortSignal,
): Promise<Observed<readonly MissingPods[]>> {
  if (pods.state !== "seen") return { state: "absent" };
  if (statefulSets.state !== "seen") return statefulSets;
  const present = new Set(pods.value.map(objectKey));
  const enabled = new Set(
    seenItems(namespaces)
      .filter(({ metadata }) => metadata.labels?.[labels.injection] === "enabled")
      .map(({ metadata }) => metadata.name),
  );
  const lacking = statefulSets.value
    .filter(({ metadata }) => namespaces.state === "unknown" || enabled.has(metadata.namespace))
    .map((set) => ({ metadata: set.metadata, absent: absentPods(set, present) }))
    .filter(({ absent }) => absent.length > 0)
    .slice(0, maxStatefulSets);
  const value = await mapConcurrently(lacking, concurrency, async ({ absent, metadata }) => {
    const { name = "", namespace = "", uid = "" } = metadata;
    const warning = await readWarning({ namespace, uid }, { api, signal });
    return { namespace, statefulSet: name, pods: absent, warning };
  });
  return { state: "seen", value };
}

/** Roles that were written for earlier releases can't list StatefulSets. A note keeps their exit code. */
export function missingPodFindings(
  missing: Observed<readonly MissingPods[]> | undefined,
): readonly Finding[] {
  if (missing?.state === "unknown")
    return [{ ...notVisible("StatefulSets, which show missing pods", missing.detail), severity: "note" }];
  return (missing ? seenItems(missing) : []).flatMap(({ namespace, pods, statefulSet, warning }) => {
    const describe = `kubectl -n ${namespace} describe statefulset ${statefulSet}`;
    const reason = warning === undefined ? "has not created it yet" : `can't create it: ${warning}`;
    const action =
      warning === undefined
        ? `it may wait for an earlier pod to be ready; if this persists: ${describe}`
        : `raise the quota, or satisfy the policy, that the message names; the controller then tries again: ${describe}`;
    return pods.map((name): Finding => {
      const pod = `${namespace}/${name}`;
      const detail = `${pod}: StatefulSet ${statefulSet} ${reason}`;
      return { severity: warning ? "problem" : "warning", code: "validator-missing", detail, pod, action };
    });
  });
}
