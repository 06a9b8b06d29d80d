import type { CoreModel, QuorumSet } from "./CoreModel.ts";

/** The quorum sets of a network's Cores. It holds until a Core is added or removed. */
export class QuorumSets {
  readonly #cores: readonly CoreModel[];
  readonly #defaultThreshold: (members: number) => number;
  readonly #keyOf: (name: string) => string;
  readonly #byText = new Map<string, QuorumSet>();
  readonly #byCore = new Map<CoreModel, QuorumSet>();
  readonly #transitive = new Map<QuorumSet, ReadonlySet<CoreModel>>();
  #audiences: readonly (readonly CoreModel[])[] | undefined;

  constructor(
    cores: Iterable<CoreModel>,
    defaultThreshold: (members: number) => number,
    keyOf: (name: string) => string,
  ) {
    this.#cores = [...cores];
    this.#defaultThreshold = defaultThreshold;
    this.#keyOf = keyOf;
  }

  of(core: CoreModel): QuorumSet {
    const known = this.#byCore.get(core);
    if (known) return known;
    const { passphrase, quorumSet } = core.options;
    const text = quorumSet
      ? [passphrase, quorumSet.threshold, ...quorumSet.members.toSorted()].join("\n")
      : passphrase;
    const set = this.#byText.get(text) ?? this.#resolve(core);
    this.#byText.set(text, set);
    this.#byCore.set(core, set);
    return set;
  }

  /** The members of the Core's set, the members of their sets, and so on. */
  transitiveOf(core: CoreModel): ReadonlySet<CoreModel> {
    const own = this.of(core);
    const known = this.#transitive.get(own);
    if (known) return known;
    const sets = new Set([own]);
    const found = new Set<CoreModel>();
    for (const { members } of sets)
      for (const member of members) {
        found.add(member);
        sets.add(this.of(member));
      }
    this.#transitive.set(own, found);
    return found;
  }

  /**
   * True if the Core passes on this validator's votes. It discards those from outside its transitive quorum
   * (PendingEnvelopes.cpp:317, v27.1.0).
   */
  relays(core: CoreModel, voter: CoreModel): boolean {
    return core === voter || this.transitiveOf(core).has(voter);
  }

  /** True if the Core is in any set. */
  votes(core: CoreModel): boolean {
    return this.of(core).members.has(core) || this.votersByRelays.some((voters) => voters.includes(core));
  }

  /** The members of all sets, in lists of those whose votes the same Cores pass on. */
  get votersByRelays(): readonly (readonly CoreModel[])[] {
    return (this.#audiences ??= this.#sortVoters());
  }

  #sortVoters(): readonly (readonly CoreModel[])[] {
    const quorums = [...new Set(this.#cores.map((core) => this.transitiveOf(core)))];
    const voters = this.#cores.filter((core) => quorums.some((quorum) => quorum.has(core)));
    const sorted = Map.groupBy(voters, (voter) =>
      this.transitiveOf(voter).has(voter) ? quorums.map((quorum) => quorum.has(voter)).join() : voter,
    );
    return [...sorted.values()];
  }

  #resolve({ options: { passphrase, quorumSet } }: CoreModel): QuorumSet {
    const network = this.#cores.filter(({ options }) => options.passphrase === passphrase);
    if (quorumSet) {
      const members = network.filter(({ options }) => quorumSet.members.includes(options.name));
      const keys = quorumSet.members.map(this.#keyOf);
      return { threshold: quorumSet.threshold, keys, members: new Set(members) };
    }
    const members = network.filter(({ options }) => options.quorumMember ?? !options.quorumSet);
    const keys = members.map(({ key }) => key);
    return { threshold: this.#defaultThreshold(members.length), keys, members: new Set(members) };
  }
}
