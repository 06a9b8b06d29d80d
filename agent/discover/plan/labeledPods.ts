import { compareText } from "../../../lib/contract/Peer.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import type { ObservedNetwork } from "../read/observedNetwork.ts";
import { compareWritten, type ObservedSlice } from "../read/readEndpointSlice.ts";
import { defaultPeerPort } from "./planStellarNode.ts";

/** By pod name, slices that hold only that pod's endpoint, at its own port. */
export type SlicesByPod = ReadonlyMap<string, readonly ObservedSlice[]>;

const parts = new Memo<readonly ObservedSlice[]>();

function split(slice: ObservedSlice): readonly ObservedSlice[] {
  return parts.get(slice, [], () =>
    slice.endpoints.map((one) => ({ ...slice, port: one.port ?? slice.port, endpoints: [one] })),
  );
}

/** Splits the slices of one namespace. */
export function groupByPod(slices: readonly ObservedSlice[]): SlicesByPod {
  const byPod = new Map<string, readonly ObservedSlice[]>();
  for (const slice of slices)
    for (const part of split(slice)) {
      const pod = part.endpoints[0]?.pod;
      if (pod !== undefined) byPod.set(pod, byPod.get(pod)?.concat(part) ?? [part]);
    }
  return byPod;
}

/** Latest first: after a pod is relabeled, an older slice may still hold it. */
function compareLatest(a: ObservedSlice, b: ObservedSlice): number {
  return compareWritten(b, a) || compareText(a.name, b.name);
}

/** The network of each pod whose slices state one. A user's Service overrides the pod's own label. */
export function networksOfPods(slices: readonly ObservedSlice[]): ReadonlyMap<string, ObservedNetwork> {
  const networks = new Map<string, ObservedNetwork>();
  const ranked = slices.toSorted(
    (a, b) => Number(a.provisioned) - Number(b.provisioned) || compareLatest(a, b),
  );
  for (const { endpoints, network } of ranked) {
    if (!network) continue;
    for (const { pod } of endpoints) if (pod !== undefined && !networks.has(pod)) networks.set(pod, network);
  }
  return networks;
}

/**
 * Gives a user's slice the pods' own ports, from the provisioner's slices, if it has no peer port or only Core's
 * default. A Service without `targetPort` repeats that number whatever the pod declares.
 */
export function withPortsOfPods(slice: ObservedSlice, labeled: SlicesByPod): ObservedSlice {
  if (labeled.size === 0 || (slice.port ?? defaultPeerPort) !== defaultPeerPort) return slice;
  const endpoints = slice.endpoints.map((endpoint) => {
    const port = labeled.get(endpoint.pod ?? "")?.reduce((a, b) => (compareLatest(a, b) > 0 ? b : a)).port;
    return port === undefined || port === slice.port ? endpoint : { ...endpoint, port };
  });
  const isSame = endpoints.every((endpoint, index) => endpoint === slice.endpoints[index]);
  return isSame ? slice : { ...slice, endpoints };
}
