import { innerSetsOf, isSatisfied, keysOf, type QuorumSet } from "../../lib/contract/QuorumSet.ts";

/** A validator of this cluster. */
export interface Voter {
  readonly key: string;
  readonly set: QuorumSet;
}

/** Validators of which at most `limit` can be down at once. */
export interface Allowance {
  readonly keys: readonly string[];
  readonly limit: number;
}

/** What the absence of validators costs: a quorum, or only an organization's place in it. */
export type Loss = "quorum" | "organization";

/** A set that must stay satisfied. */
interface Need {
  readonly set: QuorumSet;
  readonly loss: Loss;
  /** The only validator that has this set. While it is down itself, it needs nobody. */
  readonly owner?: string;
  /** The fewest validators of this cluster whose absence breaks the set. */
  readonly breaksAt: number;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}

/** Exact, because Core refuses a key that stands twice in a quorum set (QuorumSetUtils.cpp, v27.1.0). */
function fewestToBreak({ members, threshold }: QuorumSet, mayFail: (key: string) => boolean): number {
  const costs = members.map((member) => {
    if (typeof member !== "string") return fewestToBreak(member, mayFail);
    return mayFail(member) ? 1 : Infinity;
  });
  return sum(costs.toSorted((a, b) => a - b).slice(0, Math.max(0, members.length - threshold + 1)));
}

/** Lets each inner set use an allowance in full, so it may err toward true. */
function mayBreak(set: QuorumSet, allowanceOf: (key: string) => Allowance | undefined): boolean {
  const keys = set.members.filter((member) => typeof member === "string");
  const down = [...Map.groupBy(keys, allowanceOf)].map(([one, own]) => Math.min(one?.limit ?? 0, own.length));
  const broken = set.members.filter((member) => typeof member !== "string" && mayBreak(member, allowanceOf));
  return sum(down) + broken.length > set.members.length - set.threshold;
}

/**
 * Which of a network's validators in this cluster may be down at once, by their quorum sets. As in a rollout, each
 * remaining validator keeps its quorum, and each organization stays present unless it can spare nobody.
 *
 * It assumes that validators outside the cluster are up, and have the quorum sets of those inside.
 */
export class Margin {
  /** How many validators may be down at once, whichever they are. */
  readonly spare: number;
  /** The members of the quorum sets that are not among the voters. */
  readonly outsiders: ReadonlySet<string>;
  readonly #needs: readonly Need[];

  constructor(voters: readonly Voter[]) {
    const own = new Set(voters.map(({ key }) => key));
    const alike = [...Map.groupBy(voters, ({ set }) => JSON.stringify(set)).values()];
    const sets = alike.flatMap(([first, second]) =>
      first ? [{ ...first, isShared: second !== undefined }] : [],
    );
    this.outsiders = new Set(sets.flatMap(({ set }) => keysOf(set)).filter((key) => !own.has(key)));
    const need = (set: QuorumSet, loss: Loss, owner?: string): Need => ({
      set,
      loss,
      ...(owner !== undefined && { owner }),
      breaksAt: fewestToBreak(set, (key) => own.has(key) && key !== owner),
    });
    const isClosed = this.outsiders.size === 0;
    this.#needs = [
      ...sets.map(({ isShared, key, set }) => need(set, "quorum", isClosed && !isShared ? key : undefined)),
      ...(isClosed ? [need({ threshold: 1, members: [...own] }, "quorum")] : []),
      ...sets
        .flatMap(({ set }) => innerSetsOf(set))
        .map((set) => need(set, "organization"))
        .filter(({ breaksAt }) => breaksAt > 1),
    ];
    this.spare = this.#needs.reduce((least, { breaksAt }) => Math.min(least, breaksAt - 1), own.size);
  }

  /** What it costs if exactly these validators are down. */
  lossWithout(keys: readonly string[]): Loss | undefined {
    const gone = new Set(keys);
    if (gone.size <= this.spare) return undefined;
    const left = { has: (key: string): boolean => !gone.has(key) };
    return this.#needs.find(({ owner = "", set }) => !gone.has(owner) && !isSatisfied(set, left))?.loss;
  }

  /** What it may cost if the allowances are used at once. It can overrate a loss, but misses none. */
  lossWithin(allowances: readonly Allowance[]): Loss | undefined {
    const most = sum(allowances.map(({ keys, limit }) => Math.min(keys.length, limit)));
    const byKey = new Map(allowances.flatMap((one) => one.keys.map((key) => [key, one] as const)));
    return this.#needs.find(
      ({ breaksAt, owner, set }) =>
        most >= breaksAt && mayBreak(set, (key) => (key === owner ? undefined : byKey.get(key))),
    )?.loss;
  }
}
