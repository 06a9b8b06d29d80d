import { Counter, Gauge, Histogram, Registry } from "prom-client";
import {
  collectPrefixedProcessMetrics,
  collectProcessMetrics,
} from "../../lib/runtime/serving/collectProcessMetrics.ts";
import type { InjectionDecision } from "../../lib/inject/InjectionDecision.ts";
import type { ReviewRefusal } from "./admissionReview.ts";

/** The admission server's metrics. */
export interface AdmissionMetrics {
  /** Counts an answered review. `seconds` runs from the complete body to the response. */
  decided(decision: InjectionDecision, dryRun: boolean, seconds: number): void;
  /** Counts a request without a valid review. */
  refused(reason: ReviewRefusal): void;
}

/** The webhook's Prometheus metrics. */
export class WebhookMetrics implements AdmissionMetrics {
  /** Other parts of the process add their metrics here. */
  readonly registry = new Registry();
  readonly #reviews = new Counter({
    name: "stellar_peer_webhook_reviews_total",
    help: "Admission reviews answered, by action (inject, skip, reject) and reason.",
    labelNames: ["action", "reason", "dry_run"] as const,
    registers: [this.registry],
  });
  readonly #duration = new Histogram({
    name: "stellar_peer_webhook_review_duration_seconds",
    help: "Time from a review's body to its answer.",
    buckets: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.05, 0.25, 1],
    registers: [this.registry],
  });
  readonly #refused = new Counter({
    name: "stellar_peer_webhook_requests_refused_total",
    help: "Requests without a valid admission review, by reason.",
    labelNames: ["reason"] as const,
    registers: [this.registry],
  });
  readonly #dropped = new Counter({
    name: "stellar_peer_webhook_objects_dropped_total",
    help: "API objects that were ignored because they are too large, by kind.",
    labelNames: ["kind"] as const,
    registers: [this.registry],
  });

  readonly #requests = new Counter({
    name: "stellar_peer_webhook_api_requests_total",
    help: "Requests to the API server, by verb and status code; code is none if there was no response.",
    labelNames: ["verb", "code"] as const,
    registers: [this.registry],
  });
  readonly #provisioning = new Gauge({
    name: "stellar_peer_webhook_provisioning",
    help: "1 while this replica leads the provisioner's election.",
    registers: [this.registry],
  });

  readonly #certificateExpiry = new Gauge({
    name: "stellar_peer_webhook_certificate_expiry_seconds",
    help: "Time until the serving certificate expires; no sample before there is one.",
    registers: [this.registry],
    collect: () => this.#showExpiry(),
  });
  #certificateLeft: () => number | undefined = () => undefined;

  /**
   * `installation`, the namespace of the list, is a label of every series, so that alerts can tell installations apart.
   */
  constructor(version: string, installation?: string) {
    if (installation !== undefined) this.registry.setDefaultLabels({ installation });
    collectProcessMetrics(this.registry, { details: true });
    // The webhook's only deprecated names, from the release 0eaf7cd.
    collectPrefixedProcessMetrics(this.registry, "stellar_peer_webhook_");
    // Prometheus computes an increase only from a series that exists already.
    for (const mode of ["container", "native"])
      this.#reviews.inc({ action: "inject", reason: mode, dry_run: "false" }, 0);
    new Gauge({
      name: "stellar_peer_webhook_build_info",
      help: "Always 1; the label is the version.",
      labelNames: ["version"] as const,
      registers: [this.registry],
    }).set({ version }, 1);
  }

  decided(decision: InjectionDecision, dryRun: boolean, seconds: number): void {
    const reason = decision.action === "inject" ? decision.mode : decision.reason;
    this.#reviews.inc({ action: decision.action, reason, dry_run: String(dryRun) });
    this.#duration.observe(seconds);
  }

  refused(reason: ReviewRefusal): void {
    this.#refused.inc({ reason });
  }

  readonly requested = (verb: string, code: string): void => this.#requests.inc({ verb, code });

  readonly provisioning = (provisioning: boolean): void => this.#provisioning.set(provisioning ? 1 : 0);

  /** `left` returns the seconds until the serving certificate expires; each scrape calls it. */
  certificateExpiry(left: () => number | undefined): void {
    this.#certificateLeft = left;
  }

  /** Counts an ignored object. */
  dropped(kind: string): void {
    this.#dropped.inc({ kind });
  }

  #showExpiry(): void {
    const seconds = this.#certificateLeft();
    if (seconds === undefined) this.#certificateExpiry.remove();
    else this.#certificateExpiry.set(seconds);
  }
}
