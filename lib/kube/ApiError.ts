import type { V1StatusCause } from "@kubernetes/client-node";
import { OperationalError } from "../runtime/OperationalError.ts";
import type { Wire } from "./KubeObject.ts";

interface ApiErrorInit {
  readonly status: number;
  readonly reason: string;
  readonly message: string;
  /** Milliseconds, from Retry-After. */
  readonly retryAfter?: number;
  readonly causes?: readonly Wire<V1StatusCause>[];
  readonly cause?: unknown;
}

/** Reasons of failures without an HTTP status (status 0). */
export type TransportReason = "ConnectionFailed" | "Timeout" | "InvalidAnswer";

const transientStatus = new Set([0, 401, 408, 429, 500, 502, 503, 504]);

/**
 * Every KubeApi call fails with this error. `status` is the HTTP status, or 0 if there was no answer. `reason` comes
 * from the Status object (`Conflict`, `NotFound`, `Expired`, …) or is a TransportReason. A write that failed with
 * status 0 or 5xx may still have taken effect.
 */
export class ApiError extends OperationalError {
  override readonly name = "ApiError";
  readonly status: number;
  readonly reason: string;
  /** Milliseconds to wait, as the server asked. */
  readonly retryAfter: number | undefined;
  /** The Status object's `details.causes`, such as the reason `NamespaceTerminating`; undefined if there are none. */
  readonly causes: readonly Wire<V1StatusCause>[] | undefined;
  /** True if a retry may succeed: no answer, 401 (token rotation), 408, 429 and 5xx. */
  readonly transient: boolean;

  constructor(init: ApiErrorInit) {
    super(init.message, { cause: init.cause });
    this.status = init.status;
    this.reason = init.reason;
    this.retryAfter = init.retryAfter;
    this.causes = init.causes;
    this.transient = transientStatus.has(init.status);
  }
}

/** A kind that this client has no path for: a bug in the program. */
export class UnknownKindError extends OperationalError {
  override readonly name = "UnknownKindError";
  readonly kind: string;

  constructor(kind: string) {
    super(`no path is known for objects of kind ${kind}`);
    this.kind = kind;
  }
}
