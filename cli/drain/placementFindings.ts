import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { Finding } from "../findings/Finding.ts";
import { type DrainNetwork, listPods, type Member } from "./DrainNetwork.ts";
import { zoneLabel } from "./observeDrain.ts";

const topologyKeys = { node: "kubernetes.io/hostname", zone: zoneLabel } as const;

function nodeOf({ pod }: Member): string | undefined {
  return pod.spec?.nodeName;
}

function findCrowded(
  { margin, members, name }: DrainNetwork,
  kind: keyof typeof topologyKeys,
  placeOf: (member: Member) => string | undefined,
): readonly Finding[] {
  return [...Map.groupBy(members, placeOf)].flatMap(([place, held]): readonly Finding[] => {
    // A single validator can't be spread, and a zone with one node says nothing new.
    const parts = kind === "zone" ? new Set(held.map(nodeOf)).size : held.length;
    const loss = place !== undefined && parts > 1 && margin.lossWithout(held.map(({ key }) => key));
    if (!loss) return [];
    const cost = loss === "quorum" ? `${name} has no quorum` : `an organization of ${name} is absent`;
    const detail = `${kind} ${place} holds ${listPods(held)}, and without them ${cost}`;
    const action = `spread the validators over more ${kind}s, with topologySpreadConstraints on ${topologyKeys[kind]}`;
    return [{ severity: "note", code: "validators-concentrated", detail, action }];
  });
}

/** The nodes and zones whose failure a network would not survive. No budget helps against that. Pure. */
export function placementFindings(network: DrainNetwork, nodes: readonly KubeObject[]): readonly Finding[] {
  const zones = new Map(nodes.map(({ metadata }) => [metadata.name, metadata.labels?.[zoneLabel]]));
  return [
    ...findCrowded(network, "node", nodeOf),
    ...findCrowded(network, "zone", (member) => zones.get(nodeOf(member))),
  ];
}
