import type { PublishMetrics } from "../publish/PublishMetrics.ts";
import { MetricSet } from "./MetricSet.ts";

/** Prometheus metrics for publishing. */
export class PublishPrometheus extends MetricSet implements PublishMetrics {
  readonly #writes = this.results(
    "stellar_peer_agent_publish_attempts_total",
    "Attempts to write the ConfigMap",
    ["written", "failed", "conflict", "refused"],
  );
  readonly #withheld = this.counter(
    "stellar_peer_agent_publish_withheld_total",
    "Times that publishing stopped, by reason.",
    "reason",
  );
  readonly #withholding = this.gauge(
    "stellar_peer_agent_publish_withholding",
    "1 for the current reason why the leader publishes nothing.",
    "reason",
  );
  readonly #restored = this.counter(
    "stellar_peer_agent_publish_restored_total",
    "Times that the agents' list replaced another writer's data.",
  );
  readonly #peers = this.gauge(
    "stellar_peer_agent_published_peers",
    "Peers in this agent's last written list.",
  );

  written(peers: number): void {
    this.#writes.inc({ result: "written" });
    this.#peers.set(peers);
  }

  withheld(reason: Parameters<PublishMetrics["withheld"]>[0]): void {
    this.#withheld.inc({ reason });
  }

  withholding(reason: Parameters<PublishMetrics["withholding"]>[0]): void {
    this.#withholding.reset();
    if (reason !== undefined) this.#withholding.set({ reason }, 1);
  }

  failed(): void {
    this.#writes.inc({ result: "failed" });
  }

  conflict(): void {
    this.#writes.inc({ result: "conflict" });
  }

  refused(): void {
    this.#writes.inc({ result: "refused" });
  }

  restored(): void {
    this.#restored.inc();
  }
}
