import { setTimeout as delay } from "node:timers/promises";

/**
 * Milliseconds to wait for the effect of an event on a machine that is busy with other tests. It does not measure
 * speed, but is less than the 30 s after which loops check again without an event.
 */
export const patience = 25_000;

/** Milliseconds to wait for anything slower than an event: a process that starts, a Lease that expires, a backoff. */
export const longPatience = 120_000;

/** A check that starts a program would otherwise keep a processor busy. The pause adds at most a tenth to the wait. */
function pauseMs(checkMs: number, waitedMs: number): number {
  return checkMs < 50 ? 20 : Math.max(20, Math.min(4 * checkMs, waitedMs / 10, 1_000));
}

/**
 * Polls `check`, and resolves with its first result that is neither undefined nor false. After `within`
 * milliseconds, rejects with the last error from `check` or with a timeout message. An error only means "not yet", so
 * `check` is no place to assert what must hold throughout.
 */
export async function eventually<T>(
  what: string,
  within: number,
  check: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const start = performance.now();
  let last: unknown;
  for (;;) {
    const asked = performance.now();
    try {
      const found = await check();
      if (found !== undefined && found !== false) return found;
      last = undefined;
    } catch (error) {
      last = error;
    }
    const now = performance.now();
    if (now - start > within) throw new Error(`not within ${within} ms: ${what}`, { cause: last });
    await delay(pauseMs(now - asked, now - start));
  }
}
