import { isDeepStrictEqual } from "node:util";
import type { Leadership } from "../../contract/status/AgentStatus.ts";
import type { Clock } from "../../runtime/Clock.ts";
import type { Heartbeat } from "../../runtime/Heartbeat.ts";
import type { Log } from "../../runtime/Log.ts";
import { NestedAbort } from "../../runtime/NestedAbort.ts";
import { Notifier } from "../../runtime/Notifier.ts";
import type { Random } from "../../runtime/Random.ts";
import { runTasks } from "../../runtime/runTasks.ts";
import { sleepWithHeartbeat } from "../../runtime/sleepWithHeartbeat.ts";
import type { KubeApi } from "../KubeApi.ts";
import { Candidacy, type Acquisition } from "./Candidacy.ts";
import type { ObservedLease } from "./decideElection.ts";
import { ElectionLog } from "./ElectionLog.ts";
import { type ElectionTiming, checkElectionTiming } from "./electionTiming.ts";
import type { Lease } from "./Lease.ts";
import { LeaseClient } from "./LeaseClient.ts";
import { observeLease } from "./observeLease.ts";
import { watchLease } from "./watchLease.ts";
import { Standby } from "./Standby.ts";
import { Term } from "./Term.ts";
import type { TermEnd } from "./TermEnd.ts";
import { TermBackoff } from "./TermBackoff.ts";

/** One term of leadership. */
export interface ElectionTerm {
  /** The Lease's leaseTransitions. It grows with every change of holder and fences the leader's writes. */
  readonly epoch: number;
}

interface LeaderElectorOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly lease: { readonly namespace: string; readonly name: string };
  /** This candidate's holderIdentity. It survives a restart of the container but is unique to the pod. */
  readonly identity: string;
  readonly timing: ElectionTiming;
  /** Create the Lease if it is missing. Agents may not: the provisioner creates theirs. */
  readonly create?: boolean;
  /** Whether this process should be a candidate, true by default. Call `notify` when the answer may have changed. */
  readonly isCandidate?: () => boolean;
  /** The leader's work. Its signal aborts when the term ends; the work must then stop writing and settle soon. */
  readonly lead: (term: ElectionTerm, signal: AbortSignal) => Promise<void>;
  /** Called after each change of `leadership()`. */
  readonly onChange: (leadership: Leadership) => void;
  /**
   * Beats at least every leaseDuration, even if the API fails, but not while the work of a lost term is still
   * running.
   */
  readonly heartbeat?: Heartbeat;
}

/**
 * Elects one leader through a Lease, by the rules of client-go's tools/leaderelection.
 *
 * What it guarantees: A candidate takes a Lease only if the Lease is free, its own, or unchanged for its duration by
 * this process's monotonic clock, so wall clocks may differ. The leader's signal aborts before another
 * candidate can consider the Lease expired. leaseTransitions grows by one with each change of holder. On a normal
 * shutdown, a leader releases the Lease after its work has settled, and only if it still holds it.
 *
 * What it does not guarantee: that only one leader acts at a time. A process that is paused between its last check
 * and a write can write after another became leader. The leader's writes must therefore carry the term's epoch and a
 * resourceVersion. Two leaders can also overlap if monotonic clocks differ in speed by a third, or if someone edits
 * the Lease.
 *
 * Candidates watch the Lease instead of polling it: this costs one request an hour, and they notice a release at
 * once. If the watch dies unnoticed, the Lease seems to expire; the attempt to take it then fails with a conflict,
 * and the candidate reads the Lease again. After two lease durations without a renewal, the watch is reopened.
 *
 * A process that should not be a candidate (`isCandidate`) does not watch the Lease; see Standby. It becomes a
 * candidate if nobody renews the Lease, until another process leads. Without a live candidate, a crashed or released
 * leader is replaced within 75 s plus jitter; with one, within leaseDuration plus jitter. A leader that should no
 * longer be a candidate leads until it loses the Lease.
 */
