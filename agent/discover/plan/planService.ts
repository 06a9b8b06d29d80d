import { unknownNetwork as unknownName } from "../../../lib/contract/networks.ts";
import { compareText } from "../../../lib/contract/Peer.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import { type ObservedSlice, compareWritten } from "../read/readEndpointSlice.ts";
import type { LoadBalancer } from "../read/readLoadBalancer.ts";
import type { ObservedNetwork } from "../read/observedNetwork.ts";
import type { ObservedAddress } from "./dropStale.ts";
import { type Entry, makePeer } from "./Entry.ts";
import { findEndpoints } from "./findEndpoints.ts";
import { type Admittance, type NoEntry, checkNetwork, leaveOut } from "./omissions.ts";
import { explainExclusion } from "./CountedNamespaces.ts";
import { isValidator } from "./planStellarNode.ts";
import { resolveAdvertisedAddress } from "./resolveAdvertisedAddress.ts";

/** An entry with its evidence, because another Service may show the same pod. */
export interface ServiceEntry extends ObservedAddress, Entry {}

/** The network of a validator for which nothing states one. */
export const unknownNetwork: ObservedNetwork = { name: unknownName };

/** By Service, latest first. */
function compareSlices(a: ObservedSlice, b: ObservedSlice): number {
  return (
    compareText(a.namespace, b.namespace) ||
    compareText(a.service, b.service) ||
    compareWritten(b, a) ||
    compareText(a.name, b.name)
  );
}

/** Groups by `namespace/service`, latest slices first. */
export function groupByService(slices: readonly ObservedSlice[]): Map<string, ObservedSlice[]> {
  return Map.groupBy([...slices].sort(compareSlices), ({ namespace, service }) => `${namespace}/${service}`);
}

function first<T>(
  slices: readonly ObservedSlice[],
  pick: (slice: ObservedSlice) => T | undefined,
): T | undefined {
  return slices.map(pick).find((value) => value !== undefined);
}

/**
 * Chooses the pod behind the Service's advertised address, which can lead to only one validator. It takes the first
 * pod by name, so that all agents agree whatever the pods' addresses are.
 */
function chooseAdvertised(found: readonly ObservedAddress[]): ObservedAddress | undefined {
  const [name] = found.flatMap(({ pod }) => pod ?? []).sort();
  return found.find(({ pod }) => pod === name);
}

/** A label has no passphrase, so the names alone identify a network. */
const entries = new Memo<ServiceEntry>();

/**
 * The entries of one Service, or why it has none. The slices must come latest first, because an old slice may carry
 * outdated labels of the Service. Each entry is named after its pod, or after the Service if there is no pod (slices
 * written by hand). A Service without the label `stellar.org/node-type` was selected by other labels and counts as a
 * validator. Without the label `stellar-network`, each pod is on the network that `networkOfPod` knows for it.
 */
export function planService(
  slices: readonly ObservedSlice[],
  { counted, loopbackPeers }: Admittance,
  balancer: LoadBalancer | undefined,
  networkOfPod: (pod: string) => ObservedNetwork | undefined = () => undefined,
): readonly ServiceEntry[] | NoEntry {
  const { namespace, service } = slices[0] ?? { namespace: "", service: "" };
  const nodeType = first(slices, (slice) => slice.nodeType);
  if (nodeType !== undefined && !isValidator(nodeType))
    return leaveOut("not-a-validator", `its label stellar.org/node-type is ${JSON.stringify(nodeType)}`);
  const excluded = explainExclusion(counted, namespace);
  if (excluded !== undefined) return leaveOut("namespace-not-enabled", excluded);
  const stated = first(slices, (slice) => slice.network);
  const problem = stated && checkNetwork(stated);
  if (problem) return problem;
  const advertised = resolveAdvertisedAddress(
    first(slices, (slice) => slice.advertise),
    balancer,
    loopbackPeers,
  );
  if (advertised.use === "none") return advertised;
  const found = findEndpoints(slices, loopbackPeers);
  if ("reason" in found) return found;
  const chosen = advertised.use === "host" && chooseAdvertised(found);
  return found.map((behind) => {
    const { pod } = behind;
    const external = advertised.use === "host" && behind === chosen;
    const network = stated ?? networkOfPod(pod ?? "") ?? unknownNetwork;
    const host = external ? advertised.host : behind.ip;
    const port = (external ? advertised.port : undefined) ?? behind.port;
    return entries.get(behind, [host, port, external, network.name, network.stated], () => {
      const peer = makePeer({ namespace, name: pod ?? service, network, host, port, pod, external });
      return { ...behind, ip: host, port, advertised: external, peer, behind };
    });
  });
}
