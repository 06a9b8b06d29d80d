import type { CorePeer } from "../../../core/CoreApi.ts";

/** An address to dial, or one of the two kinds of call. */
type Means = string;

interface Tries {
  readonly count: number;
  readonly lastAtMs: number;
}

/** Each failed dial doubles Core's own backoff for the address, so the agent is no faster (computeBackoff, v27.1.0). */
const firstRetryMs = 10_000;

/** They span five minutes. After that, Core's backoff is far longer than the delay that validators cause it. */
const maxTries = 6;

/** As many as Core tells a caller. */
const maxAddresses = 50;

/** A connection of this age has ended a search. A peer that keeps leaving sooner is no reason to start over. */
const settledSeconds = 60;

/** The outside peers that Core knows, and what the agent has tried in order to get it one. */
export class Search {
  #addresses: readonly string[] = [];
  /** The addresses of the outbound connections that are or were with validators. */
  #validators: ReadonlySet<string> = new Set();
  readonly #tries = new Map<Means, Tries>();
  #lastDialAtMs = -Infinity;

  /** Those that Core was last connected to come first. */
  get addresses(): readonly string[] {
    return this.#addresses;
  }

  get lastDialAtMs(): number {
    return this.#lastDialAtMs;
  }

  /** When it may be tried again; Infinity once the agent has given up on it. */
  dueAtMs(means: Means): number {
    const { count = 0, lastAtMs = -Infinity } = this.#tries.get(means) ?? {};
    return count >= maxTries ? Infinity : lastAtMs + firstRetryMs * 2 ** (count - 1);
  }

  /** Takes Core's outbound connections. A validator that leaves the list does not become an outside peer. */
  observe(outbound: readonly CorePeer[], isValidator: (peer: CorePeer) => boolean, hasQuorum: boolean): void {
    const { validators = [], outside = [] } = Object.groupBy(outbound, (peer) =>
      this.#validators.has(peer.address) || isValidator(peer) ? "validators" : "outside",
    );
    this.#validators = new Set(validators.map(({ address }) => address));
    const others = this.#addresses.filter((address) => !this.#validators.has(address));
    this.#keep([...outside.map(({ address }) => address), ...others]);
    if (hasQuorum && outside.some(({ ageSeconds = 0 }) => ageSeconds >= settledSeconds)) this.#tries.clear();
  }

  called(purpose: "ask" | "hold", told: readonly string[], nowMs: number): void {
    this.#tried(purpose, nowMs);
    this.#keep([...this.#addresses, ...told]);
  }

  dialed(address: string, nowMs: number): void {
    this.#tried(address, nowMs);
    this.#lastDialAtMs = nowMs;
  }

  #tried(means: Means, nowMs: number): void {
    this.#tries.set(means, { count: (this.#tries.get(means)?.count ?? 0) + 1, lastAtMs: nowMs });
  }

  #keep(addresses: readonly string[]): void {
    this.#addresses = [...new Set(addresses)].slice(0, maxAddresses);
  }
}