export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #client: LeaseClient;
  readonly #log: ElectionLog;
  readonly #backoff: TermBackoff;
  readonly #changed = new Notifier();
  #observed: ObservedLease | undefined;
  /** True while this process is a candidate only because nobody renewed the Lease. */
  #isFallback = false;
  #leadership: Leadership = { role: "unknown" };
  #term: Term | undefined;

  /** Throws a RangeError if the timing is invalid. */
  constructor(options: LeaderElectorOptions) {
    const { api, clock, random, lease, identity, timing } = options;
    checkElectionTiming(timing);
    this.#options = options;
    this.#client = new LeaseClient({ api, clock, lease, identity, timing });
    this.#backoff = new TermBackoff(random);
    this.#log = new ElectionLog(options.log, `${lease.namespace}/${lease.name}`, options.create ?? false);
  }

  /** Who leads, as far as this process knows. */
  leadership(): Leadership {
    return this.#leadership;
  }

  /** The result of `isCandidate` may have changed. */
  notify(): void {
    this.#changed.notify();
  }

  /** Takes part until the signal aborts, then resolves once the Lease is released. */
  async run(signal: AbortSignal): Promise<void> {
    await runTasks({ election: (inner) => this.#elect(inner) }, signal);
  }

  async #elect(signal: AbortSignal): Promise<void> {
    const { clock, create = false, heartbeat, identity, random } = this.#options;
    const shared = {
      client: this.#client,
      clock,
      random,
      log: this.#log,
      timing: this.#options.timing,
      identity,
      isCandidate: () => this.#isFallback || (this.#options.isCandidate?.() ?? true),
      observed: () => this.#observed,
      observe: (lease: Lease | undefined) => this.#observe(lease),
      changed: this.#changed,
      heartbeat,
    };
    const standby = new Standby(shared);
    const candidacy = new Candidacy({ ...shared, create });
    for (;;) {
      this.#isFallback = (await standby.run(signal)) === "unrenewed";
      // A standby's observation is up to a minute old, so a candidate needs a new one.
      if (!this.#isFallback) this.#observed = undefined;
      await this.#runAsCandidate(candidacy, signal);
    }
  }

  /** Watches the Lease and is a candidate until it no longer should be. */
  async #runAsCandidate(candidacy: Candidacy, signal: AbortSignal): Promise<void> {
    const stop = new NestedAbort(signal);
    const onChange = (seen: Lease | undefined): void => this.#observe(seen);
    const watch = { ...this.#options, log: this.#log, onChange };
    const tasks = {
      "lease watch": (inner: AbortSignal) => watchLease(watch, inner),
      election: async (inner: AbortSignal) => {
        await this.#campaign(candidacy, inner);
        stop.abort();
      },
    };
    await runTasks(tasks, stop.signal);
    stop.release();
    signal.throwIfAborted();
  }

  async #campaign(candidacy: Candidacy, signal: AbortSignal): Promise<void> {
    for (;;) {
      const acquisition = await candidacy.run(signal);
      if (!acquisition) return;
      const end = await this.#runTerm(acquisition, signal);
      signal.throwIfAborted();
      if (end.reason === "finished" || end.reason === "failed") await this.#backOff(acquisition, end, signal);
    }
  }

  async #runTerm(acquisition: Acquisition, signal: AbortSignal): Promise<TermEnd> {
    const { clock, heartbeat } = this.#options;
    const epoch = acquisition.lease.spec?.leaseTransitions ?? 0;
    const term = new Term({
      client: this.#client,
      clock,
      timing: this.#options.timing,
      lease: acquisition.lease,
      confirmedAt: acquisition.sentAt,
      lead: (inner) => this.#lead({ epoch }, inner),
      onFailure: (error) => this.#log.failed(error),
      onRecovery: () => this.#log.recovered(),
      heartbeat,
    });
    this.#term = term;
    const end = await term.run(signal);
    this.#term = undefined;
    this.#log.ended(end, epoch);
    const released = end.reason === "asked" || end.reason === "finished" || end.reason === "failed";
    if (released) await this.#release(term, epoch);
    this.#follow();
    return end;
  }

  async #lead(term: ElectionTerm, signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.#follow(), { once: true });
    this.#set({ role: "leading", epoch: term.epoch });
    await this.#options.lead(term, signal);
  }

  async #release(term: Term, epoch: number): Promise<void> {
    try {
      if (await term.release()) this.#log.released(epoch);
    } catch (error) {
      this.#log.failed(error);
    }
  }

  async #backOff(acquisition: Acquisition, end: TermEnd, signal: AbortSignal): Promise<void> {
    const delay = this.#backoff.delay(end, this.#options.clock.monotonic() - acquisition.sentAt);
    await sleepWithHeartbeat(delay, this.#options, signal);
  }

  #observe(lease: Lease | undefined): void {
    const before = this.#observed;
    if (lease && !before?.lease) this.#log.recovered();
    this.#observed = observeLease(before, lease, this.#options.clock.monotonic());
    const holder = lease?.spec?.holderIdentity ?? "";
    const anotherLeads = holder !== "" && holder !== this.#options.identity;
    if (anotherLeads && this.#observed.since !== before?.since) this.#isFallback = false;
    this.#changed.notify();
    // The watch may lag behind this leader's own writes, so only the answer to a renewal ends a term.
    if (!this.#term) this.#follow();
    else if (holder !== this.#options.identity) this.#term.notify();
  }

  #follow(): void {
    const holder = this.#observed?.lease?.spec?.holderIdentity ?? "";
    if (this.#observed) this.#set({ role: "following", holder });
  }

  #set(leadership: Leadership): void {
    if (isDeepStrictEqual(leadership, this.#leadership)) return;
    this.#leadership = leadership;
    if (leadership.role === "following" && leadership.holder !== this.#options.identity)
      this.#log.following(leadership.holder);
    this.#options.onChange(leadership);
  }
}
