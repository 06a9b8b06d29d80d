import type { CoreModel } from "./CoreModel.ts";
import type { Links } from "./Links.ts";
import type { Timeline } from "./Timeline.ts";

const interval = 5_000;
/** From the moment the quorum is connected to its first ledger (recorded: b_network, start3). */
const firstAfter = 2_000;
/** MAX_SLOTS_TO_REMEMBER: the number of ledgers that a Core can get from its peers. Older ones come from an archive. */
const remembered = 12;

/** Core's default threshold for a flat quorum set. */
export function defaultQuorum(members: number): number {
  return members - Math.floor((members - 1) / 3);
}

/** More than half, as in the recordings, where the threshold is two of three. At least two. */
export function majority(members: number): number {
  return Math.max(2, Math.floor(members / 2) + 1);
}

/** Running Cores that reach one another through authenticated peers. */
interface Group {
  readonly cores: readonly CoreModel[];
  /** The ledger that the group continues from; undefined if too few quorum members are in the group. */
  readonly head: number | undefined;
  /** True if enough members are near that ledger. If not, some must catch up first. */
  readonly closes: boolean;
}

export interface ConsensusOptions {
  readonly timeline: Timeline;
  readonly links: Links;
  readonly cores: () => Iterable<CoreModel>;
  readonly quorum: (members: number) => number;
}

/**
 * Closes ledgers. A group of Cores with one passphrase that reach one another through authenticated peers closes a
 * ledger every 5 s, while the group has at least the threshold of the quorum set's members near the same ledger. A Core
 * that is up to 12 ledgers behind gets them from its peers at once. A Core that is further behind says `Synced!` until
 * it loses track of the network, then catches up from an archive (recorded: d_catchup).
 */
export class Consensus {
  readonly #options: ConsensusOptions;
  /** When each Core's group started closing ledgers. */
  readonly #since = new Map<CoreModel, number>();
  #groups: readonly Group[] = [];
  #plan = 0;
  #changed = false;
  #members: ReadonlyMap<string, number> | undefined;

  constructor(options: ConsensusOptions) {
    this.#options = options;
  }

  /** A connection came or went, or a Core started, stopped or caught up. */
  changed(): void {
    this.#changed = true;
    this.#members = undefined;
  }

  /** The network calls this before time moves on. */
  settle(): void {
    if (!this.#changed) return;
    this.#changed = false;
    const sizes = this.#sizes();
    this.#groups = this.#components().map((cores) => this.#group(cores, sizes));
    for (const group of this.#groups) this.#hold(group);
    this.#schedule();
  }

  /** The size of the Core's quorum set and its threshold. */
  quorumOf({ options: { passphrase } }: CoreModel): { readonly members: number; readonly threshold: number } {
    const members = this.#sizes().get(passphrase) ?? 0;
    return { members, threshold: this.#options.quorum(members) };
  }

  #sizes(): ReadonlyMap<string, number> {
    return (this.#members ??= this.#countMembers());
  }

  #countMembers(): ReadonlyMap<string, number> {
    const sizes = new Map<string, number>();
    for (const { options } of this.#options.cores())
      if (options.quorumMember !== false)
        sizes.set(options.passphrase, (sizes.get(options.passphrase) ?? 0) + 1);
    return sizes;
  }

  #components(): readonly (readonly CoreModel[])[] {
    const { links, cores } = this.#options;
    const seen = new Set<CoreModel>();
    const found: CoreModel[][] = [];
    for (const first of cores()) {
      if (!first.running || seen.has(first)) continue;
      const group = [first];
      seen.add(first);
      for (const core of group)
        for (const next of links.neighbours(core)) {
          if (seen.has(next) || next.options.passphrase !== first.options.passphrase) continue;
          seen.add(next);
          group.push(next);
        }
      found.push(group);
    }
    return found;
  }

  /** The group continues from the highest ledger that enough members are near. */
  #group(cores: readonly CoreModel[], sizes: ReadonlyMap<string, number>): Group {
    const threshold = this.#options.quorum(sizes.get(cores[0]?.options.passphrase ?? "") ?? 0);
    const voters = cores.filter(({ options }) => options.quorumMember !== false);
    if (voters.length < threshold) return { cores, head: undefined, closes: false };
    const ledgers = [...new Set(cores.map(({ database }) => database.ledger))].sort((a, b) => b - a);
    const head = ledgers.find((ledger) => voters.filter((core) => isNear(core, ledger)).length >= threshold);
    return { cores, head: head ?? ledgers[0], closes: head !== undefined };
  }

  #hold({ cores, head, closes }: Group): void {
    const { now } = this.#options.timeline;
    const closedAt = cores.find(({ database }) => database.ledger === head)?.database.closedAt;
    for (const core of cores) {
      const { database, tracking } = core;
      if (!closes) this.#since.delete(core);
      else if (!this.#since.has(core)) this.#since.set(core, now);
      if (!tracking) continue;
      if (head === undefined) tracking.catchUp = undefined;
      else if (database.ledger < head && isNear(core, head)) tracking.close(head, closedAt ?? now, now);
      else if (database.ledger < head && !tracking.catchUp) this.#catchUp(core);
    }
  }

  #catchUp(core: CoreModel): void {
    const { tracking } = core;
    const { timeline } = this.#options;
    if (!tracking) return;
    const begins = Math.max(timeline.now, tracking.lostAt);
    const catchUp = { begins, ends: begins + core.traits.catchUp };
    tracking.catchUp = catchUp;
    timeline.at(catchUp.ends, () => {
      if (core.tracking !== tracking || tracking.catchUp !== catchUp) return;
      const ahead = this.#groups.find(({ cores }) => cores.includes(core));
      const head = Math.max(0, ...(ahead?.cores.map(({ database }) => database.ledger) ?? []));
      const model = ahead?.cores.find(({ database }) => database.ledger === head);
      tracking.close(head, model?.database.closedAt ?? timeline.now, timeline.now);
      this.changed();
    });
  }

  #dueAt({ cores, head }: Group): number {
    const current = cores.filter(({ database }) => database.ledger === head);
    const since = Math.min(...current.map((core) => this.#since.get(core) ?? Infinity));
    const last = Math.max(-Infinity, ...current.map(({ database }) => database.closedAt ?? -Infinity));
    return Math.max(since + firstAfter, last + interval);
  }

  #schedule(): void {
    const { timeline } = this.#options;
    const plan = (this.#plan += 1);
    const closing = this.#groups.filter(({ closes }) => closes);
    const due = Math.min(...closing.map((group) => this.#dueAt(group)));
    if (due === Infinity) return;
    timeline.at(due, () => {
      if (this.#plan !== plan || this.#changed) return;
      for (const group of closing) if (this.#dueAt(group) <= timeline.now) this.#close(group);
      this.changed();
    });
  }

  #close({ cores, head = 0 }: Group): void {
    const { now } = this.#options.timeline;
    const current = cores.filter(({ database }) => database.ledger === head);
    const voters = current.filter(({ options }) => options.quorumMember !== false).map(({ key }) => key);
    for (const { tracking } of current) {
      if (!tracking) continue;
      tracking.close(head + 1, now, now);
      tracking.hear(voters);
    }
  }
}

function isNear({ database }: CoreModel, head: number): boolean {
  return database.ledger <= head && head - database.ledger <= remembered;
}
