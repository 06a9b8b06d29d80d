import { ApiError } from "../../lib/kube/ApiError.ts";
import { backoffDelay } from "../../lib/runtime/backoffDelay.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";

export interface CertificateLoopOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly heartbeat?: Heartbeat;
  /** Milliseconds between two reconciles without a notification. */
  readonly period: number;
  /** What a reconcile updates, for the log. */
  readonly subject: string;
  readonly reconcile: (signal: AbortSignal) => Promise<void>;
}

const retryMs = { initial: 250, maximum: 15_000 };

/** Reconciles when notified and after each period; backs off while the API server fails. */
export class CertificateLoop {
  readonly #options: CertificateLoopOptions;
  readonly #changed = new Notifier();
  #failures = 0;

  constructor(options: CertificateLoopOptions) {
    this.#options = options;
  }

  notify(): void {
    this.#changed.notify();
  }

  /** Logs a failure of something that a reconcile depends on, once until a reconcile succeeds. */
  failed(error: ApiError): void {
    this.#failures += 1;
    if (this.#failures > 1) return;
    this.#options.log.warn(
      { event: "tls.failed", err: error },
      `can't update ${this.#options.subject}; retrying, and serving the present certificate meanwhile`,
    );
  }

  /** Runs until the signal aborts. Rejects with its reason, or with an error other than an ApiError. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, heartbeat, period, random, reconcile } = this.#options;
    for (;;) {
      heartbeat?.beat();
      try {
        await reconcile(signal);
        this.#failures = 0;
        await this.#changed.wait(clock, period, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof ApiError)) throw error;
        this.failed(error);
        await clock.sleep(backoffDelay(retryMs, this.#failures - 1, random), signal);
      }
    }
  }
}
