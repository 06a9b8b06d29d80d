import type { Clock } from "./Clock.ts";

/** A shared abort reason: a new one for each wait would cost a stack trace. */
const notified = new Error("notified");

/** Wakes up one loop for its next pass. A notification without a waiter is kept; several count as one. */
export class Notifier {
  #pending = false;
  #wake: (() => void) | undefined;
  /** Ends a wait early. Reused until it has aborted. */
  #ending = new AbortController();

  notify(): void {
    this.#pending = true;
    this.#wake?.();
  }

  /**
   * Resolves at the next notification, at once if one is pending, or after `milliseconds`. Rejects with the signal's
   * reason when it aborts. Supports one waiter at a time.
   */
  async wait(clock: Clock, milliseconds: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.#pending) await this.#sleepOrWake(clock, milliseconds, signal);
    this.#pending = false;
  }

  async #sleepOrWake(clock: Clock, milliseconds: number, signal: AbortSignal): Promise<void> {
    if (this.#ending.signal.aborted) this.#ending = new AbortController();
    const ending = this.#ending;
    const onAbort = (): void => ending.abort(signal.reason);
    signal.addEventListener("abort", onAbort, { once: true });
    this.#wake = () => ending.abort(notified);
    try {
      await clock.sleep(milliseconds, ending.signal);
    } catch (error) {
      signal.throwIfAborted();
      if (error !== notified) throw error;
    } finally {
      signal.removeEventListener("abort", onAbort);
      this.#wake = undefined;
    }
  }
}
