import type { Pod } from "./Pod.ts";

/** For each mesh's proxy container, the pod annotations that keep it out of connections to these ports. */
export const meshExclusions = [
  {
    proxy: "istio-proxy",
    inbound: "traffic.sidecar.istio.io/excludeInboundPorts",
    outbound: "traffic.sidecar.istio.io/excludeOutboundPorts",
  },
  {
    proxy: "linkerd-proxy",
    inbound: "config.linkerd.io/skip-inbound-ports",
    outbound: "config.linkerd.io/skip-outbound-ports",
  },
  {
    proxy: "kuma-sidecar",
    inbound: "traffic.kuma.io/exclude-inbound-ports",
    outbound: "traffic.kuma.io/exclude-outbound-ports",
  },
  {
    proxy: "consul-dataplane",
    inbound: "consul.hashicorp.com/transparent-proxy-exclude-inbound-ports",
    outbound: "consul.hashicorp.com/transparent-proxy-exclude-outbound-ports",
  },
] as const;

/** An item of those annotations: a port or a range. Go and JavaScript read this pattern alike. */
export const portRange = "^[0-9]{1,5}(-[0-9]{1,5})?$";

export const meshConsequence = "carries Core's peer connections, so Core sends each message to one peer only";

const portRangePattern = new RegExp(portRange);

function hasPort(list: string | undefined, port: number): boolean {
  return (list ?? "").split(",").some((item) => {
    const [from = 0, to = from] = portRangePattern.test(item.trim()) ? item.split("-").map(Number) : [];
    return from <= port && port <= to;
  });
}

/**
 * Finds a mesh's proxy that the pod's annotations don't keep out of Core's peer port. Behind it all inbound peers have
 * one address, and Core 27.1 sends each message to one peer of an address. Does not see exclusions in the mesh's own
 * configuration. Pure.
 */
export function findMeshHazard(
  { metadata, spec }: Pod,
  { corePeerPort, healthPort }: { readonly corePeerPort: number; readonly healthPort: number },
): { readonly detail: string; readonly action: string } | undefined {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const mesh = meshExclusions.find(
    ({ proxy, inbound, outbound }) =>
      containers.some(({ name }) => name === proxy) &&
      ![inbound, outbound].every((name) => hasPort(metadata?.annotations?.[name], corePeerPort)),
  );
  return (
    mesh && {
      detail: `${mesh.proxy} ${meshConsequence}`,
      action: `annotate the pod with ${mesh.inbound}: "${corePeerPort},${healthPort}" and ${mesh.outbound}: "${corePeerPort}"`,
    }
  );
}
