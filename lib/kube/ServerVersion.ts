import { backoffDelay } from "../runtime/backoffDelay.ts";
import { ChangeFilter } from "../runtime/ChangeFilter.ts";
import type { Clock } from "../runtime/Clock.ts";
import type { Log } from "../runtime/Log.ts";
import type { Random } from "../runtime/Random.ts";
import type { CallOptions } from "./KubeApi.ts";

export interface ServerVersionOptions {
  /** Reads the API server's minor version: 37 for 1.37. */
  readonly minorVersion: (options: CallOptions) => Promise<number>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

const retryMs = { initial: 500, maximum: 30_000 };
/** Milliseconds between two requests: a control plane may be upgraded while the program runs. */
const periodMs = 600_000;

/**
 * The API server's minor version. Retried until known, then refreshed every ten minutes; a failure keeps the last
 * known version.
 */
export class ServerVersion {
  readonly #options: ServerVersionOptions;
  readonly #reported = new ChangeFilter();
  #minor: number | undefined;

  constructor(options: ServerVersionOptions) {
    this.#options = options;
  }

  minor(): number | undefined {
    return this.#minor;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options;
    let failures = 0;
    for (;;) {
      failures = (await this.#refresh(signal)) ? 0 : failures + 1;
      await clock.sleep(failures === 0 ? periodMs : backoffDelay(retryMs, failures - 1, random), signal);
    }
  }

  /** Returns false if the request failed. */
  async #refresh(signal: AbortSignal): Promise<boolean> {
    const { log } = this.#options;
    try {
      const minor = await this.#options.minorVersion({ signal });
      if (minor !== this.#minor)
        log.info({ event: "server.version", minor }, `the API server is Kubernetes 1.${minor}`);
      this.#minor = minor;
      this.#reported.forget("failure");
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (this.#reported.changed("failure"))
        log.warn({ event: "server.failed", err: error }, "can't read the API server's version; retrying");
      return false;
    }
  }
}
