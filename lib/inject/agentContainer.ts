import type { V1Container, V1EnvVar, V1Probe, V1SecurityContext } from "@kubernetes/client-node";
import { names } from "../contract/names.ts";
import { agentVariables } from "../contract/settings/agentVariables.ts";
import { agentIdentity } from "./agentIdentity.ts";
import type { AgentOptions } from "./agentOptions.ts";
import type { InjectionSettings } from "./injectionSettings.ts";
import { isValidator, type Pod } from "./Pod.ts";
import { findReadinessObstacle, hasMeshProxy } from "./readiness.ts";
import type { ContainerResources } from "./resources/planResources.ts";

const fields = {
  POD_NAME: "metadata.name",
  POD_NAMESPACE: "metadata.namespace",
  POD_UID: "metadata.uid",
  POD_IP: "status.podIP",
} as const;

/** Kubernetes replaces `$(NAME)` in values, and `$$` by `$`. */
function literal(value: string): string {
  return value.replaceAll("$", "$$$$");
}

/** Sets every variable, so that an image of another version can't apply other defaults. */
export function agentValues(
  pod: Pick<Pod, "metadata">,
  options: AgentOptions,
  settings: InjectionSettings,
): Readonly<Record<string, string>> {
  return {
    CORE_URL: `http://127.0.0.1:${options.coreHttpPort}`,
    CORE_PEER_PORT: String(options.corePeerPort),
    PEERS_NAMESPACE: settings.peersNamespace,
    PEERS_CONFIGMAP: settings.peersConfigMap,
    PEERS_LEASE: settings.peersLease,
    PEERS_DIR: names.peersDirectory,
    POLL_INTERVAL: settings.pollInterval,
    DISCOVERY_SOURCE: settings.discoverySource,
    DISCOVERY_SELECTOR: settings.discoverySelector,
    DISCOVERY_NAMESPACES: settings.discoveryNamespaces,
    ...(settings.staticPeers === "" ? {} : { STATIC_PEERS: settings.staticPeers }),
    ...(settings.staticPeers === "" || settings.ownStaticPeers ? {} : { STATIC_PEERS_FROM_CHART: "true" }),
    CANDIDATE: options.candidate ?? (isValidator(pod) ? "true" : "auto"),
    RELOAD: options.reload,
    RELOAD_PATH: options.reloadPath,
    MAX_DIALED_PEERS: String(settings.maxDialedPeers),
    DROP_PEERS: options.dropPeers,
    HEALTH_ADDRESS: `[::]:${options.healthPort}`,
    LOG_LEVEL: options.logLevel,
  };
}

function getsReadinessProbe(pod: Pod, { image, readiness }: AgentOptions): boolean {
  return readiness && findReadinessObstacle(pod, image) === undefined;
}

function agentEnvironment(pod: Pod, options: AgentOptions, settings: InjectionSettings): V1EnvVar[] {
  const values = agentValues(pod, options, settings);
  return [
    ...Object.entries(fields).map(([name, fieldPath]) => ({ name, valueFrom: { fieldRef: { fieldPath } } })),
    ...Object.entries(values).map(([name, value]) => ({ name, value: literal(value) })),
    ...(getsReadinessProbe(pod, options)
      ? [{ name: agentVariables.readinessProbe.variable, value: "true" }]
      : []),
  ];
}

/**
 * Set by OpenShift before it calls webhooks. Some of its constraints refuse a container that names a seccomp profile,
 * such as anyuid ("seccomp may not be set", elastic/cloud-on-k8s 6073). The others set one for the whole pod.
 */
const openshiftConstraint = "openshift.io/scc";

/** False beside a mesh's proxy, and on the node's network, where another program may have the agent's port. */
function getsLivenessProbe(pod: Pod): boolean {
  return !pod.spec.hostNetwork && !hasMeshProxy(pod);
}

/**
 * Meets Pod Security `restricted` on the container itself, whatever the pod sets. If all containers share a user, the
 * token can be readable for that user alone.
 */
function agentSecurityContext(pod: Pod, runAsUser: number): V1SecurityContext {
  return {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    readOnlyRootFilesystem: true,
    runAsNonRoot: true,
    ...agentIdentity(pod, runAsUser),
    ...(pod.metadata?.annotations?.[openshiftConstraint] === undefined
      ? { seccompProfile: { type: "RuntimeDefault" } }
      : {}),
  };
}

/**
 * Declares the port, for scrapes by its name. Not in a hostNetwork pod: there it would become a host port, and the
 * scheduler would avoid nodes where it is taken.
 */
function ports(pod: Pod, healthPort: number): Pick<V1Container, "ports"> {
  if (pod.spec.hostNetwork) return {};
  return { ports: [{ name: "agent-http", containerPort: healthPort, protocol: "TCP" }] };
}

function livenessProbe(port: number): V1Probe {
  return {
    httpGet: { path: "/healthz", port },
    initialDelaySeconds: 15,
    periodSeconds: 10,
    timeoutSeconds: 5,
    failureThreshold: 6,
  };
}

/** The path itself tolerates a slow ledger, so the probe reacts quickly: a budget counts the pod until it does. */
function readinessProbe(port: number): V1Probe {
  return {
    httpGet: { path: names.coreHealthPath, port },
    periodSeconds: 3,
    timeoutSeconds: 5,
    failureThreshold: 2,
  };
}

/**
 * The container `peer-agent`. It has no startup probe, and a readiness probe only on request: the agent must not decide
 * unasked whether the validator's pod is ready or its other containers start. Liveness reacts slowly, because a restart
 * of the agent makes the pod unready for a moment.
 */
export function agentContainer(
  pod: Pod,
  mode: "container" | "native",
  options: AgentOptions,
  settings: InjectionSettings,
  resources: ContainerResources | undefined,
): V1Container {
  return {
    name: names.container,
    image: options.image,
    imagePullPolicy: settings.imagePullPolicy,
    ...(mode === "native" ? { restartPolicy: "Always" } : {}),
    env: agentEnvironment(pod, options, settings),
    ...ports(pod, options.healthPort),
    ...(resources ? { resources } : {}),
    ...(getsLivenessProbe(pod) ? { livenessProbe: livenessProbe(options.healthPort) } : {}),
    ...(getsReadinessProbe(pod, options) ? { readinessProbe: readinessProbe(options.healthPort) } : {}),
    securityContext: agentSecurityContext(pod, settings.runAsUser),
    terminationMessagePolicy: "FallbackToLogsOnError",
    volumeMounts: [
      { name: names.peersVolume, mountPath: names.peersDirectory, readOnly: true },
      { name: names.tokenVolume, mountPath: names.tokenDirectory, readOnly: true },
    ],
  };
}
