import { annotations, labels } from "../../../lib/contract/names.ts";
import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";

export interface PodTraits {
  readonly namespace?: string;
  /** The agent's version; absent if the pod has no agent. */
  readonly agent?: string;
  readonly ready?: boolean;
  readonly phase?: string;
  readonly going?: boolean;
  readonly orphan?: boolean;
  /** False: Core has no readiness probe. */
  readonly probed?: boolean;
  readonly restartPolicy?: string;
  /** Its service account. */
  readonly account?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** A validator's pod as the API shows it. */
export function makePod(name: string, traits: PodTraits = {}): ClusterPod {
  const { namespace = "a", agent, ready = true, phase = "Running", going = false, orphan = false } = traits;
  const { probed = true, restartPolicy } = traits;
  const core = { name: "core", ...(probed && { readinessProbe: { tcpSocket: { port: 11_625 } } }) };
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: "v", uid: "owner", controller: true };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      namespace,
      name,
      uid: `${namespace}/${name}`,
      labels: {
        [labels.nodeType]: "Validator",
        ...(agent && { [labels.injected]: "true" }),
        ...traits.labels,
      },
      ...(agent && { annotations: { [annotations.injectedVersion]: agent } }),
      ...(going && { deletionTimestamp: "2026-01-01T00:00:00Z" }),
      ...(orphan ? {} : { ownerReferences: [owner] }),
    },
    spec: {
      containers: [core, ...(agent ? [{ name: "peer-agent" }] : [])],
      ...(traits.account && { serviceAccountName: traits.account }),
      ...(restartPolicy && { restartPolicy }),
    },
    status: { phase, conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  };
}
