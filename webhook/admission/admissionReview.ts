import { type Fields, readRecord } from "../../lib/contract/readFields.ts";
import type { InjectionDecision } from "../../lib/inject/InjectionDecision.ts";

/** The part of an admission.k8s.io/v1 AdmissionReview's request that the webhook reads. */
export interface AdmissionRequest {
  readonly uid: string;
  /** `CREATE`, `UPDATE`, … . */
  readonly operation: string;
  /** The object's API group; empty for the core group. */
  readonly group: string;
  readonly kind: string;
  /** Empty for the object itself. */
  readonly subResource: string;
  readonly namespace: string;
  readonly object: unknown;
  /** The request must have no side effects. */
  readonly dryRun: boolean;
}

export interface AdmissionResponse {
  readonly uid: string;
  readonly allowed: boolean;
  readonly patchType?: "JSONPatch";
  /** JSON in base64. */
  readonly patch?: string;
  readonly status?: { readonly code: number; readonly reason: string; readonly message: string };
  readonly warnings?: readonly string[];
  /** For the API server's audit log. */
  readonly auditAnnotations?: Readonly<Record<string, string>>;
}

/** Why a request gets no AdmissionReview, with the HTTP status. Logs and metrics use these names. */
export const reviewRefusals = {
  "empty-body": 400,
  incomplete: 400,
  "not-json": 400,
  "not-an-admission-review": 400,
  "no-request": 400,
  "no-uid": 400,
  "wrong-content-type": 415,
  "too-large": 413,
  "too-many-values": 413,
  busy: 503,
  "not-found": 404,
  "wrong-method": 405,
  failed: 500,
} as const;

export type ReviewRefusal = keyof typeof reviewRefusals;

type AdmissionReviewResult =
  | { readonly ok: true; readonly request: AdmissionRequest }
  | { readonly ok: false; readonly reason: ReviewRefusal; readonly detail: string };

function refuse(reason: ReviewRefusal, detail: string): AdmissionReviewResult {
  return { ok: false, reason, detail };
}

/** Kubernetes's longest namespace, kind or uid. */
const longest = 253;

/** Returns an empty text for anything longer: it would reach logs and responses, and any client may send it. */
function text(value: unknown): string {
  return typeof value === "string" && value.length <= longest ? value : "";
}

function parseJson(body: Buffer): { readonly value: unknown } | { readonly error: string } {
  try {
    return { value: JSON.parse(body.toString("utf8")) as unknown };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

function readRequest(request: Fields): AdmissionRequest {
  const kind = readRecord(request["kind"]) ?? {};
  return {
    uid: text(request["uid"]),
    operation: text(request["operation"]),
    group: text(kind["group"]),
    kind: text(kind["kind"]),
    subResource: text(request["subResource"]),
    namespace: text(request["namespace"]),
    object: request["object"],
    dryRun: request["dryRun"] === true,
  };
}

/**
 * Reads an AdmissionReview of admission.k8s.io/v1 whose request has a uid. Does not check the request's object. Never
 * throws.
 */
export function readAdmissionReview(body: Buffer | undefined): AdmissionReviewResult {
  if (!body || body.length === 0) return refuse("empty-body", "the request has no body");
  const parsed = parseJson(body);
  if ("error" in parsed) return refuse("not-json", `the body is not JSON: ${parsed.error}`);
  const review = readRecord(parsed.value);
  if (review?.["kind"] !== "AdmissionReview" || review["apiVersion"] !== "admission.k8s.io/v1")
    return refuse("not-an-admission-review", "the body is not an AdmissionReview of admission.k8s.io/v1");
  const request = readRecord(review["request"]);
  if (!request) return refuse("no-request", "the AdmissionReview has no request");
  if (text(request["uid"]) === "") return refuse("no-uid", "the AdmissionReview's request has no uid");
  return { ok: true, request: readRequest(request) };
}

function withWarnings(warnings: readonly string[]): { warnings?: readonly string[] } {
  if (warnings.length === 0) return {};
  return { warnings };
}

/** The response to request `uid` that carries out a decision. */
export function buildResponse(uid: string, decision: InjectionDecision): AdmissionResponse {
  if (decision.action === "inject") {
    return {
      uid,
      allowed: true,
      patchType: "JSONPatch",
      patch: Buffer.from(JSON.stringify(decision.patch)).toString("base64"),
      ...withWarnings(decision.warnings),
      auditAnnotations: { injection: `injected as ${decision.mode}` },
    };
  }
  const audit = { auditAnnotations: { injection: `${decision.action}: ${decision.reason}` } };
  if (decision.action === "skip") return { uid, allowed: true, ...withWarnings(decision.warnings), ...audit };
  return {
    uid,
    allowed: false,
    status: { code: 422, reason: "Invalid", message: decision.detail },
    ...audit,
  };
}
