import type { RefusalReason } from "../../../../lib/contract/status/statusCodes.ts";
import type { Refusal } from "./Refusals.ts";

/** A drop that made room, until it is known to have helped. */
interface Trial {
  /** The validator, as validatorKey names it. */
  readonly validator: string;
  /** The node id that it claimed. */
  readonly id: string;
  /** Where it was dialed. */
  readonly address: string;
  readonly droppedId: string;
  /** In monotonic milliseconds. */
  readonly at: number;
  isConnected: boolean;
}

/** What a reconcile shows of a validator. */
export interface TrialEvidence {
  /** The node id of its authenticated connection, if it has one. */
  readonly connectedId: string | undefined;
  /** Where it answers the agent. */
  readonly address: string | undefined;
  readonly refusal: Refusal | undefined;
}

export interface Backoff {
  /** In monotonic milliseconds. */
  readonly until: number;
  /** The real cause of the refusal, if the drop has shown it. */
  readonly cause?: RefusalReason | undefined;
}

/** A backoff that has just begun. */
export interface BackoffNotice {
  readonly validator: string;
  readonly why: string;
  readonly milliseconds: number;
}

/** Milliseconds after a drop. A dropped peer that Core prefers is back within 13 s (PeerManager.cpp, v27.1.0). */
const trial = { connected: 1_000, deadline: 10_000, over: 30_000 };

/** In milliseconds. Each backoff is twice as long as the one before. */
const pause = { initial: 1_800_000, maximum: 21_600_000 };

/** Failed drops, and drops for one validator, within `pause.initial`. Out of sync, Core drops a peer each minute. */
const most = { failures: 2, drops: 5 };

/**
 * Follows each drop that made room, and keeps the agent from flapping. A drop that can't help a validator stops drops
 * for it; two drops that did not help stop all. It covers one run of Core, whose configuration may differ in the next.
 */
export class DropBackoff {
  readonly #onBackoff: (notice: BackoffNotice) => void;
  readonly #preferred = new Set<string>();
  readonly #byValidator = new Map<string, Backoff>();
  #forAll: Backoff = { until: -Infinity };
  #trials: readonly Trial[] = [];
  #drops: readonly Trial[] = [];
  #failedAt: readonly number[] = [];
  #backoffs = 0;

  constructor(onBackoff: (notice: BackoffNotice) => void) {
    this.#onBackoff = onBackoff;
  }

  /** True while a drop has no result yet. After a failure, only a connection that lasts is a result. */
  get isWaiting(): boolean {
    const lastFailure = this.#failedAt.at(-1) ?? -Infinity;
    return this.#trials.some(({ at, isConnected }) => !isConnected || at - lastFailure < pause.initial);
  }

  /** True while a dropped peer may still return and displace the validator. */
  get isFollowing(): boolean {
    return this.#trials.length > 0;
  }

  isPreferred(id: string): boolean {
    return this.#preferred.has(id);
  }

  of(validator: string, now: number): Backoff | undefined {
    const [own, all] = [this.#byValidator.get(validator), this.#forAll];
    const until = Math.max(own?.until ?? -Infinity, all.until);
    return until > now ? { until, cause: own?.cause ?? all.cause } : undefined;
  }

  dropped(drop: Omit<Trial, "isConnected">): void {
    const started = { ...drop, isConnected: false };
    this.#trials = [...this.#trials, started];
    this.#drops = [...this.#drops.filter(({ at }) => drop.at - at < pause.initial), started];
    if (this.#drops.filter(({ validator }) => validator === drop.validator).length >= most.drops)
      this.#backOff(drop.validator, "one", `it needed ${most.drops} drops in a short time`, drop.at);
  }

  /** Records that Core rejected the request to drop. */
  failed(validator: string, now: number): void {
    this.#fail(validator, "Core does not drop peers", now);
  }

  /** Updates the trials. `outboundIds` are the node ids of Core's authenticated outbound peers. */
  observe(
    evidenceOf: (validator: string) => TrialEvidence,
    outboundIds: readonly string[],
    now: number,
  ): void {
    for (const [validator, { until }] of this.#byValidator)
      if (until <= now) this.#byValidator.delete(validator);
    this.#trials = this.#trials.filter((each) =>
      this.#continues(each, evidenceOf(each.validator), outboundIds.includes(each.droppedId), now),
    );
  }

  #continues(
    each: Trial,
    { address, connectedId, refusal }: TrialEvidence,
    hasReturned: boolean,
    now: number,
  ): boolean {
    const { at, droppedId, id, validator } = each;
    if (connectedId === id) {
      // A Core without an inbound slot refuses only after this one has accepted.
      each.isConnected ||= now - at >= trial.connected;
      return now - at < trial.over;
    }
    const cause = refusal && refusal.lastAt > at ? refusal.cause : undefined;
    if (connectedId !== undefined)
      this.#backOff(validator, "all", "it has another node id than it claimed", now);
    else if (!each.isConnected && cause === "preferred-only")
      this.#backOff(validator, "all", "Core refuses it with a free slot, too", now, "preferred-only");
    else if (hasReturned) {
      this.#preferred.add(droppedId);
      this.#fail(validator, "the dropped peers returned, so Core seems to prefer them", now);
    } else if (each.isConnected) {
      // A validator that restarts also loses its connection. One that was displaced is refused again.
      if (cause !== "slots-full" || address !== each.address) return now - at < trial.over;
      this.#fail(validator, "Core gives its slot to peers that it prefers", now);
    } else if (cause === "remote") this.#refusedRemotely(validator, now);
    else if (cause === undefined && now - at < trial.deadline) return true;
    else this.#fail(validator, "it did not get the free slot", now);
    return false;
  }

  /** Counts a drop that did not help. True if that was one too many. */
  #countFailure(now: number): boolean {
    this.#failedAt = [...this.#failedAt.filter((at) => now - at < pause.initial), now];
    return this.#failedAt.length >= most.failures;
  }

  #fail(validator: string, why: string, now: number): void {
    if (this.#countFailure(now)) this.#backOff(validator, "all", why, now);
  }

  /** The cause is this validator's alone, even if the backoff is for all. */
  #refusedRemotely(validator: string, now: number): void {
    const isForAll = this.#countFailure(now);
    const { until } = this.#backOff(validator, "one", "the other Core refuses, too", now, "remote-full");
    if (isForAll) this.#forAll = { until };
  }

  #backOff(
    validator: string,
    scope: "one" | "all",
    why: string,
    now: number,
    cause?: RefusalReason,
  ): Backoff {
    const milliseconds = Math.min(pause.maximum, pause.initial * 2 ** this.#backoffs);
    const backoff = { until: now + milliseconds, cause };
    this.#backoffs += 1;
    if (scope === "all") this.#forAll = backoff;
    else this.#byValidator.set(validator, backoff);
    this.#onBackoff({ validator, why, milliseconds });
    return backoff;
  }
}
