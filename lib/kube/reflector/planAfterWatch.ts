import { ApiError } from "../ApiError.ts";
import type { WatchEnd } from "../KubeApi.ts";

interface WatchReport {
  readonly end: Exclude<WatchEnd, { readonly reason: "aborted" }>;
  /** An event or a bookmark arrived, or the server ended the watch on time. */
  readonly responded: boolean;
  /** The content is older than maxAge. */
  readonly aged: boolean;
  /** The watch directly followed a list. */
  readonly listed: boolean;
}

export interface AfterWatch {
  readonly next: "watch" | "list";
  /** Back off before the next step. */
  readonly pause: boolean;
  readonly failure?: ApiError;
}

/** Statuses that say nothing about the requested resourceVersion. */
const resumableStatuses = new Set([0, 401, 429, 500, 502, 503]);

/**
 * What to do after a watch. It resumes whenever possible, because an API server can't handle a full list from every
 * agent after an outage. If watches keep ending early without an event, it lists again.
 */
export function planAfterWatch({ end, responded, aged, listed }: WatchReport): AfterWatch {
  if (end.reason === "failed") {
    return {
      next: resumableStatuses.has(end.error.status) ? "watch" : "list",
      pause: true,
      failure: end.error,
    };
  }
  if (end.reason === "silent") return { next: "watch", pause: true, failure: silence() };
  // A resumed watch has already backed off. Back off only if the version of a new list expires at once.
  if (end.reason === "expired") return { next: "list", pause: listed && !responded };
  return responded ? { next: "watch", pause: false } : { next: aged ? "list" : "watch", pause: true };
}

function silence(): ApiError {
  return new ApiError({ status: 0, reason: "Timeout", message: "the watch stopped sending events" });
}
