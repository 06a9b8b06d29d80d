import { addressFault, isIpv4 } from "../../../lib/contract/ipv4.ts";
import { type Peer, comparePeers, entryKey, isNamed, tenantOf } from "../../../lib/contract/Peer.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import { type Entry, makePeer } from "./Entry.ts";
import { limitSlices } from "./limitSlices.ts";
import { type Admittance, type Gathered, gather } from "./omissions.ts";
import { groupByService, planService } from "./planService.ts";
import { isValidator } from "./planStellarNode.ts";

interface SlicesByOrigin {
  readonly own: readonly ObservedSlice[];
  /** Of linked clusters, written by the provisioner. */
  readonly linked: readonly ObservedSlice[];
  /** Of multi-cluster Services. */
  readonly imported: readonly ObservedSlice[];
}

/**
 * Separates the slices of other clusters. The label of linked clusters counts only beside the list, where an admission
 * policy lets nobody but the provisioner write it.
 */
export function sortByOrigin(slices: readonly ObservedSlice[], peersNamespace: string): SlicesByOrigin {
  const isLinked = (slice: ObservedSlice): boolean =>
    slice.linkedCluster !== undefined && slice.namespace === peersNamespace;
  const groups = Map.groupBy(slices, (slice) =>
    isLinked(slice) ? "linked" : slice.sourceCluster === undefined ? "own" : "imported",
  );
  const of = (origin: keyof SlicesByOrigin): readonly ObservedSlice[] => groups.get(origin) ?? [];
  return { own: of("own"), linked: of("linked"), imported: of("imported") };
}

/** The provisioner has chosen them, so their namespaces do not matter. */
function planLinked(slice: ObservedSlice, loopbackPeers: boolean): readonly Peer[] {
  const { linkedCluster: cluster, network, port } = slice;
  if (cluster === undefined || !network || port === undefined) return [];
  return slice.endpoints
    .filter(({ address }) => isIpv4(address) && addressFault(address, loopbackPeers) === undefined)
    .map(({ address: host, validator = { namespace: "", name: `${host}:${port}` } }) =>
      makePeer({ ...validator, host, port, pod: undefined, network }),
    )
    .filter((peer) => !isNamed(peer))
    .map((peer) => ({ ...peer, cluster }));
}

/**
 * Plans the slices of another cluster like local ones. Their labels are this cluster's (Cilium) or the other's
 * (Submariner), and their addresses are the right ones, so `advertise-address` is ignored.
 */
function planImported(
  cluster: string,
  slices: readonly ObservedSlice[],
  admittance: Admittance,
): Gathered<Peer> {
  const groups = [...groupByService(slices).values()];
  const { entries, omissions } = gather(
    groups.map((group) => {
      const { namespace, service: name } = group[0] ?? { namespace: "", service: "" };
      const plain = group.map((slice) => ({ ...slice, advertise: undefined }));
      return [{ namespace, name }, planService(plain, admittance, undefined)];
    }),
  );
  const peers = entries.map(({ peer }) => peer).filter((peer) => !isNamed(peer));
  return {
    entries: peers.map(({ pod: _pod, ...peer }) => ({ ...peer, cluster, imported: true })),
    omissions,
  };
}

/** The addresses of a validator's pod and of its entry, each with its namespace. */
function addressesOf({ behind, peer: { namespace, peerString } }: Entry): readonly string[] {
  const own = `${namespace} ${peerString}`;
  return behind ? [own, `${namespace} ${behind.ip}:${behind.port}`] : [own];
}

/**
 * The validators of other clusters. Each tenant (tenantOf) has an address once for a network, whatever others claim.
 * Multi-cluster Services also show the endpoints of this cluster: such an endpoint is skipped if its namespace has it
 * among the `own` entries, or if a linked cluster lists it under the same names. The slices of these Services
 * must be `selected`, or labeled as a validator's.
 */
export function planOtherClusters(
  { imported, linked }: SlicesByOrigin,
  own: readonly Entry[],
  admittance: Admittance & { readonly selected: ReadonlySet<ObservedSlice> },
): Gathered<Peer> {
  if (imported.length + linked.length === 0) return { entries: [], omissions: [] };
  const validators = imported.filter((slice) =>
    slice.nodeType === undefined ? admittance.selected.has(slice) : isValidator(slice.nodeType),
  );
  const limited = limitSlices(validators, admittance.counted);
  const clusters = Map.groupBy(limited.entries, ({ sourceCluster = "" }) => sourceCluster);
  const plans = [...clusters].map(([cluster, slices]) => planImported(cluster, slices, admittance));
  const mirrored = linked.flatMap((slice) => planLinked(slice, admittance.loopbackPeers));
  const taken = new Set(own.flatMap(addressesOf));
  const known = new Set(mirrored.map(entryKey));
  const others = plans
    .flatMap(({ entries }) => entries)
    .filter((peer) => !taken.has(`${peer.namespace} ${peer.peerString}`) && !known.has(entryKey(peer)));
  // The last one counts.
  const all = [...others, ...mirrored].sort(comparePeers);
  const byPlace = new Map(all.map((peer) => [`${tenantOf(peer)} ${peer.peerString} ${peer.network}`, peer]));
  return {
    entries: [...byPlace.values()],
    omissions: [limited, ...plans].flatMap(({ omissions }) => omissions),
  };
}
