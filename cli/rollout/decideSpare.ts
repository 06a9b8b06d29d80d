import { type CoreReport, isClosing } from "./CoreReport.ts";
import { keysOf, largestQuorum, type QuorumSet } from "./QuorumSet.ts";

/** The Core of a pod in this cluster. */
export interface NamedCore {
  /** `namespace/pod`. */
  readonly name: string;
  readonly report: CoreReport;
}

/** `wait`: the network can't spare the Core now. `never`: it can't even with every other validator up. */
export interface SpareDecision {
  readonly verdict: "go" | "wait" | "never";
  readonly reason: string;
}

interface SpareQuestion {
  /** The Core to restart. */
  readonly target: NamedCore;
  /** The other responding Cores of its network in this cluster. The target or one of these closes ledgers. */
  readonly others: readonly NamedCore[];
  /** Validators count only if a Core heard them vote on this ledger or a later one. */
  readonly heardSince: number;
  /** Pod names for the keys of Cores that no longer answer. */
  readonly names?: ReadonlyMap<string, string>;
}

const emptySet: QuorumSet = { threshold: 0, members: [] };

/** Represents all peers outside the cluster, which are assumed to reach each other. */
const outside = "";

/** The quorum set that a Core reports for itself overrides what other Cores report for it. */
function knownSets(cores: readonly CoreReport[]): ReadonlyMap<string, QuorumSet> {
  const all = cores.flatMap(({ sets }) => [...sets]);
  const own = cores.flatMap(({ key, sets }) => [...sets].filter(([other]) => other === key));
  return new Map([...all, ...own]);
}

/**
 * The validators that need `key` even if all others are up. Assumes that a validator with an unknown quorum set needs
 * no others.
 */
function dependents(key: string, sets: ReadonlyMap<string, QuorumSet>): readonly string[] {
  const everyone = [...new Set([...sets.keys(), ...[...sets.values()].flatMap(keysOf)])];
  const assumed = new Map(everyone.map((one) => [one, sets.get(one) ?? emptySet]));
  const rest = everyone.filter((one) => one !== key);
  const [before, after] = [largestQuorum(assumed, everyone), largestQuorum(assumed, rest)];
  return rest.filter((one) => before.has(one) && !after.has(one) && sets.has(one));
}

/**
 * The validators that `from` reaches over the connections of `cores`, without passing through `without`. Cores relay
 * messages.
 */
function reachable(
  from: CoreReport,
  cores: readonly NamedCore[],
  without?: string,
): (key: string) => boolean {
  const inside = new Set(cores.map(({ report }) => report.key));
  const place = (key: string): string => (inside.has(key) ? key : outside);
  const links = cores.flatMap(({ report }) =>
    report.peers.filter((peer) => peer !== without).map((peer) => [report.key, place(peer)]),
  );
  const reached = new Set([from.key]);
  for (const key of reached)
    for (const link of links) if (link.includes(key)) for (const end of link) reached.add(end);
  return (key) => reached.has(place(key));
}

/**
 * The validators that take part in consensus, as this Core hears them. One that has not voted on the last closed ledger
 * yet may only be slow.
 */
function present(viewer: CoreReport, { heardSince, others }: SpareQuestion): readonly string[] {
  const stalled = new Set(others.filter(({ report }) => !isClosing(report)).map(({ report }) => report.key));
  const since = Math.max(heardSince, viewer.ledger - 1);
  const heard = [...viewer.heard].filter(([key, ledger]) => ledger >= since && !stalled.has(key));
  return [...new Set([viewer.key, ...heard.map(([key]) => key)])];
}

/** Lists validators by pod name, or else by the start of their key, as Core does. */
function describe(keys: readonly string[], { names, others }: SpareQuestion): string {
  const nameOf = (key: string): string =>
    others.find(({ report }) => report.key === key)?.name ?? names?.get(key) ?? key.slice(0, 8);
  const all = keys.map(nameOf).toSorted();
  return all.length > 6 ? `${all.slice(0, 5).join(", ")} and ${all.length - 5} more` : all.join(", ");
}

function describeMissing(viewer: CoreReport, heard: readonly string[], question: SpareQuestion): string {
  const known = new Set([...viewer.sets.values()].flatMap(keysOf));
  const missing = [...known].filter((key) => key !== question.target.report.key && !heard.includes(key));
  return missing.length === 0 ? "" : `; missing: ${describe(missing, question)}`;
}

/** Why a remaining Core needs the target now. */
function objectionOf({ name, report }: NamedCore, question: SpareQuestion): string | undefined {
  const { others, target } = question;
  const reachesNow = reachable(report, [target, ...others]);
  const heard = present(report, question).filter((key) => key !== target.report.key && reachesNow(key));
  if (!largestQuorum(report.sets, heard).has(report.key))
    return `${name} would have no quorum without it${describeMissing(report, heard, question)}`;
  const reaches = reachable(report, others, target.report.key);
  if (largestQuorum(report.sets, heard.filter(reaches)).has(report.key)) return undefined;
  const lost = heard.filter((key) => !reaches(key));
  return `${name} reaches ${describe(lost, question)} only through it`;
}

/** Why validators that can't be queried, such as those outside the cluster, need the target now. */
function objectionOfRest(question: SpareQuestion): string | undefined {
  const { report } = question.target;
  if (!isClosing(report)) return undefined;
  const heard = present(report, question);
  const rest = heard.filter((key) => key !== report.key);
  const [before, after] = [largestQuorum(report.sets, heard), largestQuorum(report.sets, rest)];
  const losers = rest.filter((key) => before.has(key) && !after.has(key));
  const missing = describeMissing(report, heard, question);
  if (losers.length > 0) return `${describe(losers, question)} would have no quorum without it${missing}`;
  const isAlone = after.size === 0 && !question.others.some((other) => isClosing(other.report));
  return isAlone ? `no other validator would close ledgers${missing}` : undefined;
}

function findObjection(question: SpareQuestion): string | undefined {
  const closing = question.others.filter(({ report }) => isClosing(report));
  const objections = closing.map((other) => objectionOf(other, question));
  return objections.find((one) => one !== undefined) ?? objectionOfRest(question);
}

/**
 * Decides whether a network can spare a Core: whether every validator that closes ledgers now still has a quorum
 * without it, among the validators that it hears and can reach without it.
 *
 * What it can't know: that another validator is about to fail, and who outside the cluster depends on the target
 * without being in the transitive quorum of a Core here.
 */
export function decideSpare(question: SpareQuestion): SpareDecision {
  const { others, target } = question;
  const sets = knownSets([target, ...others].map(({ report }) => report));
  const { key } = target.report;
  const needy = dependents(key, sets);
  if (needy.length > 0) {
    const reason = `${describe(needy, question)} would have no quorum without it, even with every other validator up`;
    return { verdict: "never", reason };
  }
  if ([...sets].every(([owner, set]) => owner === key && keysOf(set).every((one) => one === key)))
    return { verdict: "never", reason: "it is the only validator of its network" };
  const objection = findObjection({ ...question, heardSince: 0 });
  if (objection !== undefined) return { verdict: "wait", reason: objection };
  if (findObjection(question) !== undefined)
    return { verdict: "wait", reason: `the others must first vote on ledger ${question.heardSince}` };
  return { verdict: "go", reason: "the others have a quorum without it" };
}
