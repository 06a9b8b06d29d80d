import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import { comparePeers, type Peer, tenantOf } from "../../../lib/contract/Peer.ts";
import { withStatedName } from "../../../lib/contract/formerList.ts";
import { networkKeys, peerBytes } from "../../../lib/contract/renderPeers.ts";

interface FittedList {
  readonly peers: readonly Peer[];
  readonly omissions: readonly Omission[];
}

interface Entry {
  readonly peer: Peer;
  readonly bytes: number;
}

/** A tenant with its entries. */
interface TenantGroup {
  readonly tenant: string;
  readonly entries: readonly Entry[];
  readonly bytes: number;
}

/** Maximum bytes of a list besides its entries: brackets, and the digits of `peer_count`. */
const listOverhead = 16;

/** Maximum bytes of an entry's JSON besides its texts: keys, punctuation and port. */
const entryOverhead = 190;

/**
 * The size that counts for a peer: its bytes, or twice the bytes of its network's keys if that is more. ConfigMap
 * limits ignore keys, but with a long network name for each validator, the object would exceed etcd's limit of 1.5
 * MiB (etcd 3.6, --max-request-bytes; seen with 1 MiB of values and 4,140 keys of 119 characters, the maximum).
 */
function costOf(peer: Peer): number {
  const costs = [...new Set([peer, withStatedName(peer)])].map((named) =>
    Math.max(peerBytes(named), 2 * networkKeys(named).length * (Math.min(named.network.length, 100) + 30)),
  );
  return Math.max(...costs);
}

/** An upper bound of the cost without rendering: a character takes at most six bytes in JSON. */
function maxCostOf({
  name,
  namespace,
  nodeType,
  network,
  statedNetwork = "",
  networkPassphrase,
  pod,
  cluster,
  ip,
  peerString,
}: Peer): number {
  const texts = name.length + namespace.length + nodeType.length + network.length + statedNetwork.length;
  const known = (networkPassphrase?.length ?? 0) + (pod?.length ?? 0) + (cluster?.length ?? 0);
  return 6 * (texts + known) + ip.length + 5 * (peerString.length + 1) + entryOverhead;
}

function sum<T>(items: readonly T[], bytesOf: (item: T) => number): number {
  return items.reduce((total, item) => total + bytesOf(item), 0);
}

/** Smallest first. */
function groupByTenant(entries: readonly Entry[]): readonly TenantGroup[] {
  const groups = Map.groupBy(entries, ({ peer }) => tenantOf(peer));
  const tenants = [...groups].map(([tenant, entries]) => {
    return { tenant, entries, bytes: sum(entries, ({ bytes }) => bytes) };
  });
  return tenants.sort((a, b) => a.bytes - b.bytes);
}

/** Number of leading entries that fit into the share. The first entry may exceed it if enough bytes are left. */
function countFitting(entries: readonly Entry[], share: number, left: number): number {
  let bytes = 0;
  const beyond = entries.findIndex((entry, index) => {
    bytes += entry.bytes;
    return bytes > (index === 0 ? left : share);
  });
  return beyond === -1 ? entries.length : beyond;
}

function omit(group: TenantGroup, { name, namespace }: Peer, share: number): Omission {
  const owner = group.tenant.endsWith("/") ? "its cluster needs" : "its namespace needs";
  const subject = group.tenant === "" ? "the static peers need" : owner;
  const detail = `${subject} ${group.bytes} bytes of the list and may use ${Math.max(share, 0)}`;
  return { namespace, name, reason: "list-full", detail };
}

function cut(entries: readonly Entry[], space: number): FittedList {
  const tenants = groupByTenant(entries);
  const kept: Peer[] = [];
  const omissions: Omission[] = [];
  let left = space;
  for (const [index, group] of tenants.entries()) {
    const share = Math.floor(left / (tenants.length - index));
    const count = countFitting(group.entries, share, left);
    const fitting = group.entries.slice(0, count);
    left -= sum(fitting, ({ bytes }) => bytes);
    for (const { peer } of fitting) kept.push(peer);
    for (const { peer } of group.entries.slice(count)) omissions.push(omit(group, peer, share));
  }
  return { peers: kept.sort(comparePeers), omissions };
}

/**
 * Cuts the list to `maxBytes` of ConfigMap values and omits the rest as `list-full`. Returns the same array if
 * everything fits. The result depends only on the set of peers, so all agents cut alike.
 *
 * The space is shared fairly between namespaces, from the smallest to the largest; the static peers and each linked
 * cluster count as one namespace. Each may use an equal part of what is left, and keeps its first entries in document
 * order. The largest namespaces are cut first: one within its fair share loses nothing, and no namespace can take space
 * from a smaller one. If a share is too small for any entry, namespaces keep their first entry while space is left.
 */
export function fitList(peers: readonly Peer[], maxBytes: number): FittedList {
  const space = maxBytes - listOverhead;
  if (sum(peers, maxCostOf) <= space) return { peers, omissions: [] };
  const entries = peers.map((peer) => ({ peer, bytes: costOf(peer) }));
  if (sum(entries, ({ bytes }) => bytes) <= space) return { peers, omissions: [] };
  return cut(
    entries.toSorted((a, b) => comparePeers(a.peer, b.peer)),
    space,
  );
}
