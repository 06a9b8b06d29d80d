import { isDeepStrictEqual } from "node:util";
import { annotations, names } from "../contract/names.ts";
import { readList, readRecord } from "../contract/readFields.ts";
import { agentVariables } from "../contract/settings/agentVariables.ts";
import { settingsByVariable } from "../contract/settings/readSettings.ts";
import { agentValues } from "./agentContainer.ts";
import { type AgentOptions, readAgentOptions } from "./agentOptions.ts";
import type { InjectionSettings } from "./injectionSettings.ts";
import type { PodContainer, PodMetadata } from "./Pod.ts";
import { hasCoreProbe, hasMeshProxy, isEarlierImage } from "./readiness.ts";

export interface AgentPod {
  readonly metadata?: PodMetadata | null | undefined;
  /** Absent if only metadata was read: then only the version is compared. */
  readonly spec?: {
    readonly containers: readonly PodContainer[];
    readonly initContainers?: readonly PodContainer[] | null | undefined;
  };
}

/** A setting that a running agent has, and that a new pod would get with another value. */
export interface ChangedSetting {
  readonly variable: string;
  readonly has: string;
  readonly wanted: string;
}

/** The command line's word for a version or image that it can't read. */
export const unknown = "unknown";

const { pod: _identity, ...agentSettings } = agentVariables;

const { dropPeers, health, readinessProbe, staticPeers, staticPeersFromChart } = agentSettings;

const known = settingsByVariable(agentSettings);

/** Characters of a value that is kept for comparison. A longer one could push its pod over the size that is kept. */
const longestValue = 8 * 1024;

/** Cuts a container's `env` down to what `changedSettings` reads. */
export function keepAgentVariables(env: unknown): unknown {
  return readList(env).flatMap((entry) => {
    const { name, value } = readRecord(entry) ?? {};
    if (typeof name !== "string" || !Object.hasOwn(known, name)) return [];
    return [typeof value === "string" && value.length <= longestValue ? { name, value } : { name }];
  });
}

export function findAgent({ spec }: AgentPod): PodContainer | undefined {
  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  return containers.find(({ name }) => name === names.container);
}

/** What a value means to an agent: `30s` is `30000ms`, and the first release listened on 0.0.0.0 instead of [::]. */
function meaning(variable: string, value: string): unknown {
  if (variable === health.variable) return health.kind.parse(value)?.port ?? value;
  if (variable === staticPeers.variable)
    return new Set(
      staticPeers.kind.parse(value)?.map(({ network, peerString }) => `${network}=${peerString}`),
    );
  return known[variable]?.kind.parse(value) ?? value;
}

/**
 * Agents before 0.2.0 know only their variable. The tag of a pinned image takes precedence over the webhook's version.
 */
function keepsStaticPeers({ metadata }: AgentPod): boolean {
  const own = metadata?.annotations ?? {};
  const pinned = /:(v?\d+\.\d+\.[\w.-]*)(?:@|$)/.exec(own[annotations.agentImage] ?? "")?.[1];
  return /^v?0\.[01]\./.test(pinned ?? own[annotations.injectedVersion] ?? "");
}

/** An agent whose variable is not marked as the chart's adds the chart's peers, but drops none of its own. */
function keepsRemovedPeer(
  env: ReadonlyMap<string, string | undefined>,
  settings: InjectionSettings,
): boolean {
  if (env.has(staticPeersFromChart.variable)) return false;
  const addresses = (text = ""): readonly string[] =>
    staticPeers.kind.parse(text)?.map(({ peerString }) => peerString) ?? [];
  const wanted = new Set(addresses(settings.staticPeers));
  return addresses(env.get(staticPeers.variable)).some((address) => !wanted.has(address));
}

/** The command line may inspect a webhook before 0.3.0, which writes no DROP_PEERS. */
function writesDropPeers({ version }: InjectionSettings): boolean {
  return !/^v?0\.[0-2]\./.test(version);
}

/**
 * The DROP_PEERS that a restart would give a pod that has none, and so never drops a peer. Undefined if that would
 * change nothing. It is no `ChangedSetting`: the pod works as it always did, and its agent can be upgraded in place.
 */
export function missingDropPeers(pod: AgentPod, settings: InjectionSettings): "dead" | "auto" | undefined {
  const env = findAgent(pod)?.env ?? [];
  if (env.length === 0 || env.some(({ name }) => name === dropPeers.variable)) return undefined;
  if (settings.image === unknown || !writesDropPeers(settings)) return undefined;
  const { options, problems } = readAgentOptions(pod, settings);
  return problems.length > 0 || options.reload === "off" || options.dropPeers === "never"
    ? undefined
    : options.dropPeers;
}

/** Beside a mesh's proxy, a new pod gets the probe only if this webhook is called first. Then either way is current. */
function changedReadiness(pod: AgentPod, { image, readiness }: AgentOptions): readonly ChangedSetting[] {
  const has = hasCoreProbe(pod);
  const wanted = readiness && !isEarlierImage(image);
  if (has === wanted || (wanted && hasMeshProxy(pod))) return [];
  return [{ variable: readinessProbe.variable, has: String(has), wanted: String(wanted) }];
}

/**
 * The settings of a pod's agent that only a restart would change. These don't count: a variable that the pod lacks,
 * because an older webhook did not write it yet; static peers, if the agent follows the chart's ConfigMap; resources
 * and the pull policy, which VPA and AlwaysPullImages change. Empty if the settings are unknown, or the annotations
 * invalid.
 */
export function changedSettings(pod: AgentPod, settings: InjectionSettings): readonly ChangedSetting[] {
  const agent = findAgent(pod);
  const { options, problems } = readAgentOptions(pod, settings);
  if (!agent?.env?.length || settings.image === unknown || problems.length > 0) return [];
  // Every release leaves STATIC_PEERS out if there are none. Of two entries with one name, the last counts.
  const present = new Map([
    [staticPeers.variable, ""],
    ...agent.env.map(({ name = "", value }) => [name, value?.replaceAll("$$", "$")] as const),
  ]);
  if (!keepsStaticPeers(pod) && !keepsRemovedPeer(present, settings)) present.delete(staticPeers.variable);
  if (!writesDropPeers(settings)) present.delete(dropPeers.variable);
  const values = { [staticPeers.variable]: "", ...agentValues(pod, options, settings) };
  const changed = Object.entries(values).flatMap(([variable, wanted]) => {
    const has = present.get(variable);
    if (has === undefined || has === wanted) return [];
    return isDeepStrictEqual(meaning(variable, has), meaning(variable, wanted))
      ? []
      : [{ variable, has, wanted }];
  });
  changed.push(...changedReadiness(pod, options));
  const mode = pod.spec?.containers.includes(agent) ? "container" : "native";
  const { sidecarMode } = settings;
  if (sidecarMode === "auto" || sidecarMode === mode) return changed;
  return [...changed, { variable: "SIDECAR_MODE", has: mode, wanted: sidecarMode }];
}
