import type { Registry } from "prom-client";
import type { DiscoveryMetrics } from "../discover/DiscoveryMetrics.ts";
import { MetricSet } from "./MetricSet.ts";
import { NetworkLabels } from "./NetworkLabels.ts";

/** Prometheus metrics for discovery. */
export class DiscoveryPrometheus extends MetricSet implements DiscoveryMetrics {
  readonly #peers = this.gauge(
    "stellar_peer_agent_picture_peers",
    "Validators that the agent sees in the API, by network. Small networks beyond the limit count as other.",
    "network",
  );
  readonly #omissions = this.gauge(
    "stellar_peer_agent_picture_omissions",
    "Validators that the agent leaves out of the list, by reason.",
    "reason",
  );
  readonly #age = this.gauge(
    "stellar_peer_agent_picture_age_seconds",
    "Time since the agent last confirmed its validators with the API, updated every 10 s.",
  );
  readonly #changes = this.counter(
    "stellar_peer_agent_picture_changes_total",
    "Changes of the validators that the agent sees in the API, including the first reading.",
  );
  readonly #failing = this.gauge(
    "stellar_peer_agent_discovery_failing",
    "1 while objects of this kind can't be watched.",
    "kind",
  );
  readonly #failures = this.counter(
    "stellar_peer_agent_discovery_failures_total",
    "Times that watching objects of this kind started to fail.",
    "kind",
  );
  readonly #source = this.gauge(
    "stellar_peer_agent_discovery_source",
    "1 for the source of validators in use.",
    "source",
  );
  readonly #nowFailing = new Set<string>();
  readonly #networks = new NetworkLabels();

  constructor(registry: Registry) {
    super(registry);
    this.#age.set(Infinity);
  }

  viewUpdated(
    peersByNetwork: ReadonlyMap<string, number>,
    omissionsByReason: ReadonlyMap<string, number>,
  ): void {
    this.#peers.reset();
    this.#omissions.reset();
    for (const [network, count] of this.#networks.apply(peersByNetwork)) this.#peers.set({ network }, count);
    for (const [reason, count] of omissionsByReason) this.#omissions.set({ reason }, count);
  }

  aged(milliseconds: number): void {
    this.#age.set(milliseconds / 1_000);
  }

  changed(): void {
    this.#changes.inc();
  }

  failing(kind: string, failing: boolean): void {
    this.#failing.set({ kind }, failing ? 1 : 0);
    if (!failing) this.#nowFailing.delete(kind);
    else if (!this.#nowFailing.has(kind)) {
      this.#nowFailing.add(kind);
      this.#failures.inc({ kind });
    }
  }

  sourceChanged(source: "stellarnodes" | "endpointslices"): void {
    this.#source.reset();
    this.#source.set({ source }, 1);
  }
}
