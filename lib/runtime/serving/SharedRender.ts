import type { Clock } from "../Clock.ts";

/** Milliseconds for which a result is shared. */
const goodForMs = 250;

/**
 * Shares the result of an expensive render among all requests within a quarter of a second. A failure rejects the
 * waiting requests and is not cached.
 */
export class SharedRender {
  readonly #clock: Clock;
  readonly #render: () => Promise<string> | string;
  #last: { readonly at: number; readonly body: Promise<Buffer> } | undefined;

  constructor(clock: Clock, render: () => Promise<string> | string) {
    this.#clock = clock;
    this.#render = render;
  }

  async get(): Promise<Buffer> {
    const now = this.#clock.monotonic();
    if (this.#last && now - this.#last.at < goodForMs) return this.#last.body;
    const last = { at: now, body: this.#renderBytes() };
    this.#last = last;
    try {
      return await last.body;
    } catch (error) {
      if (this.#last === last) this.#last = undefined;
      throw error;
    }
  }

  async #renderBytes(): Promise<Buffer> {
    return Buffer.from(await this.#render());
  }
}
