import { labels } from "../../lib/contract/names.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import { nextSteps } from "../explain/nextSteps.ts";
import { type Finding, notVisible } from "../Finding.ts";
import type { StatusObservation, StellarNode } from "./observeStatus.ts";

const shown = 10;

function isActiveValidator({ spec }: StellarNode): boolean {
  const { nodeType, suspended } = spec ?? {};
  return typeof nodeType === "string" && nodeType.toLowerCase() === "validator" && suspended !== true;
}

/** Why agents ignore a namespace, and what to do. Undefined if they include it or namespaces can't be read. */
function describeExclusion(
  { namespaces, settings }: StatusObservation,
  namespace: string,
): { readonly why: string; readonly action: string } | undefined {
  if (settings.discoveryNamespaces === "all" || namespaces.state === "unknown") return undefined;
  const known = namespaces.state === "seen" ? namespaces.value : [];
  const own = known.find(({ metadata }) => metadata.name === namespace);
  if (own?.metadata.labels?.[labels.injection] === "enabled") return undefined;
  const why = `namespace-not-enabled: agents only discover validators in enabled namespaces, and ${namespace} is not one`;
  const label = nextSteps["namespace-not-enabled"].replace("NAMESPACE", namespace);
  return { why, action: `${label}, or set agent.discovery.namespaces to all` };
}

export interface UnlistedValidators {
  /** Number of validators that are not suspended. Absent if StellarNodes can't be read. */
  readonly validators?: number;
  readonly findings: readonly Finding[];
}

/** Counts the StellarNodes that should be in the list, and reports any that are missing. */
export function unlistedValidators(
  observation: StatusObservation,
  peers: readonly Peer[] | undefined,
): UnlistedValidators {
  const { stellarNodes, discoverySource } = observation;
  if (stellarNodes.state === "unknown")
    return { findings: [notVisible("StellarNodes", stellarNodes.detail)] };
  if (stellarNodes.state === "absent") return { findings: [] };
  const active = stellarNodes.value.filter(isActiveValidator);
  if (peers === undefined || discoverySource === "endpointslices")
    return { validators: active.length, findings: [] };
  const listed = new Set(
    peers.filter(({ cluster }) => cluster === undefined).map(({ namespace, name }) => `${namespace}/${name}`),
  );
  const missing = active.filter(({ metadata }) => !listed.has(`${metadata.namespace}/${metadata.name}`));
  const findings = missing.slice(0, shown).map(({ metadata: { namespace = "", name = "" } }): Finding => {
    const excluded = describeExclusion(observation, namespace);
    const among = missing.length > shown ? `, one of ${missing.length}` : "";
    return {
      severity: excluded ? "note" : "warning",
      code: "validator-not-listed",
      detail: `StellarNode ${namespace}/${name}${among}${excluded ? `: ${excluded.why}` : ""}`,
      action:
        excluded?.action ??
        `check that a Service selects its pod: kubectl -n ${namespace} get endpointslices -o wide`,
    };
  });
  return { validators: active.length, findings };
}
