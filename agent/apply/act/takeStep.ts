import type { CoreInfo } from "../../../lib/contract/status/AgentStatus.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import type { CoreApi } from "../../core/CoreApi.ts";
import type { PodEvents } from "../../PodEvents.ts";
import type { ApplyMetrics } from "../report/ApplyReport.ts";
import { CoreAttempts } from "../history/CoreAttempts.ts";
import type { Step } from "../plan/decideStep.ts";
import { type DialAddress, TenantDials } from "../history/TenantDials.ts";

export interface CoreActionsOptions {
  readonly core: CoreApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: ApplyMetrics;
  readonly events?: Pick<PodEvents, "record">;
}

/** Milliseconds of failed reloads before an Event is written. */
const longFailing = 600_000;

/** Takes steps on Core and records the results. */
export class CoreActions {
  readonly attempts: CoreAttempts;
  readonly dials = new TenantDials();
  readonly #options: CoreActionsOptions;
  #lastAt = -Infinity;
  #lastError: string | undefined;
  #failingSince: number | undefined;

  constructor(options: CoreActionsOptions) {
    this.#options = options;
    this.attempts = new CoreAttempts(options.random);
  }

  /** When Core last received a request to act, in monotonic milliseconds. */
  get lastAt(): number {
    return this.#lastAt;
  }

  get lastError(): string | undefined {
    return this.#lastError;
  }

  /** Detects a restart of Core. Returns true if Core restarted. */
  see({ startedOn }: CoreInfo): boolean {
    const restarted = this.attempts.see(startedOn);
    if (restarted)
      this.#options.log.info({ event: "core.restarted", startedOn }, `Core restarted at ${startedOn}`);
    return restarted;
  }

  /** Nothing is left to do, so the last error no longer matters. */
  settled(): void {
    this.#lastError = undefined;
  }

  async take(step: Step, signal: AbortSignal): Promise<void> {
    if (step.do === "nothing") return;
    if (step.do === "dial") await this.#dial(step.peer, signal);
    else await this.#reload(step.mounted, signal);
    this.#lastAt = this.#options.clock.monotonic();
  }

  async #dial(peer: DialAddress, signal: AbortSignal): Promise<void> {
    const { ip, port, peerString } = peer;
    const { core, clock, log, metrics } = this.#options;
    const first = this.attempts.dial(peerString) === undefined;
    // Recorded before the call, so that the backoff applies whatever the result.
    this.attempts.dialed(peerString, clock.monotonic());
    this.dials.dialed(peer, clock.monotonic());
    const result = await core.connect(ip, port, signal);
    metrics.dialed(result.ok ? "asked" : "failed");
    if (result.ok) {
      log.debug({ event: "core.connect", peer: peerString }, `asked Core to connect to ${peerString}`);
      return;
    }
    this.#lastError = `connect to ${peerString}: ${result.reason}, ${result.detail}`;
    const fields = { event: "core.connect.failed", peer: peerString, reason: result.reason } as const;
    log[first ? "warn" : "debug"](fields, `could not ask Core to ${this.#lastError}`);
  }

  async #reload(mounted: string, signal: AbortSignal): Promise<void> {
    const { core, clock, log, metrics } = this.#options;
    const before = this.attempts.reload.state;
    const result = await core.configReload(signal);
    const state = result.ok ? "accepted" : result.reason === "unknown-command" ? "unsupported" : "failed";
    this.attempts.reloaded(mounted, state, clock.monotonic());
    metrics.reloaded(state);
    // Not an error: no released Core has config-reload.
    if (!result.ok && state !== "unsupported")
      this.#lastError = `config-reload: ${result.reason}, ${result.detail}`;
    this.#noteFailing(state === "failed");
    if (result.ok) {
      log.info({ event: "core.reloaded" }, "Core accepted a config-reload");
      return;
    }
    if (state === before) return;
    if (state === "unsupported")
      log.info(
        { event: "core.reload.unsupported" },
        "Core has no config-reload; peers are connected through /connect",
      );
    else log.warn({ event: "core.reload.failed", reason: result.reason }, this.#lastError ?? "");
  }

  #noteFailing(failed: boolean): void {
    const { clock, events } = this.#options;
    const now = clock.monotonic();
    this.#failingSince = failed ? (this.#failingSince ?? now) : undefined;
    if (this.#failingSince === undefined || now - this.#failingSince < longFailing) return;
    const note = `Core's config-reload has failed for over ten minutes, last error: ${this.#lastError ?? ""}`;
    events?.record({ type: "Warning", reason: "ReloadFailing", action: "Reload", note });
  }
}
