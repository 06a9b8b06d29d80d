import type { LinkProblem } from "./statusCodes.ts";

/** The state of a linked cluster, as the webhook's `/links` reports it. */
export interface LinkStatus {
  readonly cluster: string;
  /** Seconds since its list was last known to be current; null if it has not been current in this term. */
  readonly ageSeconds: number | null;
  /** Validators in its list, and those of them that are peers here. */
  readonly listed: number;
  readonly mirrored: number;
  /** Validators that don't fit into the link, and a sentence that names their namespaces; absent if all fit. */
  readonly omitted?: number;
  readonly omittedDetail?: string;
  readonly problem?: LinkProblem;
  readonly detail?: string;
  /** When the link's token expires, RFC 3339; absent if never. */
  readonly expiresAt?: string;
}
