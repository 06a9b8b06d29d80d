import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import {
  comparePeers,
  compareText,
  isNamed,
  type NamedPeer,
  type Peer,
  podsOfNode,
} from "../../../lib/contract/Peer.ts";
import type { Picture } from "../../Picture.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import type { LoadBalancer } from "../read/readLoadBalancer.ts";
import type { ObservedNode } from "../read/readStellarNode.ts";
import { dropStale } from "./dropStale.ts";
import { type Entry, omitTwoNetworks } from "./Entry.ts";
import { fitList, limitSlices } from "./fitList.ts";
import {
  type Admittance,
  explainExclusion,
  gather,
  type Gathered,
  leaveOut,
  type Owner,
} from "./omissions.ts";
import { planOtherClusters, sortByOrigin } from "./planOtherClusters.ts";
import { groupByService, planService } from "./planService.ts";
import { planStellarNode } from "./planStellarNode.ts";
import { isExternal } from "./resolveAdvertisedAddress.ts";

/** The input of a picture. */
export interface Observation extends Admittance {
  /** Undefined with source `endpointslices`. */
  readonly nodes: readonly ObservedNode[] | undefined;
  readonly slices: readonly ObservedSlice[];
  /** Empty if no validator advertises one. */
  readonly loadBalancers: readonly LoadBalancer[];
  readonly staticPeers: readonly Peer[];
  /** Where the list is, and the slices of linked clusters. */
  readonly peersNamespace: string;
  /** The agent's. */
  readonly ownNamespace: string;
}

/** The values of a ConfigMap may take 1 MiB (Kubernetes 1.37, ValidateConfigMap), including the revision. */
export const maxListBytes = 1024 * 1024 - 1024;

function compareOwners(a: Owner, b: Owner): number {
  return compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}

function podsOf(slices: readonly ObservedSlice[]): readonly string[] {
  return slices.flatMap(({ endpoints }) => endpoints.flatMap(({ pod }) => pod ?? []));
}

/**
 * Finds the load balancer in front of a StellarNode's pods, the first by name. The operator's own Service has none, so
 * it may be that of any Service with the same pod.
 */
function balancerFinder(
  slices: readonly ObservedSlice[],
  balancers: readonly LoadBalancer[],
): (node: Owner) => LoadBalancer | undefined {
  const services = groupByService(balancers.length > 0 ? slices : []);
  const byService = new Map<string, LoadBalancer>();
  const byPod = new Map<string, LoadBalancer>();
  // The last one counts.
  for (const balancer of balancers.toSorted((a, b) => compareText(b.service, a.service))) {
    const { namespace, service } = balancer;
    byService.set(`${namespace}/${service}`, balancer);
    for (const pod of podsOf(services.get(`${namespace}/${service}`) ?? []))
      byPod.set(`${namespace}/${pod}`, balancer);
  }
  return ({ namespace, name }) => {
    const own = podsOfNode(name).map((pod) => byPod.get(`${namespace}/${pod}`));
    return [byService.get(`${namespace}/${name}`), ...own]
      .filter((balancer) => balancer !== undefined)
      .sort((a, b) => compareText(a.service, b.service))[0];
  };
}

/** Slices of Services with a peer port, with a single endpoint each, by the `namespace/pod` that it leads to. */
function groupByPod(slices: readonly ObservedSlice[]): ReadonlyMap<string, readonly ObservedSlice[]> {
  const single = slices
    .filter(({ port }) => port !== undefined)
    .flatMap((slice) => slice.endpoints.map((one) => ({ ...slice, endpoints: [one] })));
  return Map.groupBy(single, ({ endpoints: [one], namespace }) => `${namespace}/${one?.pod ?? ""}`);
}

/**
 * Finds the slices that show a StellarNode's pod: those of the Service with its name, otherwise of any in its namespace.
 * The operator makes the former only for validators that were suspended once, or are upgraded blue/green (Stellar-K8s
 * 7397825, reconciler.rs and blue_green_core.rs).
 */
function sliceFinder(slices: readonly ObservedSlice[]): (node: Owner) => readonly ObservedSlice[] {
  const services = groupByService(slices);
  let byPod: ReturnType<typeof groupByPod> | undefined;
  return ({ namespace, name }) => {
    const own = services.get(`${namespace}/${name}`) ?? [];
    const pods: readonly string[] = podsOfNode(name);
    const isShown = own.some(
      ({ addressType, endpoints, port }) =>
        addressType === "IPv4" &&
        port !== undefined &&
        endpoints.some(({ pod }) => pod === undefined || pods.includes(pod)),
    );
    if (isShown) return own;
    const shown = (byPod ??= groupByPod(slices));
    return [...own, ...pods.flatMap((pod) => shown.get(`${namespace}/${pod}`) ?? [])];
  };
}

