import type { Random } from "../../../lib/runtime/Random.ts";

/**
 * `inbound`: a caller, or an address from /connect that never answered. `outbound`: it has answered Core's own dial.
 * `preferred`: an address in PREFERRED_PEERS.
 */
export type PeerType = "inbound" | "outbound" | "preferred";

interface PeerRecord {
  type: PeerType;
  failures: number;
  /** Milliseconds of the clock's monotonic(). Core's own tick does not dial the peer before this time. */
  nextAttempt: number;
}

/** REALLY_DEAD_NUM_FAILURES_CUTOFF. */
const mostFailures = 120;

/** Core tells a caller no address with more failures (MAX_FAILURES), and none of these (PeerBareAddress::isPrivate). */
const mostToldFailures = 10;

const privateAddress = /^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\./;

/** The base backoff in seconds, and the maximum number of doublings (computeBackoff in PeerManager.cpp). */
const backoffUnit = 10;

const mostDoublings = 10;

/** Milliseconds: random, from 1 s to 10 s doubled once for each failure. */
function backoff(failures: number, random: Random): number {
  const range = 2 ** Math.min(mostDoublings, failures) * backoffUnit;
  return (1 + Math.floor(random.next() * range)) * 1_000;
}

/**
 * The table `peers` of a Core's database: every address that Core was told to connect to or that called it, with its
 * back-off. Source: src/overlay/PeerManager.cpp, v27.1.0.
 */
class PeerTable {
  readonly #records = new Map<string, PeerRecord>();

  get addresses(): readonly string[] {
    return [...this.#records.keys()];
  }

  get(address: string): Readonly<PeerRecord> | undefined {
    return this.#records.get(address);
  }

  /** Core is about to dial the address. */
  increase(address: string, now: number, random: Random): void {
    const record = this.#record(address, now);
    record.failures += 1;
    record.nextAttempt = now + backoff(record.failures, random);
  }

  /** Core has authenticated the peer. */
  reset(address: string, now: number, random: Random): void {
    const record = this.#record(address, now);
    record.failures = 0;
    record.nextAttempt = now + backoff(0, random);
  }

  /** The peer sent HELLO on a connection of this direction. */
  heard(address: string, type: PeerType, now: number): void {
    const record = this.#record(address, now);
    if (type !== "inbound") record.type = type;
  }

  /** The address is in Core's configuration, and Core has just started. */
  configure(address: string, type: PeerType, now: number): void {
    this.#records.set(address, { type, failures: 0, nextAttempt: now });
  }

  /** The addresses that Core may dial now, oldest entry first. */
  due(type: PeerType, now: number): readonly string[] {
    const found: string[] = [];
    for (const [address, record] of this.#records)
      if (record.type === type && record.nextAttempt <= now && record.failures <= mostFailures)
        found.push(address);
    return found;
  }

  /** What Core tells a caller: first the addresses that it has dialed (PeerManager::getPeersToSend). */
  told(): readonly string[] {
    return [...this.#records]
      .filter(([address, { failures }]) => failures <= mostToldFailures && !privateAddress.test(address))
      .toSorted(([, a], [, b]) => Number(a.type === "inbound") - Number(b.type === "inbound"))
      .map(([address]) => address);
  }

  /** Removes the entry if it has failed 120 times. Core checks this when a connection ends. */
  prune(address: string): void {
    if ((this.#records.get(address)?.failures ?? 0) >= mostFailures) this.#records.delete(address);
  }

  clear(): void {
    this.#records.clear();
  }

  #record(address: string, now: number): PeerRecord {
    const record = this.#records.get(address) ?? { type: "inbound", failures: 0, nextAttempt: now };
    this.#records.set(address, record);
    return record;
  }
}

/** The state that survives a restart of Core. A pod with a persistent volume keeps it at its new address. */
export class CoreDatabase {
  readonly peers = new PeerTable();
  /** Keys of banned nodes. */
  readonly bans = new Set<string>();
  /** Number of the last ledger; 1 is genesis. */
  ledger = 1;
  /** When it closed, in milliseconds of the clock's monotonic(); undefined for genesis. */
  closedAt: number | undefined;
}
