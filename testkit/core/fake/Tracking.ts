import type { CoreDatabase } from "./CoreDatabase.ts";

/** CONSENSUS_STUCK_TIMEOUT_SECONDS: Core loses track of the network this long after its last ledger or its start. */
const stuckAfter = 35_000;

/** When Core fetches missed ledgers from an archive, because its peers no longer have them. */
export interface CatchUp {
  readonly begins: number;
  readonly ends: number;
}

/** A running Core's view of the network: the state in `/info`. Source: ApplicationImpl::getState, v27.1.0. */
export class Tracking {
  readonly startedAt: number;
  readonly #database: CoreDatabase;
  readonly #waits: boolean;
  #closes = false;
  #heardAt: number;
  catchUp: CatchUp | undefined;
  /** It has heard a member of its quorum, or has restored its last votes (HerderImpl::start). */
  knowsQuorum: boolean;
  /** The number of quorum members that agreed on the last ledger. */
  agreed = 1;
  /** The validators that voted on the last two ledgers, the latest first. */
  votes: readonly { readonly ledger: number; readonly voters: readonly string[] }[] = [];

  /** `waits`: started with --wait-for-consensus. Without it, Core says `Synced!` at once. */
  constructor(database: CoreDatabase, startedAt: number, waits: boolean) {
    this.#database = database;
    this.startedAt = startedAt;
    this.#waits = waits;
    this.knowsQuorum = database.ledger > 1;
    this.#heardAt = waits && database.ledger === 1 ? -Infinity : startedAt;
  }

  /** True if a ledger closed since the start. */
  get closes(): boolean {
    return this.#closes;
  }

  /** True once SCP has a slot. Unless it waits, Core nominates at its start (HerderImpl::bootstrap). */
  get hasSlot(): boolean {
    return this.knowsQuorum || !this.#waits;
  }

  /** When it loses track of the network, unless a ledger closes. */
  get lostAt(): number {
    return this.#heardAt + stuckAfter;
  }

  /** Applies the network's next ledger, or the last ledger that the Core missed. */
  close(ledger: number, closedAt: number, now: number): void {
    this.#database.ledger = ledger;
    this.#database.closedAt = closedAt;
    this.#heardAt = now;
    this.#closes = true;
    this.knowsQuorum = true;
    this.catchUp = undefined;
  }

  /** Notes the keys of the quorum members that agreed on the last ledger. */
  hear(voters: readonly string[]): void {
    const { ledger } = this.#database;
    this.agreed = voters.length;
    this.votes = [{ ledger, voters }, ...this.votes.filter((vote) => vote.ledger === ledger - 1)];
  }

  state(now: number): string {
    if (this.catchUp && this.catchUp.begins <= now) return "Catching up";
    if (this.lostAt <= now) return "Joining SCP";
    return this.#waits && !this.#closes ? "Connected" : "Synced!";
  }
}
