import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import { type OmissionReason, omissionReasons } from "../../../lib/contract/status/statusCodes.ts";
import type { PeerView } from "../../PeerView.ts";
import type { ObservedNetwork } from "../read/observedNetwork.ts";
import type { CountedNamespaces } from "./CountedNamespaces.ts";

/** Why a validator has no entry in the list. */
export type NoEntry = Pick<Omission, "reason" | "detail">;

export function leaveOut(reason: OmissionReason, detail: string = omissionReasons[reason]): NoEntry {
  return { reason, detail };
}

/** What an omission is about: a StellarNode or a Service. */
export type Owner = Pick<Omission, "namespace" | "name">;

export interface Gathered<T> {
  readonly entries: readonly T[];
  readonly omissions: readonly Omission[];
}

/** Separates entries and omissions. */
export function gather<T>(plans: readonly (readonly [Owner, readonly T[] | NoEntry])[]): Gathered<T> {
  const entries: T[] = [];
  const omissions: Omission[] = [];
  for (const { 0: owner, 1: plan } of plans) {
    if ("reason" in plan) omissions.push({ namespace: owner.namespace, name: owner.name, ...plan });
    else entries.push(...plan);
  }
  return { entries, omissions };
}

const maxNetworkName = 253;

const maxPassphrase = 1024;

/** Enforces the limits of the schema of peers.json, so that one invalid network does not spoil the document. */
export function checkNetwork({ name, stated = "", passphrase = "" }: ObservedNetwork): NoEntry | undefined {
  if (Math.max(name.length, stated.length) > maxNetworkName)
    return leaveOut("bad-network", `its network's name is longer than ${maxNetworkName} characters`);
  if (passphrase.length > maxPassphrase)
    return leaveOut("bad-network", `its network's passphrase is longer than ${maxPassphrase} characters`);
  return undefined;
}

/** Which validators may be listed. */
export interface Admittance {
  readonly counted: CountedNamespaces;
  /** Allow loopback addresses, for validators that share one machine. */
  readonly loopbackPeers: boolean;
}

/** Explains an empty list if the cluster is the reason: no validator has an IPv4 address, which Core requires. */
export function explainNobody({
  peers,
  omissions,
}: Pick<PeerView, "peers" | "omissions">): string | undefined {
  const without = omissions.filter(({ reason }) => reason === "ipv6-only").length;
  if (peers.length > 0 || without === 0) return undefined;
  return `ipv6-only: none of ${without} validators can be listed, because Core needs IPv4 addresses and none has one; use a dual-stack cluster and Services with ipFamilyPolicy PreferDualStack, or advertise IPv4 addresses`;
}

/** Number of items for each key, in order of first appearance. */
export function countBy<T>(items: readonly T[], keyOf: (item: T) => string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const item of items) counts.set(keyOf(item), (counts.get(keyOf(item)) ?? 0) + 1);
  return counts;
}

/** A sample of at most `limit` omissions, spread evenly across namespaces, so that no namespace hides another. */
export function sampleOmissions(omissions: readonly Omission[], limit: number): readonly Omission[] {
  if (omissions.length <= limit) return omissions;
  const counts = new Map<string, number>();
  const ranked = omissions.map((omission) => {
    const rank = counts.get(omission.namespace) ?? 0;
    counts.set(omission.namespace, rank + 1);
    return { omission, rank };
  });
  const sample = ranked.toSorted((a, b) => a.rank - b.rank).slice(0, limit);
  const taken = new Set(sample.map(({ omission }) => omission));
  return omissions.filter((omission) => taken.has(omission));
}
