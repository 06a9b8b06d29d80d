import { backoffDelay } from "../lib/runtime/backoffDelay.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import { ConfigurationError } from "../lib/runtime/ConfigurationError.ts";
import type { Heartbeat } from "../lib/runtime/Heartbeat.ts";
import type { Log } from "../lib/runtime/Log.ts";
import type { Random } from "../lib/runtime/Random.ts";

/** An agent, with what must be released after its run. */
export interface Supervised {
  readonly agent: {
    readonly heartbeats: readonly Heartbeat[];
    run(signal: AbortSignal): Promise<void>;
    status(): unknown;
  };
  readonly close: () => void;
}

interface SupervisorOptions {
  /** Makes a new agent. @throws ConfigurationError */
  readonly create: () => Supervised;
  /** Whether a failure starts a new agent. Otherwise `run` rejects with it. */
  readonly keepsRunning: boolean;
  /** Called with true when an agent has failed, and with false when one starts. */
  readonly onFailed?: (failed: boolean) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

/** The limit and the reset are the kubelet's for a container that crashes (Kubernetes, "Pod Lifecycle"). */
const backoffMs = { initial: 2_000, maximum: 300_000 };
const resetAfterMs = 600_000;

/**
 * Runs the agent, and starts a new one in the same process if it fails. An exit would make the pod unready and take
 * Core out of its Services, and a new container would have the same settings, files and API objects.
 */
export class Supervisor {
  readonly #options: SupervisorOptions;
  #agent: Supervised["agent"] | undefined;
  #failure: string | undefined;
  #started = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, keepsRunning, random } = this.#options;
    for (let failures = 0; !signal.aborted; failures += 1) {
      const startedAt = clock.monotonic();
      try {
        await this.#runOne(signal);
      } catch (error) {
        if (!keepsRunning || signal.aborted) throw error;
        if (clock.monotonic() - startedAt >= resetAfterMs) failures = 0;
        const delayMs = backoffDelay(backoffMs, failures, random);
        this.#report(error, delayMs);
        this.#options.onFailed?.(true);
        await clock.sleep(delayMs, signal).catch(() => undefined);
      }
    }
  }

  /** The loops that must make progress: none between two agents. */
  heartbeats(): readonly Heartbeat[] {
    return this.#agent?.heartbeats ?? [];
  }

  /** True once an agent has run, and from then on. */
  started(): boolean {
    return this.#started;
  }

  /** Why no agent runs now; undefined while one does. */
  failure(): string | undefined {
    return this.#failure;
  }

  status(): unknown {
    return this.#agent?.status();
  }

  async #runOne(signal: AbortSignal): Promise<void> {
    const { agent, close } = this.#options.create();
    this.#agent = agent;
    this.#failure = undefined;
    this.#options.onFailed?.(false);
    this.#started = true;
    try {
      await agent.run(signal);
    } catch (error) {
      this.#agent = undefined;
      throw error;
    } finally {
      close();
    }
  }

  #report(error: unknown, delayMs: number): void {
    const { log } = this.#options;
    const retry = `the agent connects no peers, and tries again in ${Math.ceil(delayMs / 1_000)} s`;
    if (error instanceof ConfigurationError) {
      // `/status` is open to every pod, so it shows no value and no unexpected error.
      this.#failure = error.message.replaceAll(/"(?:[^"\\]|\\.)*"/g, '"…"');
      for (const problem of error.problems)
        log.error({ event: "configuration.invalid" }, `${problem}; ${retry}`);
      return;
    }
    this.#failure = "one of its loops has failed; its log has the error";
    const message = error instanceof Error ? error.message : String(error);
    log.error({ event: "agent.failed", err: error }, `a loop failed: ${message}; ${retry}`);
  }
}
