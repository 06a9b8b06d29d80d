import { names } from "../contract/names.ts";
import { agentVariables } from "../contract/settings/agentVariables.ts";
import type { PodContainer } from "./Pod.ts";

/** The containers of a pod or a template. */
interface PodWithContainers {
  readonly spec?:
    | {
        readonly containers: readonly PodContainer[];
        readonly initContainers?: readonly PodContainer[] | null | undefined;
      }
    | undefined;
}

/**
 * Containers of service meshes that redirect the probes of the containers that they find, and may be called before this
 * webhook. Their proxies refuse the kubelet's requests to all others: Istio's with strict mTLS (istio 53786), Consul's
 * with transparent proxy (consul-k8s, overwriteProbes in mesh_webhook.go), Kuma's with mTLS (kuma 15163,
 * CreateInboundPassthroughListener).
 */
export const meshProxies: readonly string[] = ["istio-proxy", "consul-dataplane", "kuma-sidecar"];

/** Matches the tag of a release before 0.4.0, whose agent answers the probe with 404. Also valid in CEL. */
export const earlierImage = ":v?0[.][0-3][.][0-9]+[-._a-zA-Z0-9]*(@|$)";

function containersOf({ spec }: PodWithContainers): readonly PodContainer[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
}

export function hasMeshProxy(pod: PodWithContainers): boolean {
  return containersOf(pod).some(({ name }) => meshProxies.includes(name));
}

/** Whether an agent of this image lacks `/core/healthz`, as far as its tag shows. */
export function isEarlierImage(image: string): boolean {
  return new RegExp(earlierImage).test(image);
}

/** The same for the version that an agent reports. */
export function isEarlierVersion(version: string): boolean {
  return isEarlierImage(`agent:${version}`);
}

/** Why an agent gets no readiness probe even on request: it would never pass. */
export function findReadinessObstacle(
  pod: PodWithContainers,
  image: string,
): "mesh" | "earlier-agent" | undefined {
  if (hasMeshProxy(pod)) return "mesh";
  return isEarlierImage(image) ? "earlier-agent" : undefined;
}

/**
 * Whether injection gave the agent its readiness probe, so that the pod is Ready only while Core is healthy. It reads
 * the variable that comes with the probe, because meshes rewrite probes and policies add their own.
 */
export function hasCoreProbe(pod: PodWithContainers): boolean {
  const agent = containersOf(pod).find(({ name }) => name === names.container);
  const { variable } = agentVariables.readinessProbe;
  return agent?.env?.some(({ name, value }) => name === variable && value === "true") ?? false;
}
