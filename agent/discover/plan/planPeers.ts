import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import { comparePeers, compareText, isNamed, type NamedPeer, type Peer } from "../../../lib/contract/Peer.ts";
import type { PeerView } from "../../PeerView.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import type { LoadBalancer } from "../read/readLoadBalancer.ts";
import type { ObservedNode } from "../read/readStellarNode.ts";
import type { Entry } from "./Entry.ts";
import { fitList } from "./fitList.ts";
import { type Admittance, leaveOut, type Owner } from "./omissions.ts";
import { planCluster } from "./planCluster.ts";
import { planOtherClusters, sortByOrigin } from "./planOtherClusters.ts";

/** The input of a view. */
export interface Observation extends Admittance {
  /** Empty with source `endpointslices`, and without the CRD. */
  readonly nodes: readonly ObservedNode[];
  readonly slices: readonly ObservedSlice[];
  /**
   * The slices whose endpoints are validators without a StellarNode; the others only give addresses to
   * StellarNodes.
   */
  readonly selected: ReadonlySet<ObservedSlice>;
  /** Empty if no validator advertises one. */
  readonly loadBalancers: readonly LoadBalancer[];
  readonly staticPeers: readonly Peer[];
  /** The namespace of the list and of the slices of linked clusters. */
  readonly peersNamespace: string;
  /** The agent's namespace. */
  readonly ownNamespace: string;
}

/** The values of a ConfigMap may take 1 MiB (Kubernetes 1.37, ValidateConfigMap), including the revision. */
export const maxListBytes = 1024 * 1024 - 1024;

function compareOwners(a: Owner, b: Owner): number {
  return compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}

function omitName({ namespace, name, host }: NamedPeer): Omission {
  const detail = `its load balancer has only a hostname, ${host}: agents dial it, but the list can't have it`;
  return { namespace, name, ...leaveOut("hostname-only", detail) };
}

/**
 * The pods' own addresses, where others are advertised. If several validators claim an address, including those
 * `elsewhere`, it belongs to the one in the agent's namespace, or to none. Validators of this cluster without a pod
 * don't count, because no Core of theirs runs.
 */
function findPodAddresses(
  entries: readonly Entry[],
  elsewhere: readonly Peer[],
  ownNamespace: string,
): ReadonlyMap<string, string> {
  if (!entries.some(({ peer }) => peer.external)) return new Map();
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
 * Derives the list, and a reason for each StellarNode, Service or pod that is not in it. The order of the input does
 * not matter. Peers are in document order, omissions are sorted by namespace and name. Only counted namespaces are
 * considered, besides linked clusters; static peers always count, even if another entry claims their address. If the
 * list is too large for a ConfigMap, fitList cuts it.
 */
export function planPeers(observation: Observation): PeerView {
  const { slices, staticPeers } = observation;
  const byOrigin = sortByOrigin(slices, observation.peersNamespace);
  const own = planCluster({ ...observation, slices: byOrigin.own });
  const others = planOtherClusters(byOrigin, own.entries, observation);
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
