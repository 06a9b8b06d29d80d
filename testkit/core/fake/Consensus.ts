import type { CoreModel } from "./CoreModel.ts";
import { findListeners, type Listeners } from "./findListeners.ts";
import type { Flood } from "./Flood.ts";
import type { Links } from "./Links.ts";
import { QuorumSets } from "./QuorumSets.ts";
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

interface Group extends Listeners {
  /** The members that the group hears, without those that lack a quorum of their own. */
  readonly voters: readonly CoreModel[];
  /** The ledger that the group continues from; undefined if it has too few voters. */
  readonly head: number | undefined;
  /** True if enough members are near that ledger. If not, some must catch up first. */
  readonly closes: boolean;
}

export interface ConsensusOptions {
  readonly timeline: Timeline;
  readonly links: Links;
  readonly flood: Flood;
  readonly cores: () => Iterable<CoreModel>;
  readonly quorum: (members: number) => number;
}

/**
 * Closes ledgers. Cores close a ledger every 5 s while they hear the threshold of their quorum set's members, and these
 * are near the same ledger and hear a quorum themselves. A Core that is up to 12 ledgers behind gets them from its peers
 * at once. A Core that is further behind says `Synced!` until it loses track of the network, then catches up from an
 * archive (recorded: d_catchup).
 */
export class Consensus {
  readonly #options: ConsensusOptions;
  /** When each Core's group started closing ledgers. */
  readonly #since = new Map<CoreModel, number>();
  #listeners: readonly Listeners[] | undefined;
  #groups: readonly Group[] = [];
  #plan = 0;
  #changed = false;
  #sets: QuorumSets | undefined;
  /** The key of each name that the network has had. */
  readonly #keys = new Map<string, string>();

  constructor(options: ConsensusOptions) {
    this.#options = options;
  }

  /** A connection came or went, or a Core started or stopped. */
  changed(): void {
    this.#changed = true;
    this.#listeners = undefined;
    this.#options.flood.changed();
  }

  /** The Core was added or removed. */
  coresChanged({ key, options }: CoreModel): void {
    this.#keys.set(options.name, key);
    this.#sets = undefined;
    this.changed();
  }

  get sets(): QuorumSets {
    const { cores, quorum } = this.#options;
    return (this.#sets ??= new QuorumSets(cores(), quorum, (name) => this.#keys.get(name) ?? name));
  }

  /** The network calls this before time moves on. */
  settle(): void {
    if (!this.#changed) return;
    this.#changed = false;
    this.#listeners ??= findListeners(this.#options.cores(), this.#options.links, this.sets);
    this.#groups = findGroups(this.#listeners);
    for (const group of this.#groups) this.#hold(group);
    this.#schedule();
  }

  /** True if the Core hears enough members of its quorum set, and they hear enough of theirs. */
  hearsQuorum(core: CoreModel): boolean {
    return this.#groups.some(({ cores, head }) => head !== undefined && cores.includes(core));
  }

  #hold({ cores, heard, voters, head, closes }: Group): void {
    const { now } = this.#options.timeline;
    const closedAt = [...cores, ...voters].find(({ database }) => database.ledger === head)?.database
      .closedAt;
    for (const core of cores) {
      const { database, tracking } = core;
      if (!closes) this.#since.delete(core);
      else if (!this.#since.has(core)) this.#since.set(core, now);
      if (!tracking) continue;
      tracking.knowsQuorum ||= heard.some((voter) => voter !== core);
      if (head === undefined) tracking.catchUp = undefined;
      else if (database.ledger < head && isNear(core, head)) tracking.close(head, closedAt ?? now, now);
      else if (database.ledger < head && !tracking.catchUp) this.#catchUp(core);
      // Its peers send a restarted Core the votes on their last ledgers.
      const isInStep = head !== undefined && head > 1 && database.ledger === head;
      if (isInStep && tracking.votes.length === 0) tracking.hear(voters.map(({ key }) => key));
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
      const group = this.#groups.find(({ cores }) => cores.includes(core));
      const ahead = group ? [...group.cores, ...group.voters] : [];
      const head = Math.max(0, ...ahead.map(({ database }) => database.ledger));
      const model = ahead.find(({ database }) => database.ledger === head);
      tracking.close(head, model?.database.closedAt ?? timeline.now, timeline.now);
      this.#changed = true;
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
      const closes = closing.filter((group) => this.#dueAt(group) <= timeline.now).map(atHead);
      for (const group of closes) this.#close(group);
      this.#changed = true;
    });
  }

  #close({ cores, voters, head = 0 }: Group): void {
    const { flood, timeline } = this.#options;
    const keys = voters.map(({ key }) => key);
    for (const { tracking } of cores) {
      tracking?.close(head + 1, timeline.now, timeline.now);
      tracking?.hear(keys);
    }
    const { sets } = this;
    flood.vote(
      cores.filter((core) => sets.votes(core)),
      sets,
    );
  }
}

/** The group without the Cores and voters that are at another ledger. */
function atHead(group: Group): Group {
  const isCurrent = ({ database }: CoreModel): boolean => database.ledger === group.head;
  return { ...group, cores: group.cores.filter(isCurrent), voters: group.voters.filter(isCurrent) };
}

/** The group continues from the highest ledger that enough members are near. */
function groupOf(listeners: Listeners, voters: readonly CoreModel[]): Group {
  const { cores, heard, threshold } = listeners;
  if (voters.length < threshold) return { cores, heard, threshold, voters, head: undefined, closes: false };
  const ledgers = [...new Set([...cores, ...voters].map(({ database }) => database.ledger))].sort(
    (a, b) => b - a,
  );
  const head = ledgers.find((ledger) => voters.filter((core) => isNear(core, ledger)).length >= threshold);
  return { cores, heard, threshold, voters, head: head ?? ledgers[0], closes: head !== undefined };
}

/** A validator that closes no ledger is no voter for other groups, which may stop them in turn. */
function findGroups(listeners: readonly Listeners[]): readonly Group[] {
  const stalled = new Map<CoreModel, Listeners>();
  for (;;) {
    const before = stalled.size;
    const groups = listeners.map((each) => {
      const group = groupOf(
        each,
        each.heard.filter((voter) => (stalled.get(voter) ?? each) === each),
      );
      if (!group.closes) for (const core of each.cores) stalled.set(core, each);
      return group;
    });
    if (stalled.size === before) return groups;
  }
}

function isNear({ database }: CoreModel, head: number): boolean {
  return database.ledger <= head && head - database.ledger <= remembered;
}
