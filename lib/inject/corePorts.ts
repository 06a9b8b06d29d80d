import { annotations } from "../contract/names.ts";
import { port } from "../contract/settings/settingKinds.ts";
import { isValidator, type PodContainer, type PodMetadata } from "./Pod.ts";

export interface CorePorts {
  /** Core's HTTP_PORT. */
  readonly coreHttpPort: number;
  /** Core's PEER_PORT. */
  readonly corePeerPort: number;
}

/** The fields of a pod that determine Core's ports. */
export interface PodWithPorts {
  readonly metadata?: Pick<PodMetadata, "labels" | "annotations"> | null | undefined;
  readonly spec?: { readonly containers?: readonly Pick<PodContainer, "ports">[] | undefined } | undefined;
}

/** Names of container ports: in SDF's charts, and in the operator's validators. On Horizon, `http` is not Core's. */
export const portNames = {
  chart: { http: "core", peer: "core-peer" },
  validator: { http: "http", peer: "peer" },
} as const;

/**
 * Core's own defaults. The operator declares them whatever Core's configuration says, so they don't override the
 * installation's defaults.
 */
export const standardPorts = { http: 11_626, peer: 11_625 } as const;

function findPort(containers: readonly Pick<PodContainer, "ports">[], name: string): number | undefined {
  const found = containers
    .flatMap(({ ports }) => ports ?? [])
    .find((one) => one.name === name && (one.protocol ?? "TCP") === "TCP");
  return typeof found?.containerPort === "number" ? port().parse(String(found.containerPort)) : undefined;
}

/** For each of Core's ports, the other one and the annotation that sets that. */
export const otherPort = {
  http: { other: "peer", annotation: annotations.corePeerPort },
  peer: { other: "http", annotation: annotations.coreHttpPort },
} as const;

/**
 * Whether the pod declares Core's standard port, and not as Core's other port. That is better evidence than the names
 * `http` and `peer`, which any program may use.
 */
function declaresStandard(pod: PodWithPorts, which: "http" | "peer"): boolean {
  const { other, annotation } = otherPort[which];
  const otherNames = new Set<unknown>([portNames.chart[other], portNames.validator[other]]);
  if (pod.metadata?.annotations?.[annotation]?.trim() === String(standardPorts[which])) return false;
  return (pod.spec?.containers ?? [])
    .flatMap(({ ports }) => ports ?? [])
    .some(
      ({ name, containerPort, protocol }) =>
        containerPort === standardPorts[which] && (protocol ?? "TCP") === "TCP" && !otherNames.has(name),
    );
}

function declaredPorts(pod: PodWithPorts): Record<"http" | "peer", number | undefined> {
  const { chart, validator } = portNames;
  const containers = pod.spec?.containers ?? [];
  const withPeer = isValidator({ metadata: pod.metadata })
    ? containers.filter((container) => findPort([container], validator.peer) !== undefined)
    : [];
  const find = (which: "http" | "peer"): number | undefined => {
    const found =
      findPort(containers, chart[which]) ??
      (declaresStandard(pod, which) ? undefined : findPort(withPeer, validator[which]));
    return found === standardPorts[which] ? undefined : found;
  };
  return { http: find("http"), peer: find("peer") };
}

/**
 * Core's ports in a pod: from its annotations, then from the ports that its containers declare, then the defaults. An
 * invalid annotation counts as absent. So does a declared port that is Core's other port, as in a pod that names its
 * peer port `core`.
 */
export function corePortsOf(pod: PodWithPorts, defaults: CorePorts): CorePorts {
  const annotated = (name: string): number | undefined =>
    port().parse(pod.metadata?.annotations?.[name]?.trim() ?? "");
  const [http, peer] = [annotated(annotations.coreHttpPort), annotated(annotations.corePeerPort)];
  const declared = declaredPorts(pod);
  const declaredHttp =
    declared.http === (peer ?? declared.peer ?? defaults.corePeerPort) ? undefined : declared.http;
  const coreHttpPort = http ?? declaredHttp ?? defaults.coreHttpPort;
  const declaredPeer = declared.peer === coreHttpPort ? undefined : declared.peer;
  return { coreHttpPort, corePeerPort: peer ?? declaredPeer ?? defaults.corePeerPort };
}
