import type { ReloadState } from "../../../lib/contract/status/AgentStatus.ts";
import { backoffDelay } from "../../../lib/runtime/backoffDelay.ts";
import type { Random } from "../../../lib/runtime/Random.ts";

export interface DialRecord {
  readonly attempts: number;
  /** Attempts made before the backoff ended, because Core needed peers. */
  readonly early?: number;
  /** In monotonic milliseconds. */
  readonly lastAt: number;
  /** End of the backoff, unless Core needs peers. */
  readonly nextAt: number;
  /** Since when each reconcile has found the peer connected; undefined if the last one did not. */
  readonly connectedSince?: number | undefined;
}

/** The attempts to connect to a peer. */
export type Attempts = Pick<DialRecord, "attempts" | "lastAt">;

/** In milliseconds. Core gives up on a silent peer after 5 s (Peer::recurrentTimerExpired, v27.1.0). */
const dialTimeoutMs = 10_000;

/** True if these attempts should have led to a connection by now. */
export function haveFailed({ attempts, lastAt }: Attempts, now: number): boolean {
  return attempts > 1 || now - lastAt >= dialTimeoutMs;
}

export interface ReloadRecord {
  readonly state: ReloadState;
  /** The mounted addresses at the last reload, joined into one text. */
  readonly mounted: string | undefined;
  /** Consecutive failures. */
  readonly failures: number;
  readonly lastAt: number;
  readonly nextAt: number;
}

/** In milliseconds. A validator's address is known some seconds before its Core listens. */
const dialRetryMs = { initial: 1_000, maximum: 600_000 };
const reloadRetryMs = { initial: 30_000, maximum: 600_000 };
/**
 * Milliseconds for which a connection must hold before the peer's backoff is reset. Core drops a peer that
 * authenticates but then stays silent after 60 s (PEER_SEND_MODE_IDLE_TIMEOUT in src/overlay/Peer.h, v27.1.0).
 */
const resetAfterMs = 70_000;
const untried: ReloadRecord = {
  state: "untried",
  mounted: undefined,
  failures: 0,
  lastAt: -Infinity,
  nextAt: -Infinity,
};

/**
 * Attempts to dial and reload since Core started, with their backoff. A restart of Core (`startedOn`) clears them; a
 * change of its health does not.
 */
export class CoreAttempts {
  readonly #random: Random;
  #startedOn: string | undefined;
  #reload = untried;
  readonly #dials = new Map<string, DialRecord>();

  constructor(random: Random) {
    this.#random = random;
  }

  get reload(): ReloadRecord {
    return this.#reload;
  }

  /** True if no dial is remembered, as when all peers have been connected for a while. */
  get isEmpty(): boolean {
    return this.#dials.size === 0;
  }

  dial(peerString: string): DialRecord | undefined {
    return this.#dials.get(peerString);
  }

  /** All attempts to reach a peer that has these addresses, with the time of the last one. */
  at(addresses: readonly string[]): Attempts | undefined {
    const dials = addresses.map((address) => this.#dials.get(address)).filter((dial) => dial !== undefined);
    if (dials.length === 0) return undefined;
    return {
      attempts: dials.reduce((sum, { attempts }) => sum + attempts, 0),
      lastAt: Math.max(...dials.map(({ lastAt }) => lastAt)),
    };
  }

  /** The addresses whose dials should have led to a connection by now. */
  failed(now: number): ReadonlySet<string> {
    const failed = new Set<string>();
    for (const [address, dial] of this.#dials) if (haveFailed(dial, now)) failed.add(address);
    return failed;
  }

  /** The address to dial next: the least recently dialed one. */
  next(addresses: readonly string[]): string | undefined {
    const lastAt = (address: string): number => this.#dials.get(address)?.lastAt ?? -Infinity;
    return addresses.toSorted((a, b) => lastAt(a) - lastAt(b))[0];
  }

  /** Records Core's start time. Returns true if Core restarted. */
  recordStart(startedOn: string): boolean {
    if (startedOn === this.#startedOn) return false;
    const first = this.#startedOn === undefined;
    this.#startedOn = startedOn;
    this.#reload = untried;
    this.#dials.clear();
    return !first;
  }

  /** Records a dial. An early attempt does not extend the backoff, so a returning peer is dialed just as soon. */
  dialed(peerString: string, now: number): void {
    const { attempts = 0, early = 0, nextAt = now } = this.#dials.get(peerString) ?? {};
    const made = { attempts: attempts + 1, lastAt: now };
    if (now < nextAt) this.#dials.set(peerString, { ...made, early: early + 1, nextAt });
    else {
      const delay = backoffDelay(dialRetryMs, attempts - early, this.#random);
      this.#dials.set(peerString, { ...made, early, nextAt: now + delay });
    }
  }

  /** Ends the backoff of these addresses. */
  forget(addresses: readonly string[]): void {
    for (const address of addresses) this.#dials.delete(address);
  }

  reloaded(mounted: string, state: Exclude<ReloadState, "untried">, now: number): void {
    const { failures } = this.#reload;
    const nextAt = now + backoffDelay(reloadRetryMs, failures, this.#random);
    this.#reload = { state, mounted, failures: state === "accepted" ? 0 : failures + 1, lastAt: now, nextAt };
  }

  /** Forgets addresses that are no longer planned, and those of peers whose connection has held for over a minute. */
  prune(planned: ReadonlySet<string>, authenticated: ReadonlySet<string>, now: number): void {
    for (const [peerString, dial] of this.#dials) {
      const connectedSince = authenticated.has(peerString) ? (dial.connectedSince ?? now) : undefined;
      const held = connectedSince !== undefined && now - connectedSince >= resetAfterMs;
      if (!planned.has(peerString) || held) this.#dials.delete(peerString);
      else if (connectedSince !== dial.connectedSince)
        this.#dials.set(peerString, { ...dial, connectedSince });
    }
  }
}
