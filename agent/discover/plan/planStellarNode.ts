import { podsOfNode } from "../../../lib/contract/Peer.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import type { ObservedNode } from "../read/readStellarNode.ts";
import type { ObservedAddress } from "./dropStale.ts";
import { type Entry, makePeer } from "./Entry.ts";
import { findEndpoints } from "./findEndpoints.ts";
import { type Admittance, type NoEntry, checkNetwork, leaveOut } from "./omissions.ts";
import { explainExclusion } from "./CountedNamespaces.ts";
import { type AdvertisedHost, resolveAdvertisedAddress } from "./resolveAdvertisedAddress.ts";

/** Letter case is ignored. */
export function isValidator(nodeType: string | undefined): boolean {
  return nodeType?.toLowerCase() === "validator";
}

/** Core's default PEER_PORT (stellar-core 27.1, Config.cpp). */
export const defaultPeerPort = 11_625;

/**
 * A validator's StellarNode has one pod (Stellar-K8s, crd/stellar_node.rs). Its Service also selects read replicas and
 * the Jobs that make snapshots (read_pool.rs, oci_snapshot.rs).
 */
function pickValidator(
  name: string,
  found: readonly ObservedAddress[],
): readonly ObservedAddress[] | NoEntry {
  const [usual, green] = podsOfNode(name);
  const own = found.find(({ pod = usual }) => pod === usual) ?? found.find(({ pod }) => pod === green);
  return own ? [own] : leaveOut("no-address", `its Service has other pods, but not ${usual}`);
}

/**
 * The entries of one StellarNode, or why it has none. `slices` are those that show its pod. An
 * advertised address is listed even without a pod behind it. Its port is the Service's `peer` port if known. `external`
 * is the load balancer in front of its pod.
 */
export function planStellarNode(
  node: ObservedNode,
  slices: readonly ObservedSlice[],
  { counted, loopbackPeers }: Admittance,
  external: AdvertisedHost | undefined,
): readonly Entry[] | NoEntry {
  const { namespace, name, network } = node;
  if (!isValidator(node.nodeType))
    return leaveOut("not-a-validator", `its nodeType is ${JSON.stringify(node.nodeType ?? null)}`);
  const excluded = explainExclusion(counted, namespace);
  if (excluded !== undefined) return leaveOut("namespace-not-enabled", excluded);
  if (node.suspended) return leaveOut("suspended");
  if (!network) return leaveOut("no-network");
  const problem = checkNetwork(network);
  if (problem) return problem;
  const advertised = resolveAdvertisedAddress(node.advertise, external, loopbackPeers);
  if (advertised.use === "none") return advertised;
  const found = findEndpoints(slices, loopbackPeers);
  const current = "reason" in found ? found : pickValidator(name, found);
  if (advertised.use === "pod") {
    if ("reason" in current) return current;
    return current.map((behind) => {
      const { ip: host, port, pod } = behind;
      return { peer: makePeer({ namespace, name, network, host, port, pod }), behind };
    });
  }
  const behind = "reason" in current ? undefined : current[0];
  const { host, port = behind?.port ?? defaultPeerPort } = advertised;
  const address = { host, port, pod: behind?.pod, external: true };
  const hasHiddenPod = !behind && slices.some(({ endpoints }) => endpoints.length > 0);
  return [{ peer: makePeer({ namespace, name, network, ...address }), behind, hasHiddenPod }];
}
