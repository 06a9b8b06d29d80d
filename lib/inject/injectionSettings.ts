import { agentVariables } from "../contract/settings/agentVariables.ts";
import {
  type Kind,
  readSettings,
  type Setting,
  setting,
  type SettingsOf,
} from "../contract/settings/readSettings.ts";
import {
  boundedText,
  choice,
  flag,
  port,
  text,
  unparsed,
  wholeNumber,
} from "../contract/settings/settingKinds.ts";
import { parseQuantity } from "./resources/Amounts.ts";

const image = text(
  "an image reference such as registry.example/stellar-peer-agent:1.0.0",
  // The reference grammar of the distribution project, without its digest's details.
  /^(?=.{1,400}$)[a-zA-Z0-9][a-zA-Z0-9._-]*(:\d{1,5})?(\/[a-z0-9][a-z0-9._-]*)*(:[\w][\w.-]{0,127})?(@[a-z0-9]+(?:[+._-][a-z0-9]+)*:[0-9a-fA-F]{32,})?$/,
);

/** Stricter than the agent: without `$`, which Kubernetes expands in environment variables. */
const path = boundedText(
  "a path that starts with / and may have a query",
  /^\/[A-Za-z0-9\-._~!&'()*+,;=:@%/?]*$/,
  1024,
);

/** A binary unit may have any letter case: unlike `m` and `M`, `mi` can mean only one thing. */
const quantity: Kind<string> = {
  allowed: "a positive quantity such as 10m or 64Mi",
  parse: (typed) => {
    const value = /[kmgtpe]i$/i.test(typed) ? `${typed.slice(0, -1).toUpperCase()}i` : typed;
    return (parseQuantity(value) ?? 0) > 0 ? value : undefined;
  },
};

/** A setting that the webhook passes to agents. It has the agent's default. */
function forAgents<T>(own: Setting<T>, kind: Kind<T> = own.kind): Setting<T> {
  return { ...own, variable: `AGENT_${own.variable}`, kind };
}

/** The settings of injection: the webhook's environment, and `--set` of the command `inject`. */
export const injectionVariables = {
  image: setting("AGENT_IMAGE", image, "the agent's image"),
  imagePullPolicy: setting(
    "AGENT_IMAGE_PULL_POLICY",
    choice("Always", "IfNotPresent", "Never"),
    "the image's pull policy",
    "IfNotPresent",
  ),
  resources: {
    cpuRequest: setting("AGENT_CPU_REQUEST", quantity, "the agent's CPU request", "10m"),
    cpuLimit: setting(
      "AGENT_CPU_LIMIT",
      quantity,
      "the agent's CPU limit, in pods whose containers all have one",
      "100m",
    ),
    memoryRequest: setting("AGENT_MEMORY_REQUEST", quantity, "the agent's memory request", "64Mi"),
    memoryLimit: setting("AGENT_MEMORY_LIMIT", quantity, "the agent's memory limit", "128Mi"),
    storageRequest: setting(
      "AGENT_EPHEMERAL_STORAGE_REQUEST",
      quantity,
      "the agent's storage request, if it gets a storage limit",
      "32Mi",
    ),
    storageLimit: setting(
      "AGENT_EPHEMERAL_STORAGE_LIMIT",
      quantity,
      "the agent's storage limit, in pods whose containers all have one",
      "128Mi",
    ),
  },
  runAsUser: setting(
    "AGENT_RUN_AS_USER",
    wholeNumber(1, 2 ** 31 - 1),
    "the agent's user in pods that run as root",
    "65532",
  ),
  coreHttpPort: setting("AGENT_CORE_HTTP_PORT", port(), "Core's HTTP_PORT", "11626"),
  corePeerPort: forAgents(agentVariables.corePeerPort),
  healthPort: setting("AGENT_HEALTH_PORT", port(1024), "port of the agent's own HTTP", "11627"),
  pollInterval: {
    ...forAgents(agentVariables.pollInterval),
    kind: unparsed(agentVariables.pollInterval.kind),
  },
  discoverySource: forAgents(agentVariables.discoverySource),
  discoverySelector: forAgents(agentVariables.discoverySelector),
  discoveryNamespaces: forAgents(agentVariables.discoveryNamespaces),
  staticPeers: { ...forAgents(agentVariables.staticPeers), kind: unparsed(agentVariables.staticPeers.kind) },
  reload: forAgents(agentVariables.reload),
  reloadPath: forAgents(agentVariables.reloadPath, path),
  maxDialedPeers: forAgents(agentVariables.maxDialedPeers),
  // The agent's own default is `never`, so that a pod of an earlier release keeps its behavior under a new image.
  dropPeers: { ...forAgents(agentVariables.dropPeers), fallback: "auto" },
  readiness: setting(
    "AGENT_READINESS",
    flag,
    "a validator's pod is Ready only while its Core is healthy",
    "false",
  ),
  logLevel: forAgents(agentVariables.logLevel),
  sidecarMode: setting(
    "SIDECAR_MODE",
    choice("auto", "native", "container"),
    "the agent's kind of container: auto, native (a native sidecar), container",
    "auto",
  ),
  rejectInvalid: setting(
    "REJECT_INVALID",
    flag,
    "deny pods with invalid annotations instead of admitting them without an agent",
    "false",
  ),
  peersNamespace: agentVariables.peersNamespace,
  peersConfigMap: agentVariables.peersConfigMap,
  peersLease: agentVariables.peersLease,
};

/** What the webhook injects by default; a pod's annotations override it. */
export interface InjectionSettings extends SettingsOf<typeof injectionVariables> {
  /** The webhook's own, for the pod's annotation `injected-version`. */
  readonly version: string;
  /** The static peers were given to `inject`, so the agent keeps them beside the chart's. */
  readonly ownStaticPeers?: true;
}

/** Problems between settings, each of which is valid or undefined. */
export function findConflicts(settings: SettingsOf<typeof injectionVariables>): string[] {
  const problems: string[] = [];
  const { cpuRequest, cpuLimit, memoryRequest, memoryLimit } = settings.resources;
  if ((parseQuantity(cpuRequest) ?? 0) > (parseQuantity(cpuLimit) ?? Infinity))
    problems.push(`AGENT_CPU_REQUEST ${cpuRequest} is above AGENT_CPU_LIMIT ${cpuLimit}`);
  if ((parseQuantity(memoryRequest) ?? 0) > (parseQuantity(memoryLimit) ?? Infinity))
    problems.push(`AGENT_MEMORY_REQUEST ${memoryRequest} is above AGENT_MEMORY_LIMIT ${memoryLimit}`);
  const { coreHttpPort, corePeerPort, healthPort } = settings;
  const ports = [coreHttpPort, corePeerPort, healthPort].filter(Boolean);
  if (new Set(ports).size < ports.length)
    problems.push("AGENT_CORE_HTTP_PORT, AGENT_CORE_PEER_PORT and AGENT_HEALTH_PORT must differ");
  return problems;
}

/**
 * Reads `injectionVariables`. Never throws; use the settings only if there are no problems. `version` is the webhook's.
 */
export function parseInjectionSettings(
  environment: Readonly<Record<string, string | undefined>>,
  version: string,
): { readonly settings: InjectionSettings; readonly problems: readonly string[] } {
  const { settings, problems } = readSettings(injectionVariables, environment);
  return { settings: { ...settings, version }, problems: [...problems, ...findConflicts(settings)] };
}
