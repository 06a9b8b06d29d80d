import { annotations } from "../contract/names.ts";
import type { InjectionSettings } from "../inject/injectionSettings.ts";
import { quote } from "./CelTemplate.ts";

/** Where the policy finds one of the agent's settings. */
interface PolicySetting {
  /** Key of the parameter; the webhook's environment variable has the same name. */
  readonly key: string;
  /** The pod's annotation that overrides it. */
  readonly annotation?: string;
  /** What that annotation must be: a CEL condition on `value`. */
  readonly valid?: string;
}

const port = (minimum: number): string =>
  `value.matches('^[1-9][0-9]{0,4}$') && int(value) >= ${minimum} && int(value) <= 65535`;

const oneOf = (...allowed: readonly string[]): string => `value in [${allowed.map(quote).join(", ")}]`;

const quantity =
  "value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') && " +
  "isQuantity(value) && quantity(value).isGreaterThan(quantity('0'))";

const image = String.raw`value.matches(r'^[a-zA-Z0-9][a-zA-Z0-9._-]*(:\d{1,5})?(/[a-z0-9][a-z0-9._-]*)*(:[\w][\w.-]{0,127})?(@[a-z0-9]+([+._-][a-z0-9]+)*:[0-9a-fA-F]{32,})?$') && size(value) <= 400`;

const path = String.raw`value.matches(r"^/[A-Za-z0-9\-._~!&'()*+,;=:@%/?]*$") && size(value) <= 1024`;

type Name =
  | Exclude<keyof InjectionSettings, "version" | "resources" | "rejectInvalid" | "ownStaticPeers">
  | ResourceName;
type ResourceName = keyof InjectionSettings["resources"];

/** Every setting that the policy reads, by its name in the webhook's code. */
export const policySettings: Readonly<Record<Name, PolicySetting>> = {
  image: { key: "AGENT_IMAGE", annotation: annotations.agentImage, valid: image },
  imagePullPolicy: { key: "AGENT_IMAGE_PULL_POLICY" },
  cpuRequest: { key: "AGENT_CPU_REQUEST", annotation: annotations.agentCpuRequest, valid: quantity },
  cpuLimit: { key: "AGENT_CPU_LIMIT" },
  memoryRequest: { key: "AGENT_MEMORY_REQUEST", annotation: annotations.agentMemoryRequest, valid: quantity },
  memoryLimit: { key: "AGENT_MEMORY_LIMIT", annotation: annotations.agentMemoryLimit, valid: quantity },
  storageRequest: { key: "AGENT_EPHEMERAL_STORAGE_REQUEST" },
  storageLimit: { key: "AGENT_EPHEMERAL_STORAGE_LIMIT" },
  runAsUser: { key: "AGENT_RUN_AS_USER" },
  coreHttpPort: { key: "AGENT_CORE_HTTP_PORT", annotation: annotations.coreHttpPort, valid: port(1) },
  corePeerPort: { key: "AGENT_CORE_PEER_PORT", annotation: annotations.corePeerPort, valid: port(1) },
  healthPort: { key: "AGENT_HEALTH_PORT", annotation: annotations.healthPort, valid: port(1024) },
  pollInterval: { key: "AGENT_POLL_INTERVAL" },
  discoverySource: { key: "AGENT_DISCOVERY_SOURCE" },
  discoverySelector: { key: "AGENT_DISCOVERY_SELECTOR" },
  discoveryNamespaces: { key: "AGENT_DISCOVERY_NAMESPACES" },
  staticPeers: { key: "AGENT_STATIC_PEERS" },
  reload: {
    key: "AGENT_RELOAD",
    annotation: annotations.reload,
    valid: oneOf("auto", "http", "connect", "off"),
  },
  reloadPath: { key: "AGENT_RELOAD_PATH", annotation: annotations.reloadPath, valid: path },
  maxDialedPeers: { key: "AGENT_MAX_DIALED_PEERS" },
  dropPeers: {
    key: "AGENT_DROP_PEERS",
    annotation: annotations.dropPeers,
    valid: oneOf("never", "dead", "auto"),
  },
  readiness: { key: "AGENT_READINESS", annotation: annotations.readiness, valid: oneOf("true", "false") },
  logLevel: {
    key: "AGENT_LOG_LEVEL",
    annotation: annotations.logLevel,
    valid: oneOf("trace", "debug", "info", "warn", "error", "fatal", "silent"),
  },
  sidecarMode: { key: "SIDECAR_MODE" },
  peersNamespace: { key: "PEERS_NAMESPACE" },
  peersConfigMap: { key: "PEERS_CONFIGMAP" },
  peersLease: { key: "PEERS_LEASE" },
};
