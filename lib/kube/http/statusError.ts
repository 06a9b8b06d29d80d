import type { V1Status, V1StatusCause, V1StatusDetails } from "@kubernetes/client-node";
import { DeadlineError } from "../../runtime/withDeadline.ts";
import { ApiError, type TransportReason } from "../ApiError.ts";

/** A proxy may answer with any JSON, so the fields may not have the types of V1Status. */
type Status = { readonly [Field in keyof V1Status]?: unknown } & {
  readonly details?: { readonly [Field in keyof V1StatusDetails]?: unknown };
};

/** Reasons for answers without a Status object, such as those of a proxy. */
const plainReasons: Readonly<Record<number, string>> = {
  400: "BadRequest",
  401: "Unauthorized",
  403: "Forbidden",
  404: "NotFound",
  405: "MethodNotAllowed",
  409: "Conflict",
  410: "Expired",
  413: "RequestEntityTooLarge",
  422: "Invalid",
  429: "TooManyRequests",
  500: "InternalError",
  503: "ServiceUnavailable",
  504: "Timeout",
};

/** The longest Retry-After in seconds. A gateway may ask for an hour during a minute of maintenance. */
const longestRetryAfterSeconds = 60;

/** Characters of an unknown answer in the message. */
const maxQuote = 200;

/**
 * The ApiError for a refusal: from the Status object if there is one (meta/v1 Status), otherwise from the HTTP
 * status. Retry-After in seconds takes precedence over retryAfterSeconds; a date is ignored, and the limit is a minute.
 */
export function statusError(httpStatus: number, body: string, retryAfterHeader?: unknown): ApiError {
  const { message, reason, details, code } = parseStatus(body);
  const status = typeof code === "number" && httpStatus === 200 ? code : httpStatus;
  const retryAfter = seconds(retryAfterHeader) ?? seconds(details?.retryAfterSeconds);
  return new ApiError({
    status,
    reason: typeof reason === "string" && reason !== "" ? reason : (plainReasons[status] ?? "Unknown"),
    message: typeof message === "string" ? message : `HTTP ${status}: ${body.slice(0, maxQuote).trim()}`,
    ...(retryAfter !== undefined && { retryAfter }),
    ...(Array.isArray(details?.causes) && { causes: details.causes as V1StatusCause[] }),
  });
}

function parseStatus(body: string): Status {
  try {
    const parsed = JSON.parse(body) as Status | null;
    return parsed?.kind === "Status" ? parsed : {};
  } catch {
    return {};
  }
}

function seconds(value: unknown): number | undefined {
  const number = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : value;
  return typeof number === "number" && number > 0
    ? Math.min(number, longestRetryAfterSeconds) * 1_000
    : undefined;
}

/** The ApiError for a call without a usable answer. */
export function transportError(cause: unknown): ApiError {
  if (cause instanceof ApiError) return cause;
  const detail = cause instanceof Error ? cause.message : String(cause);
  return new ApiError({ status: 0, reason: reasonOf(cause), message: detail, cause });
}

function reasonOf(cause: unknown): TransportReason {
  if (cause instanceof DeadlineError) return "Timeout";
  return cause instanceof SyntaxError || cause instanceof RangeError ? "InvalidAnswer" : "ConnectionFailed";
}
