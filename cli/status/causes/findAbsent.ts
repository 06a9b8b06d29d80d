import { keysOf } from "../../../lib/contract/QuorumSet.ts";
import type { AgentReport } from "../readAgentReport.ts";
import { type Cores, namespaceOf } from "./Cores.ts";

/** Cores of one network, by `namespace/pod`. */
export type Group = readonly (readonly [pod: string, report: AgentReport])[];

export interface Absent {
  /** By pod where it is known, else by public key. */
  readonly missing: readonly string[];
  /** The other members of the quorum sets that are none of the group's Cores. */
  readonly unseen: readonly string[];
}

/**
 * The validators that a group of Cores lacks. Core's word is not enough: it counts a validator as agreeing until two
 * ledgers have begun without it (SCP::getState, v27.1.0), so in a stopped network the last one to fail never becomes
 * missing. Pods that are `down` therefore count too, if their key is in a quorum set. A pod that does not exist shows no
 * key: it counts if it is in the group's namespaces, and stands for a key that no pod has. Agents before 0.4.0 name no
 * members, which leaves the planned peers that their Cores lack.
 */
export function findAbsent(group: Group, cores: Cores, down: ReadonlySet<string>): Absent {
  const own = new Set(group.map(([pod]) => pod));
  const namespaces = new Set([...own].map(namespaceOf));
  const networks = new Set(group.map(([, { network }]) => network));
  const trusts = group.flatMap(([, { trust }]) => trust ?? []);
  const named = new Set(trusts.flatMap(({ missing }) => missing));
  const members = [...new Set(trusts.flatMap(({ quorumSet }) => keysOf(quorumSet)))].map((key) => ({
    key,
    pod: cores.podOfKey(key, namespaces),
  }));
  const keyless = [...down].filter((pod) => {
    const network = cores.reports.get(pod)?.network;
    const isNear = namespaces.has(namespaceOf(pod)) && (network === undefined || networks.has(network));
    return isNear && (trusts.length === 0 || !cores.isKeyKnown(pod));
  });
  const lacked = trusts.length > 0 ? [] : cores.lacks.filter(({ pod }) => own.has(pod));
  const missing = new Set([...keyless, ...lacked.map(({ target }) => target)]);
  const unseen: string[] = [];
  const strangers = members.filter(({ pod }) => pod === undefined);
  const accounted = new Set(strangers.length <= keyless.length ? strangers : []);
  for (const member of members) {
    const { key, pod = key } = member;
    if (accounted.has(member)) continue;
    if (named.has(key) || down.has(pod)) missing.add(pod);
    else if (!own.has(pod)) unseen.push(pod);
  }
  const isPod = (name: string): number => Number(name.includes("/"));
  return { missing: [...missing].toSorted().toSorted((a, b) => isPod(b) - isPod(a)), unseen };
}
