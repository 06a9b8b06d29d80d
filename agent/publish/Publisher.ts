import type { PublisherStatus } from "../../lib/contract/status/AgentStatus.ts";
import type { ElectionTerm } from "../../lib/kube/election/LeaderElector.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import { ConfigMapClient } from "./ConfigMapClient.ts";
import { PublisherLog } from "./PublisherLog.ts";
import type { PublisherStatusChange } from "./PublisherStatusChange.ts";
import type { PublisherOptions, TermMemory } from "./PublisherOptions.ts";
import { PublishingTerm } from "./PublishingTerm.ts";

/**
 * The leader's work: keeps the ConfigMap equal to this agent's own view.
 *
 * After a quiet period, a change is written within 0.1 s, which collects the events of one change. Further changes
 * are collected and written at most once a second, a full list every two seconds. Failures are retried until the write
 * succeeds or the term ends. An outdated view is never published; the stored list then stays as it is.
 */
export class Publisher {
  readonly #options: PublisherOptions;
  readonly #client: ConfigMapClient;
  readonly #log: PublisherLog;
  readonly #changed = new Notifier();
  readonly #memory: TermMemory = { refusedTerms: 0 };
  #status: PublisherStatus = {};

  constructor(options: PublisherOptions) {
    const { api, configMap, events, holder, log } = options;
    this.#options = options;
    this.#client = new ConfigMapClient({ api, configMap, holder });
    this.#log = new PublisherLog(log, `${configMap.namespace}/${configMap.name}`, events);
  }

  /**
   * Publishes until the signal aborts, then resolves. Rejects with a StepDownError if the server has refused the list
   * for a minute, or this agent has been unable to read for two: the caller should then step down for the time given in
   * the error.
   */
  async lead(term: ElectionTerm, signal: AbortSignal): Promise<void> {
    this.#report({ epoch: term.epoch });
    const publishing = new PublishingTerm({
      publisher: this.#options,
      client: this.#client,
      log: this.#log,
      epoch: term.epoch,
      memory: this.#memory,
      changed: this.#changed,
      report: (change) => this.#report(change),
    });
    try {
      await publishing.run(signal);
    } finally {
      this.#report({ epoch: undefined, withheld: undefined, lastError: undefined });
      this.#log.current();
    }
  }

  /** The view may have changed. */
  notify(): void {
    this.#changed.notify();
  }

  status(): PublisherStatus {
    return this.#status;
  }

  #report(change: PublisherStatusChange): void {
    if ("withheld" in change) this.#options.metrics.withholding(change.withheld?.reason);
    const entries = Object.entries({ ...this.#status, ...change });
    this.#status = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
}
