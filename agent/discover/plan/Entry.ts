import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import { isIpv4 } from "../../../lib/contract/ipv4.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { ObservedNetwork } from "../read/observedNetwork.ts";
import type { ObservedAddress } from "./dropStale.ts";
import { leaveOut } from "./omissions.ts";

interface PeerParts {
  readonly namespace: string;
  readonly name: string;
  /** IPv4 address or hostname. */
  readonly host: string;
  readonly port: number;
  readonly pod: string | undefined;
  readonly network: ObservedNetwork;
  /** The address was advertised for the outside. */
  readonly external?: boolean;
}

/** A discovered validator. It needs an IPv4 address to be an entry of peers.json. */
export function makePeer({
  namespace,
  name,
  host,
  port,
  pod,
  network,
  external = false,
}: PeerParts): AnyPeer {
  const peer = {
    name,
    namespace,
    nodeType: "Validator",
    port,
    peerString: `${host}:${port}`,
    network: network.name,
    ...(network.stated === undefined ? {} : { statedNetwork: network.stated }),
    ...(network.passphrase === undefined ? {} : { networkPassphrase: network.passphrase }),
    ...(pod === undefined ? {} : { pod }),
    ...(external && { external }),
  };
  return isIpv4(host) ? { ...peer, ip: host } : { ...peer, host };
}

/** A discovered validator. */
export interface Entry {
  readonly peer: AnyPeer;
  /** Its pod at its own address; undefined for an advertised address without a pod behind it. */
  readonly behind: ObservedAddress | undefined;
  /** Its Service has endpoints, but none with a usable address, for example only IPv6: a pod may run. */
  readonly hasHiddenPod?: boolean;
}

function keyOf({ namespace, pod, ip, port }: ObservedAddress): string {
  return `${namespace}/${pod ?? port} ${ip}`;
}

/**
 * Leaves out every pod that has Services, or StellarNodes, of two networks: either choice could be wrong. Entries of
 * one pod at two addresses don't count, because one of them is outdated (dropStale).
 */
export function omitTwoNetworks<T extends Entry>(
  entries: readonly T[],
): { readonly entries: readonly T[]; readonly omissions: readonly Omission[] } {
  if (entries.every(({ peer }) => peer.network === entries[0]?.peer.network))
    return { entries, omissions: [] };
  const networks = new Map<string, Set<string>>();
  const networksOf = ({ behind }: T): ReadonlySet<string> =>
    networks.get(behind ? keyOf(behind) : "") ?? new Set();
  for (const { behind, peer } of entries)
    if (behind) networks.set(keyOf(behind), (networks.get(keyOf(behind)) ?? new Set()).add(peer.network));
  const omissions = new Map<string, Omission>();
  for (const entry of entries) {
    const { namespace, name, pod = name } = entry.peer;
    const names = [...networksOf(entry)].sort();
    if (names.length < 2) continue;
    const detail = `${pod} is behind Services of two networks, ${names.join(" and ")}: correct the network of one`;
    omissions.set(`${namespace}/${name}`, { namespace, name, ...leaveOut("two-networks", detail) });
  }
  return {
    entries: entries.filter((entry) => networksOf(entry).size < 2),
    omissions: [...omissions.values()],
  };
}
