import type { Clock } from "./Clock.ts";
import type { Heartbeat } from "./Heartbeat.ts";
import type { Notifier } from "./Notifier.ts";

interface Sleeper {
  readonly clock: Clock;
  readonly heartbeat?: Heartbeat | undefined;
}

/** A condition that ends a sleep early. */
interface EarlyEnd {
  readonly isOver: () => boolean;
  /** Notified when the result of `isOver` may have changed. */
  readonly changed: Notifier;
}

/**
 * Sleeps, and beats once per heartbeat period, so that a long backoff or Retry-After does not fail the liveness probe.
 * Rejects with the signal's reason when it aborts.
 */
export async function sleepWithHeartbeat(
  milliseconds: number,
  { clock, heartbeat }: Sleeper,
  signal: AbortSignal,
  early?: EarlyEnd,
): Promise<void> {
  const until = clock.monotonic() + milliseconds;
  for (;;) {
    heartbeat?.beat();
    const left = until - clock.monotonic();
    if (left <= 0 || early?.isOver() === true) return;
    const slice = Math.min(left, heartbeat?.period ?? Infinity);
    await (early ? early.changed.wait(clock, slice, signal) : clock.sleep(slice, signal));
  }
}
