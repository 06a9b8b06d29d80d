import { labels } from "../../lib/contract/names.ts";
import type { ClusterPod, KubeObject, Service } from "../../lib/kube/KubeObject.ts";

/** What the operator makes of a StellarNode, and Kubernetes of a pod template. Nothing here calls an API server. */

type Labels = Readonly<Record<string, string>>;

type PodTemplate = Partial<Pick<ClusterPod, "metadata" | "spec">>;

/** A StellarNode, or an object with a pod template. Any other object has no pods. */
export type Workload = KubeObject & {
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: PodTemplate;
    readonly volumeClaimTemplates?: readonly KubeObject[];
    readonly nodeType?: string;
    readonly network?: string;
    readonly suspended?: boolean;
  };
};

const instance = "app.kubernetes.io/instance";

/** The labels of all that the operator makes for a StellarNode (Stellar-K8s 7397825, resources.rs, standard_labels). */
export function operatorLabels({ metadata, spec }: Workload): Labels {
  const { network = "", nodeType = "" } = spec ?? {};
  return {
    "app.kubernetes.io/name": "stellar-node",
    [instance]: metadata.name ?? "",
    "app.kubernetes.io/component": nodeType.toLowerCase(),
    [labels.managedBy]: "stellar-operator",
    [labels.nodeType]: nodeType,
    [labels.network]: network.toLowerCase(),
  };
}

function templateOf(workload: Workload): PodTemplate | undefined {
  if (workload.kind !== "StellarNode") return workload.spec?.template;
  // The operator names no port, and does not declare the admin port (run with Stellar-K8s 76a25f3).
  const ports = [{ containerPort: 11_625 }];
  return {
    metadata: { labels: operatorLabels(workload) },
    spec: { containers: [{ name: "stellar-node", image: "stellar/stellar-core:27.1.0", ports }] },
  };
}

/** A workload's pod NAME-ORDINAL, with a volume for each claim that a StatefulSet makes. Throws if it has no pods. */
export function podOf(workload: Workload, ordinal = 0): ClusterPod {
  const { metadata, spec } = templateOf(workload) ?? {};
  if (!spec) throw new Error(`${workload.kind} ${workload.metadata.name} has no pod template`);
  const name = `${workload.metadata.name}-${ordinal}`;
  const claimed = (workload.spec?.volumeClaimTemplates ?? []).map(({ metadata: { name: claim = "" } }) => ({
    name: claim,
    persistentVolumeClaim: { claimName: `${claim}-${name}` },
  }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, namespace: workload.metadata.namespace ?? "", name },
    spec: { ...spec, ...(claimed.length > 0 && { volumes: [...(spec.volumes ?? []), ...claimed] }) },
  };
}

/** The pods that exist once an object is applied. */
export function podsOf(object: Workload): readonly ClusterPod[] {
  if (object.kind === "Pod") return [object as ClusterPod];
  if (!templateOf(object)) return [];
  return Array.from({ length: object.spec?.replicas ?? 1 }, (_, ordinal) => podOf(object, ordinal));
}

/**
 * A Service with a StellarNode's name, for its pod alone. Tests without a provisioner need one: the operator makes none
 * until a validator is suspended (run with Stellar-K8s 76a25f3).
 */
export function serviceOf(
  { metadata: { name = "", namespace = "" } }: KubeObject,
  { labels: own = {}, peerPort = 11_625 }: { readonly labels?: Labels; readonly peerPort?: number } = {},
): Service {
  const ports = [
    { name: "http", port: 11_626 },
    { name: "peer", port: peerPort },
  ];
  const spec = { selector: { [instance]: name }, ports };
  return { apiVersion: "v1", kind: "Service", metadata: { namespace, name, labels: own }, spec };
}

export interface PodState {
  readonly ip: string;
  /** Defaults to true. */
  readonly ready?: boolean;
  readonly terminating?: boolean;
}

/** The pod as the API shows it once a kubelet runs it. */
export function runningPod(pod: ClusterPod, { ip, ready = true, terminating = false }: PodState): ClusterPod {
  const conditions = [{ type: "Ready", status: ready ? "True" : "False" }];
  return {
    ...pod,
    metadata: { ...pod.metadata, ...(terminating && { deletionTimestamp: "2026-01-01T00:00:00Z" }) },
    status: { phase: "Running", podIP: ip, podIPs: [{ ip }], conditions },
  };
}
