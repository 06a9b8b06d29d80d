import { labels } from "../../lib/contract/names.ts";
import type { ClusterPod, EndpointSlice, Service } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";

/** kube-controller-manager 1.37, --max-endpoints-per-slice. */
const mostEndpoints = 100;

type Ports = NonNullable<EndpointSlice["ports"]>;

type Endpoint = NonNullable<EndpointSlice["endpoints"]>[number];

/** A named target port that the pod does not declare is left out (endpointslice/utils.go, getEndpointPorts). */
function portsOf({ spec }: Service, pod?: ClusterPod): Ports {
  const declared = pod?.spec?.containers.flatMap(({ ports = [] }) => ports) ?? [];
  return (spec?.ports ?? []).flatMap(({ name = "", port: own, targetPort = own }) => {
    const port =
      typeof targetPort === "number"
        ? targetPort
        : declared.find((one) => one.name === targetPort)?.containerPort;
    return port === undefined ? [] : [{ name, port, protocol: "TCP" }];
  });
}

/** As podToEndpoint in endpointslice/utils.go. A pod without a name gives an endpoint that names no pod. */
function endpointOf({ spec }: Service, { metadata, status }: ClusterPod): Endpoint {
  const { deletionTimestamp, name, namespace = "", uid } = metadata;
  const serving = status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
  const terminating = deletionTimestamp !== undefined;
  const ready = spec?.publishNotReadyAddresses === true || (serving && !terminating);
  return {
    addresses: [status?.podIP ?? ""],
    conditions: { ready, serving, terminating },
    ...(name && { targetRef: { kind: "Pod", namespace, name, ...(uid && { uid }) } }),
  };
}

function inChunks(pods: readonly ClusterPod[]): readonly (readonly ClusterPod[])[] {
  return Array.from({ length: Math.ceil(pods.length / mostEndpoints) }, (_, index) =>
    pods.slice(index * mostEndpoints, (index + 1) * mostEndpoints),
  );
}

/**
 * The EndpointSlices that Kubernetes makes for a Service with a selector, named SERVICE-x1 and up. They have its
 * labels. Pods with different ports are in different slices, and a Service without pods has an empty one (Kubernetes
 * 1.37, endpointslice/reconciler.go).
 */
export function slicesOfService(service: Service, pods: readonly ClusterPod[]): readonly EndpointSlice[] {
  const { labels: own, name = "", namespace = "" } = service.metadata;
  const selector = { matchLabels: service.spec?.selector ?? {} };
  const selected = pods.filter(
    ({ metadata }) => metadata.namespace === namespace && matchesSelector(metadata.labels ?? {}, selector),
  );
  const byPorts = Map.groupBy(selected, (pod) => JSON.stringify(portsOf(service, pod)));
  const chunks = selected.length === 0 ? [[]] : [...byPorts.values()].flatMap(inChunks);
  return chunks.map((chunk, index) => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { namespace, name: `${name}-x${index + 1}`, labels: { ...own, [labels.serviceName]: name } },
    addressType: "IPv4",
    ports: portsOf(service, chunk[0]),
    endpoints: chunk.map((pod) => endpointOf(service, pod)),
  }));
}
