import type {
  DiscoveryV1EndpointPort,
  V1Endpoint,
  V1EndpointConditions,
  V1EndpointSlice,
  V1ObjectMeta,
  V1ObjectReference,
} from "@kubernetes/client-node";
import { compareText } from "../../../lib/contract/Peer.ts";
import { annotations, labels, names } from "../../../lib/contract/names.ts";
import { readList, readName, readNamespace, readRecord, readText } from "../../../lib/contract/readFields.ts";
import { port as portKind } from "../../../lib/contract/settings/settingKinds.ts";
import {
  isPortLabel,
  podPortLabel,
  provisionedPortName,
  validatorServiceNames,
  workloadPortLabel,
} from "../../../lib/contract/validatorServices.ts";
import { compareResourceVersions } from "../../../lib/kube/KubeObject.ts";
import { type ObservedNetwork, readNetwork } from "./observedNetwork.ts";

/** The metadata that says when an object was written. */
export interface Written {
  readonly resourceVersion: string | undefined;
  /** In UTC and whole seconds (Kubernetes 1.37, metav1.Time), so that it sorts as text. */
  readonly creationTimestamp: string | undefined;
}

function isInteger(resourceVersion: string): boolean {
  return compareResourceVersions(resourceVersion, "0") !== undefined;
}

/**
 * Negative if `a` was written before `b`, positive if after. Compares integer resourceVersions, otherwise
 * creationTimestamps. An object without an integer version counts as older than one with it, so that the order is
 * consistent.
 */
export function compareWritten(a: Written, b: Written): number {
  const [left, right] = [a.resourceVersion ?? "", b.resourceVersion ?? ""];
  return (
    Number(isInteger(left)) - Number(isInteger(right)) ||
    compareResourceVersions(left, right) ||
    compareText(a.creationTimestamp ?? "", b.creationTimestamp ?? "")
  );
}

export interface ObservedEndpoint {
  /**
   * The first address: all addresses of an endpoint are equivalent (Kubernetes 1.37, discovery/v1
   * Endpoint.addresses).
   */
  readonly address: string;
  /** Without conditions, an endpoint serves and does not terminate (Kubernetes 1.37, EndpointConditions). */
  readonly serving: boolean;
  readonly terminating: boolean;
  /** Name of the pod behind it, from targetRef. */
  readonly pod: string | undefined;
  /** The pod's peer port, if it is not the slice's. */
  readonly port?: number;
  /** The validator behind it in a linked cluster, from targetRef. */
  readonly validator?: { readonly namespace: string; readonly name: string };
}

/** The parts of an EndpointSlice (discovery.k8s.io/v1) that the agent uses. */
export interface ObservedSlice extends Written {
  readonly namespace: string;
  readonly name: string;
  /** Name of the slice's Service. */
  readonly service: string;
  /** True if the provisioner made that Service for the namespace's validator pods. */
  readonly provisioned: boolean;
  /** `IPv4`, `IPv6` or `FQDN`. */
  readonly addressType: string;
  /** The port on which Core accepts peers. */
  readonly port: number | undefined;
  /** From the labels of the Service, which Kubernetes copies to its slices. */
  readonly nodeType: string | undefined;
  readonly network: ObservedNetwork | undefined;
  readonly advertise: string | undefined;
  /** The linked cluster of the endpoints. Anyone may set this label; see sortByOrigin. */
  readonly linkedCluster: string | undefined;
  /** The cluster of the endpoints, if the slice belongs to a multi-cluster Service. */
  readonly sourceCluster: string | undefined;
  readonly endpoints: readonly ObservedEndpoint[];
}

/** The operator names the port `peer`; SDF's own chart names it `core-peer`. */
const peerPortNames = ["peer", "core-peer"];

/** The TCP port for peers of a slice or a Service. */
export function readPeerPort(
  ports: unknown,
  portNames: readonly string[] = peerPortNames,
): number | undefined {
  const numbers = new Map<string, number>();
  for (const item of readList(ports)) {
    const port = readRecord<DiscoveryV1EndpointPort>(item);
    const name = readText(port?.name);
    const number = port?.port;
    const tcp = (port?.protocol ?? "TCP") === "TCP";
    if (name === undefined || !tcp || typeof number !== "number" || !Number.isInteger(number)) continue;
    if (number >= 1 && number <= 65_535) numbers.set(name, number);
  }
  return portNames.map((name) => numbers.get(name)).find((number) => number !== undefined);
}

