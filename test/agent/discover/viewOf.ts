import type { Peer } from "../../../lib/contract/Peer.ts";
import type { CountedNamespaces } from "../../../agent/discover/plan/CountedNamespaces.ts";
import { planPeers } from "../../../agent/discover/plan/planPeers.ts";
import { readEndpointSlice } from "../../../agent/discover/read/readEndpointSlice.ts";
import { readLoadBalancer } from "../../../agent/discover/read/readLoadBalancer.ts";
import { readStellarNode } from "../../../agent/discover/read/readStellarNode.ts";
import type { PeerView } from "../../../agent/PeerView.ts";

/** Builds discovery's picture from API objects in all namespaces. Without `nodes`, the source is `endpointslices`. */
export function viewOf(observed: {
  readonly nodes?: readonly unknown[];
  readonly slices?: readonly unknown[];
  readonly counted?: CountedNamespaces;
  readonly staticPeers?: readonly Peer[];
  readonly loopbackPeers?: boolean;
  readonly peersNamespace?: string;
  readonly ownNamespace?: string;
  readonly services?: readonly unknown[];
}): PeerView {
  return planPeers({
    nodes: observed.nodes?.map(readStellarNode).filter((node) => node !== undefined),
    slices: (observed.slices ?? []).map(readEndpointSlice).filter((slice) => slice !== undefined),
    loadBalancers: (observed.services ?? []).map(readLoadBalancer).filter((each) => each !== undefined),
    counted: observed.counted ?? { which: "all" },
    loopbackPeers: observed.loopbackPeers ?? false,
    staticPeers: observed.staticPeers ?? [],
    peersNamespace: observed.peersNamespace ?? "stellar-system",
    ownNamespace: observed.ownNamespace ?? "",
  });
}
