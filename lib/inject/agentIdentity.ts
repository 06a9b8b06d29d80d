import { meshExclusions } from "./meshExclusions.ts";
import type { Pod, RunAs } from "./Pod.ts";

/** A mesh exempts traffic by its proxy's ids, so the agent must not take those. */
export const proxyNames: readonly string[] = meshExclusions.map(({ proxy }) => proxy);

/** The first container's id, if every container names one that is not root's. */
function containerId({ spec }: Pod, field: keyof RunAs): number | undefined {
  const ids = spec.containers
    .filter(({ name }) => !proxyNames.includes(name))
    .map(({ securityContext }) => securityContext?.[field] ?? 0);
  return ids.every((id) => id > 0) ? ids[0] : undefined;
}

function agentUser(pod: Pod, insteadOfRoot: number): number | undefined {
  const { hostPID, securityContext, shareProcessNamespace } = pod.spec;
  if (securityContext?.runAsUser === 0) return insteadOfRoot;
  // As Core's user, an agent that sees Core's process could read the seed through /proc.
  if (securityContext?.runAsUser || shareProcessNamespace || hostPID) return undefined;
  return containerId(pod, "runAsUser");
}

/**
 * The user and group that the agent's container names. Usually none: it inherits the pod's, or else the image's. Where
 * each container names its own, a policy may demand that, as Kyverno's require-non-root-groups does. The agent then
 * takes ids that the pod already uses, because fixed ones would be outside a range such as OpenShift's.
 */
export function agentIdentity(pod: Pod, insteadOfRoot: number): { runAsUser?: number; runAsGroup?: number } {
  const runAsUser = agentUser(pod, insteadOfRoot);
  const runAsGroup = pod.spec.securityContext?.runAsGroup ? undefined : containerId(pod, "runAsGroup");
  return { ...(runAsUser !== undefined && { runAsUser }), ...(runAsGroup !== undefined && { runAsGroup }) };
}