function readEndpoint(item: unknown): ObservedEndpoint | undefined {
  const endpoint = readRecord<V1Endpoint>(item);
  const address = readText(readList(endpoint?.addresses)[0]);
  if (address === undefined) return undefined;
  const conditions = readRecord<V1EndpointConditions>(endpoint?.conditions);
  const target = readRecord<V1ObjectReference>(endpoint?.targetRef);
  const targetName = readName(target?.name);
  const isLinked = target?.kind === names.linkedValidator && targetName !== undefined;
  return {
    address,
    serving: conditions?.serving !== false,
    terminating: conditions?.terminating === true,
    pod: target?.kind === "Pod" ? targetName : undefined,
    ...(isLinked && { validator: { namespace: readNamespace(target.namespace), name: targetName } }),
  };
}

/** Gives each endpoint the port that the provisioner's labels state for its pod. */
function withLabeledPorts(
  endpoints: readonly ObservedEndpoint[],
  ownLabels: Readonly<Record<string, unknown>>,
): readonly ObservedEndpoint[] {
  if (!Object.keys(ownLabels).some(isPortLabel)) return endpoints;
  return endpoints.map((endpoint) => {
    const { pod = "" } = endpoint;
    const text = readText(ownLabels[podPortLabel(pod)] ?? ownLabels[workloadPortLabel(pod)]);
    const port = text === undefined ? undefined : portKind().parse(text);
    return port === undefined ? endpoint : { ...endpoint, port };
  });
}

/**
 * The name of the slice's Service. Submariner sets the label of multi-cluster Services instead of Kubernetes' own
 * (submariner-io/lighthouse, service_endpoint_slices.go). Without its cluster ID, such a slice is the copy that
 * Submariner made of one of this cluster, to send it to others: it has no Service here. The same is true of a slice
 * outside its source namespace: Submariner's broker keeps the slices of all clusters, and may run validators itself.
 */
function readService(metadata: ReturnType<typeof readRecord<V1ObjectMeta>>): string | undefined {
  const ownLabels = readRecord(metadata?.labels);
  const home = readText(ownLabels?.[labels.submarinerNamespace]);
  if (home !== undefined && home !== metadata?.namespace) return undefined;
  const imported = readText(ownLabels?.[labels.submarinerCluster]) !== undefined;
  return (
    readName(ownLabels?.[labels.serviceName]) ??
    (imported ? readName(ownLabels?.[labels.sourceService]) : undefined)
  );
}

/**
 * Reads an EndpointSlice from the API. Never throws. Returns undefined without a name or a Service; skips endpoints
 * without an address.
 */
export function readEndpointSlice(object: unknown): ObservedSlice | undefined {
  const slice = readRecord<V1EndpointSlice>(object);
  const metadata = readRecord<V1ObjectMeta>(slice?.metadata);
  const ownLabels = readRecord(metadata?.labels);
  const name = readName(metadata?.name);
  const service = readService(metadata);
  if (name === undefined || service === undefined) return undefined;
  const sourceCluster = readText(ownLabels?.[labels.sourceCluster]);
  const provisioned =
    ownLabels?.[labels.provisionedFor] !== undefined &&
    validatorServiceNames.includes(service) &&
    sourceCluster === undefined;
  const endpoints = readList(slice?.endpoints)
    .map(readEndpoint)
    .filter((endpoint) => endpoint !== undefined);
  return {
    namespace: readNamespace(metadata?.namespace),
    name,
    service,
    provisioned,
    resourceVersion: readText(metadata?.resourceVersion),
    creationTimestamp: readText(metadata?.creationTimestamp),
    addressType: readText(slice?.addressType) ?? "",
    port: readPeerPort(slice?.ports, provisioned ? [...peerPortNames, provisionedPortName] : undefined),
    nodeType: provisioned ? undefined : readText(ownLabels?.[labels.nodeType]),
    network: readNetwork(ownLabels?.[provisioned ? labels.podNetwork : labels.network], undefined),
    advertise: readText(ownLabels?.[annotations.advertiseAddress]),
    linkedCluster: readText(ownLabels?.[labels.cluster]),
    sourceCluster,
    endpoints: provisioned ? withLabeledPorts(endpoints, ownLabels ?? {}) : endpoints,
  };
}
