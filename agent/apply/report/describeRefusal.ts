import type { PeerRefusal, PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { noDropReasons, refusalReasons } from "../../../lib/contract/status/statusCodes.ts";
import type { StaleConnection } from "../identify/StaleConnections.ts";

/** The cause, why the agent does not remove it, and the cure, as part of a sentence. */
export function describeRefusal({ cure, noDrop, reason }: PeerRefusal): string {
  const objection = noDrop === undefined ? "" : `; the agent drops no peer, because ${noDropReasons[noDrop]}`;
  return `it answers, but ${refusalReasons[reason]}${objection}; ${cure}`;
}

/** A peer's status with what is known of its refusal and of a stale connection. */
export function withRefusal(
  status: PeerStatus,
  refusal: PeerRefusal | undefined,
  stale: StaleConnection | undefined,
): PeerStatus {
  if (status.state === "connected" || status.state === "self" || (!refusal && !stale)) return status;
  return {
    ...status,
    ...(refusal && { state: "unreached", refusal, detail: describeRefusal(refusal) }),
    ...(stale && {
      state: "stale",
      address: stale.connection.address,
      direction: stale.connection.direction,
    }),
  };
}
