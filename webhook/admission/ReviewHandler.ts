import type { EventRecorder } from "../../lib/kube/EventRecorder.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { InjectionContext, InjectionDecision } from "../../lib/inject/InjectionDecision.ts";
import { planInjection } from "../../lib/inject/planInjection.ts";
import {
  type AdmissionRequest,
  buildResponse,
  readAdmissionReview,
  type ReviewRefusal,
  reviewRefusals,
} from "./admissionReview.ts";
import { maxDetail, recordDecision, logDecision } from "./reportDecision.ts";
import type { AdmissionMetrics } from "./WebhookMetrics.ts";

/** Plans the injection if the request creates a pod; skips any other request. */
export function decideRequest(request: AdmissionRequest, context: InjectionContext): InjectionDecision {
  const { group, kind, subResource, operation } = request;
  if (group === "" && kind === "Pod" && subResource === "" && operation === "CREATE")
    return planInjection(request.object, context);
  const detail = `${operation || "an operation"} of ${kind || "an object"}${subResource && `/${subResource}`}`;
  return { action: "skip", reason: "not-a-pod-creation", detail, warnings: [] };
}

/** Together at most 4096 characters: beyond that, the API server (1.37) cuts each warning after 256. */
const maxWarning = 500;

const maxWarnings = 8;

/** Shortens the decision's texts: they quote the pod, which may hold anything. */
function shortenDecision(decision: InjectionDecision): InjectionDecision {
  const warnings = decision.warnings.slice(0, maxWarnings).map((text) => text.slice(0, maxWarning));
  if (decision.action === "inject") return { ...decision, warnings };
  return { ...decision, detail: decision.detail.slice(0, maxDetail), warnings };
}

export interface ReviewHandlerOptions {
  /** The context for pods of this namespace. */
  readonly context: (namespace: string) => InjectionContext;
  readonly log: Log;
  readonly metrics: AdmissionMetrics;
  readonly clock: Clock;
  readonly events: Pick<EventRecorder, "record">;
}

/** The HTTP response; `body` is sent as JSON. */
export interface ReviewAnswer {
  readonly status: number;
  readonly body: object;
}

/**
 * Answers AdmissionReviews; anything else gets a 4xx with the reason. Also logs, counts and writes Events, and has no
 * other side effects, so a dry run is no special case. Never throws.
 */
export class ReviewHandler {
  readonly #options: ReviewHandlerOptions;

  constructor(options: ReviewHandlerOptions) {
    this.#options = options;
  }

  answer(body: Buffer | undefined): ReviewAnswer {
    const { clock, events, log, metrics } = this.#options;
    const start = clock.monotonic();
    const review = readAdmissionReview(body);
    if (!review.ok) return this.refuse(review.reason, review.detail);
    const { request } = review;
    const decision = shortenDecision(this.#decide(request));
    const response = buildResponse(request.uid, decision);
    metrics.decided(decision, request.dryRun, (clock.monotonic() - start) / 1000);
    logDecision(log, request, decision);
    recordDecision(events, request, decision);
    return { status: 200, body: { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response } };
  }

  /** The response to a request without a valid review. */
  refuse(reason: ReviewRefusal, detail: string): ReviewAnswer {
    this.#options.metrics.refused(reason);
    this.#options.log.warn({ event: "review.invalid", reason }, detail);
    return { status: reviewRefusals[reason], body: { reason, message: detail } };
  }

  /** A bug here must not stop the pod from being created, nor leave the request without a response. */
  #decide(request: AdmissionRequest): InjectionDecision {
    try {
      return decideRequest(request, this.#options.context(request.namespace));
    } catch (error) {
      this.#options.log.error(
        { event: "http.failed", err: error },
        "a review failed; its pod starts without a peer agent",
      );
      const detail = "the webhook failed; the pod starts without a peer agent";
      return { action: "skip", reason: "internal-error", detail, warnings: [detail] };
    }
  }
}
