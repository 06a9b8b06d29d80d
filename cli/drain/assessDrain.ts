import type { ClusterPod } from "../../lib/kube/KubeObject.ts";
import { hasCompleted, wantsAgent } from "../../lib/inject/Pod.ts";
import { seenItems } from "../cluster/observe.ts";
import { isInjected } from "../cluster/podContainers.ts";
import type { Explanation } from "../explain/renderExplanation.ts";
import type { Finding } from "../findings/Finding.ts";
import type { StatusObservation } from "../status/StatusObservation.ts";
import { describeSilence, type DrainNetwork, drainNetworks, silentValidators } from "./DrainNetwork.ts";
import { describeSpare, evictionFindings, findingsForAnyBudget } from "./evictionFindings.ts";
import type { DrainObservation } from "./observeDrain.ts";
import { placementFindings } from "./placementFindings.ts";
import { orderedFindings, unprobedFindings } from "./readinessFindings.ts";
import { leadsToPeerPort, serviceFindings } from "./serviceFindings.ts";

/** How one network fares in a node drain. */
export interface DrainStatus {
  /** `blocked`: the drain waits, because a validator can't be evicted. */
  readonly verdict: "safe" | "unsafe" | "blocked" | "unknown";
  readonly detail: string;
}

interface Assessment {
  readonly drains: readonly DrainStatus[];
  /** All of them are notes. */
  readonly findings: readonly Finding[];
}

function assessNetwork(
  network: DrainNetwork,
  drain: DrainObservation,
  pods: readonly ClusterPod[],
): Assessment {
  const { budgets, nodes, services, statefulSets } = drain;
  if (network.doubt !== undefined)
    return { drains: [{ verdict: "unknown", detail: `${network.name}: ${network.doubt}` }], findings: [] };
  const evictions =
    budgets.state === "seen"
      ? evictionFindings(network, { budgets: budgets.value, pods })
      : findingsForAnyBudget(network);
  const judged = evictions.some(({ code }) => code === "drain-unsafe") ? "unsafe" : evictions[0] && "blocked";
  const unseen = [budgets, nodes, services, statefulSets].flatMap((one) =>
    one.state === "unknown" ? one.detail : [],
  );
  const detail = [describeSpare(network), ...unseen].join("; ");
  return {
    drains: [{ verdict: judged ?? (budgets.state === "seen" ? "safe" : "unknown"), detail }],
    findings: [...evictions, ...placementFindings(network, seenItems(nodes))],
  };
}

/** The notes on the Services and the readiness of some pods. Pure. */
function readinessNotes(
  observation: StatusObservation,
  about: readonly ClusterPod[],
  networks: readonly DrainNetwork[],
): readonly Finding[] {
  const { drain, settings } = observation;
  if (!drain) return [];
  const pods = about.filter((pod) => !hasCompleted(pod) && (isInjected(pod) || wantsAgent(pod)));
  return [
    ...unprobedFindings(pods, settings),
    ...orderedFindings(seenItems(drain.statefulSets), pods, networks),
    ...serviceFindings(
      seenItems(drain.services).filter((one) => pods.some((pod) => leadsToPeerPort(one, pod, settings))),
    ),
  ];
}

/** Adds the notes on a live pod's Services and readiness. Pure. */
export function withReadinessNotes(
  explanation: Explanation,
  pod: ClusterPod,
  observation: StatusObservation,
): Explanation {
  const known = new Set(explanation.findings.map(({ code }) => code));
  const notes = readinessNotes(observation, [pod], drainNetworks(observation));
  return {
    ...explanation,
    findings: [...explanation.findings, ...notes.filter(({ code }) => !known.has(code))],
  };
}

/** Whether each network survives a node drain, from its quorum sets, its pods' nodes, the budgets and readiness. Pure. */
export function assessDrain(observation: StatusObservation): Assessment {
  const { drain } = observation;
  if (!drain) return { drains: [], findings: [] };
  const pods = seenItems(observation.pods).filter((pod) => !hasCompleted(pod));
  const networks = drainNetworks(observation);
  const parts = networks.map((network) => assessNetwork(network, drain, pods));
  const silent = networks.length === 0 ? silentValidators(observation) : [];
  return {
    drains:
      silent.length > 0
        ? [{ verdict: "unknown", detail: describeSilence(silent) }]
        : parts.flatMap(({ drains }) => drains),
    findings: [...parts.flatMap(({ findings }) => findings), ...readinessNotes(observation, pods, networks)],
  };
}
