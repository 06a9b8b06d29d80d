import type { CoreModel, FloodCounts } from "./CoreModel.ts";
import type { Link, Links } from "./Links.ts";
import type { QuorumSets } from "./QuorumSets.ts";

/** A validator's SCP messages for one ledger. Measured on 27.1.0 for one that decides alone: 8 in 20 s. */
const messagesPerLedger = 2;

/** SCP_EXTRA_LOOKBACK_LEDGERS and MAX_SLOTS_TO_REMEMBER. */
const [lookback, remembered] = [3, 12];

/** The ledgers that closed while no connection came or went. */
interface Period {
  readonly sets: QuorumSets;
  readonly links: ReadonlyMap<CoreModel, readonly Link[]>;
  /** The number of ledgers that each validator voted on. */
  readonly ledgers: Map<CoreModel, number>;
  /** For each validator, the hops to each Core that passes on its votes. */
  readonly hops: Map<CoreModel, ReadonlyMap<CoreModel, number>>;
}

type Tally = Map<Link, FloodCounts>;

function otherSide(core: CoreModel, { caller, callee = caller }: Link): CoreModel {
  return caller === core ? callee : caller;
}

function add(tally: Tally, link: Link, unique: number, duplicate: number): void {
  const before = tally.get(link) ?? { unique: 0, duplicate: 0 };
  tally.set(link, { unique: before.unique + unique, duplicate: before.duplicate + duplicate });
}

function hopsFrom(voter: CoreModel, { links, sets }: Period): ReadonlyMap<CoreModel, number> {
  const hops = new Map([[voter, 0]]);
  for (const [core, count] of hops)
    for (const link of links.get(core) ?? []) {
      const next = otherSide(core, link);
      if (!hops.has(next) && sets.relays(next, voter)) hops.set(next, count + 1);
    }
  return hops;
}

/** The nearest peer brings a vote first. A peer that is further away gets it from this Core, and sends nothing. */
function count(core: CoreModel, period: Period, tally: Tally): void {
  const links = period.links.get(core) ?? [];
  if (links.length === 0) return;
  for (const [voter, ledgers] of period.ledgers) {
    const hops = period.hops.get(voter) ?? hopsFrom(voter, period);
    period.hops.set(voter, hops);
    const distance = (link: Link): number => hops.get(otherSide(core, link)) ?? Infinity;
    const own = hops.get(core) ?? Number.MAX_SAFE_INTEGER;
    const [first, ...later] = links
      .filter((link) => distance(link) <= own)
      .sort((a, b) => distance(a) - distance(b));
    if (first) add(tally, first, ledgers * messagesPerLedger, 0);
    for (const link of later) add(tally, link, 0, ledgers * messagesPerLedger);
  }
}

/**
 * The messages that a connection has brought for the transactions of the Core's present peers. Their source sends an
 * advert and the transaction, and each other peer a demand. On 27.1.0, two sources brought about 210 each while a third
 * peer brought 138.
 */
function countTransactions(core: CoreModel, link: Link, all: Iterable<Link>, now: number): number {
  let messages = 0;
  for (const source of all) {
    const seconds = (now - Math.max(link.authenticatedAt ?? now, source.authenticatedAt ?? now)) / 1_000;
    messages +=
      seconds * (otherSide(core, source).options.transactionsPerSecond ?? 0) * (source === link ? 2 : 1);
  }
  return Math.floor(messages);
}

function lastVoters({ tracking }: CoreModel): readonly string[] {
  return tracking?.votes[0]?.voters ?? [];
}

/**
 * Counts the messages that each connection brings, as `/peers?compact=false` shows them. Core counts a message
 * before it looks at its sender, so a validator of another quorum brings unique messages too, although Core discards
 * them (Peer.cpp:1244, OverlayManagerImpl::recordMessageMetric; seen on 27.1.0). The work is done when
 * a Core is asked.
 */
export class Flood {
  readonly #links: Links;
  readonly #periods: Period[] = [];
  #current: Period | undefined;
  readonly #counted = new WeakMap<CoreModel, { readonly periods: number; readonly tally: Tally }>();
  readonly #greetings = new WeakMap<Link, Map<CoreModel, () => FloodCounts>>();

  constructor(links: Links) {
    this.#links = links;
  }

  /** A connection or a Core came or went. */
  changed(): void {
    if (this.#current) this.#periods.push(this.#current);
    this.#current = undefined;
  }

  /** Each side of a new connection sends the votes of its last ledgers (HerderImpl::sendSCPStateToPeer). */
  greet(link: Link): void {
    const sides = [link.caller, otherSide(link.caller, link)];
    this.#greetings.set(link, new Map(sides.map((core) => [core, this.#greeting(core, link)])));
  }

  /** These validators have voted on a ledger. */
  vote(voters: readonly CoreModel[], sets: QuorumSets): void {
    this.#current ??= { sets, links: this.#links.open(), ledgers: new Map(), hops: new Map() };
    const { ledgers } = this.#current;
    for (const voter of voters) ledgers.set(voter, (ledgers.get(voter) ?? 0) + 1);
  }

  /** What each of the Core's peers has brought since it connected. */
  receivedBy(core: CoreModel, now: number): ReadonlyMap<CoreModel, FloodCounts> {
    const { periods, tally: past } = this.#counted.get(core) ?? { periods: 0, tally: new Map() as Tally };
    for (const period of this.#periods.slice(periods)) count(core, period, past);
    this.#counted.set(core, { periods: this.#periods.length, tally: past });
    const tally = new Map(past);
    if (this.#current) count(core, this.#current, tally);
    const found = new Map<CoreModel, FloodCounts>();
    for (const link of this.#links.of(core)) {
      const greeting = this.#greetings.get(link)?.get(core)?.();
      if (!greeting) continue;
      add(
        tally,
        link,
        greeting.unique + countTransactions(core, link, this.#links.of(core), now),
        greeting.duplicate,
      );
      found.set(otherSide(core, link), tally.get(link) ?? greeting);
    }
    return found;
  }

  #greeting(core: CoreModel, link: Link): () => FloodCounts {
    const peer = otherSide(core, link);
    const sent = lastVoters(peer);
    const others = [core, ...this.#links.neighbours(core)].filter((each) => each !== peer).map(lastVoters);
    const ahead = peer.database.ledger - core.database.ledger;
    const ledgers = Math.max(0, Math.min(ahead + lookback, remembered, peer.database.ledger - 1));
    return () => {
      const known = new Set(others.flat());
      const unheard = sent.filter((key) => !known.has(key)).length;
      const missed = Math.max(0, Math.min(ahead, ledgers));
      const unique = unheard * ledgers + (sent.length - unheard) * missed;
      const duplicate = sent.length * ledgers - unique;
      return { unique: unique * messagesPerLedger, duplicate: duplicate * messagesPerLedger };
    };
  }
}
