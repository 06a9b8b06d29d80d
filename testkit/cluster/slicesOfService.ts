import type { ClusterPod, EndpointSlice, Service } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";

/** kube-controller-manager 1.37, --max-endpoints-per-slice. */
const mostEndpoints = 100;

/**
 * The EndpointSlices that Kubernetes makes for a Service without named target ports: they have its labels, and a
 * Service without pods has an empty one (Kubernetes 1.37, endpointslice/reconciler.go).
 */
export function slicesOfService(
  { metadata, spec }: Service,
  pods: readonly ClusterPod[],
): readonly EndpointSlice[] {
  const { name = "", namespace = "" } = metadata;
  const endpoints = pods
    .filter((pod) => pod.metadata.namespace === namespace)
    .filter((pod) => matchesSelector(pod.metadata.labels ?? {}, { matchLabels: spec?.selector ?? {} }))
    .map((pod) => ({
      addresses: [pod.status?.podIP ?? ""],
      conditions: { ready: true, serving: true, terminating: false },
      targetRef: { kind: "Pod", namespace, name: pod.metadata.name ?? "" },
    }));
  return Array.from({ length: Math.max(1, Math.ceil(endpoints.length / mostEndpoints)) }, (_, index) => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      namespace,
      name: `${name}-x${index}`,
      labels: { ...metadata.labels, "kubernetes.io/service-name": name },
    },
    addressType: "IPv4",
    ports: (spec?.ports ?? []).map(({ name: portName = "", port }) => ({
      name: portName,
      port,
      protocol: "TCP",
    })),
    endpoints: endpoints.slice(index * mostEndpoints, (index + 1) * mostEndpoints),
  }));
}