function planNodes(nodes: readonly ObservedNode[], observation: Observation): Gathered<Entry> {
  const { counted, loadBalancers, slices } = observation;
  const findSlices = sliceFinder(slices);
  const counts = ({ namespace }: Pick<Owner, "namespace">): boolean =>
    explainExclusion(counted, namespace) === undefined;
  const findBalancer = balancerFinder(slices, loadBalancers.filter(counts));
  const plans = nodes.map((node) => {
    const balancer = isExternal(node.advertise) && findBalancer(node);
    const external = balancer || (node.externalIp === undefined ? undefined : { host: node.externalIp });
    return [node, planStellarNode(node, findSlices(node), observation, external)] as const;
  });
  const gathered = gather(plans);
  const { entries, omissions } = omitTwoNetworks(gathered.entries);
  return { entries, omissions: [...gathered.omissions, ...omissions] };
}

/** A pod behind two Services is one validator. */
function planServices(observation: Observation): Gathered<Entry> {
  const balancers = new Map(
    observation.loadBalancers.map((each) => [`${each.namespace}/${each.service}`, each]),
  );
  const limited = limitSlices(observation.slices, observation.counted);
  const plans = [...groupByService(limited.entries)].map(([key, group]) => {
    const { namespace, service: name } = group[0] ?? { namespace: "", service: "" };
    return [{ namespace, name }, planService(group, observation, balancers.get(key))] as const;
  });
  const gathered = gather(plans);
  const { entries, omissions } = omitTwoNetworks(gathered.entries);
  return {
    entries: dropStale(entries),
    omissions: [...limited.omissions, ...gathered.omissions, ...omissions],
  };
}

function omitName({ namespace, name, host }: NamedPeer): Omission {
  const detail = `its load balancer has only a hostname, ${host}: agents dial it, but the list can't have it`;
  return { namespace, name, ...leaveOut("hostname-only", detail) };
}

/**
 * The pods' own addresses, where others are advertised. An address that several validators claim is that of the agent's
 * own namespace, otherwise nobody's, also if some of them are `elsewhere`. Validators of this cluster without a pod
 * don't count, because no Core of theirs runs.
 */
function findPodAddresses(
  entries: readonly Entry[],
  elsewhere: readonly Peer[],
  ownNamespace: string,
): ReadonlyMap<string, string> {
  const others = elsewhere.map((peer): Entry => ({ peer, behind: undefined }));
  const running = entries.filter(({ behind, hasHiddenPod }) => behind ?? hasHiddenPod);
  const claims = Map.groupBy([...running, ...others], ({ peer }) => peer.peerString);
  const addresses = [...claims].flatMap(([peerString, claimants]) => {
    const own = claimants.filter(({ behind, peer }) => behind && peer.namespace === ownNamespace);
    const [first, second] = own.length > 0 ? own : claimants;
    const address = first?.behind && !second ? `${first.behind.ip}:${first.behind.port}` : peerString;
    return address === peerString ? [] : [[peerString, address] as const];
  });
  return new Map(addresses);
}

/**
 * Derives the list, and a reason for each StellarNode or Service that is not in it. The order of the input does not
 * matter. Peers are in document order, omissions are sorted by namespace and name. Only counted namespaces are
 * considered, besides linked clusters; static peers always count, even if another entry claims their address. If the
 * list is too large for a ConfigMap, fitList cuts it.
 */
export function planPeers(observation: Observation): Picture {
  const { nodes, slices, staticPeers } = observation;
  const byOrigin = sortByOrigin(slices, observation.peersNamespace);
  const local = { ...observation, slices: byOrigin.own };
  const own = nodes ? planNodes(nodes, local) : planServices(local);
  const labeledOnly = nodes !== undefined;
  const others = planOtherClusters(byOrigin, own.entries, { ...observation, labeledOnly });
  const found = own.entries.map(({ peer }) => peer);
  const named = found.filter(isNamed).sort(comparePeers);
  const elsewhere = [...others.entries, ...staticPeers];
  const listed = [...found.filter((peer) => !isNamed(peer)), ...elsewhere];
  const fitted = fitList(listed.sort(comparePeers), maxListBytes);
  const omissions = [...own.omissions, ...others.omissions, ...named.map(omitName), ...fitted.omissions];
  return {
    peers: fitted.peers,
    named,
    podAddresses: findPodAddresses(own.entries, elsewhere, observation.ownNamespace),
    ...(observation.counted.which === "own" && { confinedTo: observation.counted.name }),
    omissions: omissions.sort(compareOwners),
  };
}
