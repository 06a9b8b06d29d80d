import type { SourceName } from "../../lib/contract/status/AgentStatus.ts";
export interface SourceFacts {
  readonly configured: SourceName | "auto";
  /** The current source of the picture. */
  readonly current: SourceName | undefined;
  /** StellarNodes are served, and their watch works. */
  readonly nodesServed: boolean;
  /** Milliseconds for which every request for StellarNodes was answered with 404; undefined if the last one was not. */
  readonly missingFor: number | undefined;
  /** The sources whose content is complete. */
  readonly ready: Readonly<Record<SourceName, boolean>>;
}

export interface SourceChoice {
  /** The source to watch, so that it becomes ready. */
  readonly wanted: SourceName | undefined;
  /** The source of the picture. A new source is used only once it is ready. */
  readonly used: SourceName | undefined;
  readonly reason: string;
}

/** In milliseconds. A replaced CRD or a starting API server causes 404s for a while. */
const confirmation = 60_000;

function want(facts: SourceFacts): { readonly wanted: SourceName | undefined; readonly reason: string } {
  const { configured, current, nodesServed, missingFor } = facts;
  if (configured !== "auto") return { wanted: configured, reason: "configured" };
  if (nodesServed) return { wanted: "stellarnodes", reason: "StellarNodes are served" };
  if (missingFor === undefined) return { wanted: current, reason: "no answer about StellarNodes yet" };
  if (current !== "stellarnodes") return { wanted: "endpointslices", reason: "StellarNodes are not served" };
  if (missingFor > confirmation)
    return { wanted: "endpointslices", reason: "StellarNodes are no longer served" };
  return { wanted: current, reason: "StellarNodes may be gone" };
}

/**
 * Chooses the source. `auto` uses StellarNodes if they are served. If they disappear, the old picture stays until the
 * absence is confirmed and the other source is ready. Errors other than 404 change nothing.
 *
 * It does not matter whether any StellarNode exists: a tenant could otherwise create one, and so hide every validator
 * that only a Service shows.
 */
export function chooseSource(facts: SourceFacts): SourceChoice {
  const { wanted, reason } = want(facts);
  const used = wanted !== undefined && facts.ready[wanted] ? wanted : facts.current;
  return { wanted, used, reason };
}
