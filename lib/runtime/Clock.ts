/** The source of time for everything that waits. Nothing else may set a timer, so that tests can control time. */
export interface Clock {
  /** Wall clock, in milliseconds since 1970. It may jump: use it only for display. */
  now(): number;
  /** Milliseconds since an arbitrary start. Never goes back; all decisions use it. */
  monotonic(): number;
  /** Resolves after `milliseconds`. Rejects with the signal's reason as soon as it aborts. */
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>;
}

/** The system's clock. */
export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  // Most sleeps are deadlines that get aborted. For each, node:timers/promises would create an error with a stack trace.
  sleep: (milliseconds, signal) =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const abort = (): void => {
        clearTimeout(timer);
        reject(signal.reason as Error);
      };
      const wake = (): void => {
        signal.removeEventListener("abort", abort);
        resolve();
      };
      const timer = setTimeout(wake, Math.max(0, milliseconds));
      signal.addEventListener("abort", abort, { once: true });
    }),
};

/** Calls `act` after everything that is ready in this turn of the event loop, including promise continuations. */
export function afterTurn(act: () => void): void {
  setImmediate(act);
}
