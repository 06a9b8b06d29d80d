import { ApiError } from "../../lib/kube/ApiError.ts";
import type { WatchEvent, WatchOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { NestedAbort } from "../../lib/runtime/NestedAbort.ts";
import type { ApiLine, Trouble } from "./ApiLine.ts";

/** The event for a watch that failed to open or broke. */
export function endedBy(error: unknown, signal: AbortSignal): WatchEvent<never> {
  if (signal.aborted) return { type: "ENDED", end: { reason: "aborted" } };
  if (error instanceof ApiError) return { type: "ENDED", end: { reason: "failed", error } };
  throw error;
}

/** One open watch of a FaultyApi. */
export class FaultyWatch {
  readonly kind: string;
  /** Ends the server's side of the watch. */
  readonly connection: NestedAbort;
  readonly #line: ApiLine;
  readonly #options: WatchOptions;
  #trouble: Trouble | undefined;

  constructor(line: ApiLine, kind: string, options: WatchOptions) {
    this.kind = kind;
    this.connection = new NestedAbort(options.signal);
    this.#line = line;
    this.#options = options;
  }

  /** Breaks the watch with the error, or silences it. It does not recover when the trouble is over. */
  interrupt(trouble: Trouble): void {
    this.#trouble ??= trouble;
    this.connection.abort();
  }

  /** The server's events as they arrive, until the watch ends. `beforeEvent` may delay each of them, or throw. */
  async *pass<T extends KubeObject>(
    events: AsyncIterable<WatchEvent<T>>,
    beforeEvent: () => Promise<void> | void,
  ): AsyncIterable<WatchEvent<T>> {
    const line = this.#line;
    const { signal } = this.#options;
    let heardAt = line.clock.monotonic();
    for await (const event of events) {
      const trouble = this.#trouble ?? (line.hangs(this.kind) ? "silent" : line.refusal(this.kind));
      if (trouble) {
        yield trouble instanceof ApiError ? endedBy(trouble, signal) : await this.#silence(heardAt);
        return;
      }
      const delay = beforeEvent();
      if (delay) await delay;
      if (event.type === "ENDED") {
        yield await this.#end<T>(event);
        return;
      }
      const fault = await this.#disturb();
      if (fault) {
        yield fault;
        return;
      }
      heardAt = line.clock.monotonic();
      yield event;
      if (line.chance(line.weatherFor(this.kind).repeats) && !signal.aborted) yield event;
    }
  }

  async #end<T extends KubeObject>(event: WatchEvent<T>): Promise<WatchEvent<T>> {
    const { signal } = this.#options;
    await this.#line.follow(this.kind, signal).catch(() => undefined);
    return signal.aborted ? { type: "ENDED", end: { reason: "aborted" } } : event;
  }

  async #disturb(): Promise<WatchEvent<never> | undefined> {
    const { signal } = this.#options;
    const { breaks, expiries } = this.#line.weatherFor(this.kind);
    if (this.#line.chance(breaks)) return endedBy(this.#line.broken(), signal);
    if (this.#line.chance(expiries)) return { type: "ENDED", end: { reason: "expired" } };
    try {
      await this.#line.follow(this.kind, signal);
      return undefined;
    } catch (error) {
      return endedBy(error, signal);
    }
  }

  /** Simulates a dead watch: the caller receives nothing until `maxSilence` expires. */
  async #silence(heardAt: number): Promise<WatchEvent<never>> {
    const { maxSilence, signal } = this.#options;
    const { clock } = this.#line;
    try {
      await clock.sleep(Math.max(0, heardAt + maxSilence - clock.monotonic()), signal);
      return { type: "ENDED", end: { reason: "silent" } };
    } catch (error) {
      return endedBy(error, signal);
    }
  }
}
