import type { Clock } from "./Clock.ts";
import { OperationalError } from "./OperationalError.ts";

/** A call was not answered in time. */
export class DeadlineError extends OperationalError {
  override readonly name = "DeadlineError";
  readonly milliseconds: number;

  constructor(milliseconds: number) {
    super(`no answer within ${milliseconds} ms`);
    this.milliseconds = milliseconds;
  }
}

/** Stops the timer. A shared abort reason, because a new one would cost a stack trace. */
const settled = new Error("settled");

/**
 * Runs `work` with a signal that aborts with `signal`, or with a DeadlineError after `milliseconds`. Settles at the
 * deadline even if `work` ignores its signal; a later result is dropped.
 */
export async function withDeadline<T>(
  clock: Clock,
  milliseconds: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const ended = new AbortController();
  const inner = new AbortController();
  const onAbort = (): void => inner.abort(signal.reason);
  signal.addEventListener("abort", onAbort, { once: true });
  const aborted = new Promise<never>((_resolve, reject) => {
    inner.signal.addEventListener("abort", () => reject(inner.signal.reason as Error), { once: true });
  });
  aborted.catch(() => undefined);
  clock.sleep(milliseconds, ended.signal).then(
    () => inner.abort(new DeadlineError(milliseconds)),
    () => undefined,
  );
  try {
    return await Promise.race([work(inner.signal), aborted]);
  } finally {
    signal.removeEventListener("abort", onAbort);
    ended.abort(settled);
  }
}
