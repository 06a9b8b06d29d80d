import { setTimeout as delay } from "node:timers/promises";

/**
 * Milliseconds to wait for the effect of an event on a machine that is busy with other tests. It does not measure
 * speed, but is less than the 30 s after which loops check again without an event.
 */
export const patience = 25_000;

/** Milliseconds to wait for anything slower than an event: a process that starts, a Lease that expires, a backoff. */
export const longPatience = 120_000;

/**
 * Polls `check` every 20 ms, and resolves with its first result that is neither undefined nor false. After `within`
 * milliseconds, rejects with the last error from `check` or with a timeout message. An error only means "not yet", so
 * `check` is no place to assert what must hold throughout.
 */
export async function eventually<T>(
  what: string,
  within: number,
  check: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const end = performance.now() + within;
  let last: unknown;
  for (;;) {
    try {
      const found = await check();
      if (found !== undefined && found !== false) return found;
      last = undefined;
    } catch (error) {
      last = error;
    }
    if (performance.now() > end) throw new Error(`not within ${within} ms: ${what}`, { cause: last });
    await delay(20);
  }
}
