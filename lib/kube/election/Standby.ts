import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../../runtime/Clock.ts";
import type { Heartbeat } from "../../runtime/Heartbeat.ts";
import type { Notifier } from "../../runtime/Notifier.ts";
import type { Random } from "../../runtime/Random.ts";
import { sleepWithHeartbeat } from "../../runtime/sleepWithHeartbeat.ts";
import { ApiError } from "../ApiError.ts";
import type { ElectionLog } from "./ElectionLog.ts";
import type { ElectionTiming } from "./electionTiming.ts";
import type { Lease } from "./Lease.ts";
import type { LeaseClient } from "./LeaseClient.ts";

export interface StandbyOptions {
  readonly client: LeaseClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ElectionLog;
  readonly timing: ElectionTiming;
  readonly identity: string;
  /** True once this process should be a candidate. */
  readonly isCandidate: () => boolean;
  readonly observe: (lease: Lease | undefined) => void;
  /** Notified when `isCandidate` may have changed. */
  readonly changed: Notifier;
  readonly heartbeat: Heartbeat | undefined;
}

/**
 * `chosen`: this process should be a candidate. `unrenewed`: nobody renews the Lease, so there may be no live
 * candidate.
 */
export type StandbyEnd = "chosen" | "unrenewed";

/** Milliseconds between two checks. */
const periodMs = 60_000;

/** The Lease at one check. Times are in monotonic milliseconds. */
interface Reading {
  readonly lease: Lease;
  readonly askedAt: number;
  readonly answeredAt: number;
}

/**
 * Decides from two checks whether the holder renews the Lease: its renewTime must have advanced by about the time
 * between them. This compares the holder's clock only with itself, so clocks may differ.
 */
function compareReadings(
  before: Reading,
  now: Reading,
  { leaseDuration }: ElectionTiming,
): "renewed" | "unrenewed" | "unclear" {
  const [earlier, later] = [before.lease.spec, now.lease.spec];
  const passed = now.askedAt - before.answeredAt;
  if (passed < leaseDuration || earlier?.holderIdentity !== later?.holderIdentity) return "unclear";
  if (isDeepStrictEqual(earlier, later)) return "unrenewed";
  const moved = Date.parse(later?.renewTime ?? "") - Date.parse(earlier?.renewTime ?? "");
  return Math.abs(moved - passed) <= leaseDuration / 2 ? "renewed" : "unclear";
}

/**
 * A process that is not a candidate. Instead of watching the Lease, it reads it once a minute. The start is random, so
 * that a fleet spreads its requests. If a read does not show whether the holder renews, it reads again after
 * leaseDuration.
 *
 * If the Lease did not change between two reads, no leader renews it and no candidate took it. This is noticed after at
 * most 75 s: up to a minute until the next check, plus 15 s for the second read. An edit of its metadata in those 15 s,
 * or a jump of the holder's clock, can postpone this by a minute. Reads before and after a failure are not compared, so
 * that candidates have 15 s to act first after an API outage.
 */
export class Standby {
  readonly #options: StandbyOptions;
  #failing = false;
  #last: Reading | undefined;
  /** The server asked for no request before this time, in monotonic milliseconds. */
  #notBefore = -Infinity;

  constructor(options: StandbyOptions) {
    this.#options = options;
  }

  /** Resolves when this process should become a candidate. Rejects when the signal aborts. */
  async run(signal: AbortSignal): Promise<StandbyEnd> {
    const { clock, random, isCandidate } = this.#options;
    this.#last = undefined;
    let next = clock.monotonic() + random.next() * periodMs;
    for (;;) {
      await this.#sleep(next - clock.monotonic(), signal);
      if (isCandidate()) return "chosen";
      if (await this.#isUnrenewed(signal)) return "unrenewed";
      next = Math.max(next + periodMs, clock.monotonic(), this.#notBefore);
    }
  }

  /** One check. If this process is the holder, nobody else renews the Lease. */
  async #isUnrenewed(signal: AbortSignal): Promise<boolean> {
    const { clock, identity, observe, isCandidate, timing } = this.#options;
    const [before, askedAt] = [this.#last, clock.monotonic()];
    const first = await this.#read(signal);
    if (!first) return false;
    this.#last = { lease: first, askedAt, answeredAt: clock.monotonic() };
    observe(first);
    if (first.spec?.holderIdentity === identity) return true;
    const verdict = before ? compareReadings(before, this.#last, timing) : "unclear";
    if (verdict !== "unclear") return verdict === "unrenewed";
    await this.#sleep(timing.leaseDuration, signal);
    if (isCandidate()) return false;
    const second = await this.#read(signal, true);
    return second !== undefined && second.metadata.resourceVersion === first.metadata.resourceVersion;
  }

  /** Undefined if there is no Lease or the API did not answer. */
  async #read(signal: AbortSignal, metadataOnly = false): Promise<Lease | undefined> {
    const { client, log, observe } = this.#options;
    try {
      const lease = await client.get(signal, metadataOnly);
      if (this.#failing) log.recovered();
      this.#failing = false;
      if (!lease) {
        this.#last = undefined;
        log.missing();
        observe(undefined);
      }
      return lease;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      this.#fail(error);
      return undefined;
    }
  }

  #fail(error: ApiError): void {
    this.#failing = true;
    this.#last = undefined;
    this.#notBefore = this.#options.clock.monotonic() + (error.retryAfter ?? 0);
    this.#options.log.failed(error);
  }

  /** Sleeps, but only until this process should be a candidate. */
  async #sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    const { changed, isCandidate } = this.#options;
    await sleepWithHeartbeat(milliseconds, this.#options, signal, { changed, isOver: isCandidate });
  }
}
