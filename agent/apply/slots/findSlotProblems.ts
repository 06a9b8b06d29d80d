import type { NoRoom, SlotProblems } from "../../../lib/contract/status/AgentStatus.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** True if a healthy Core needs validators that are not listed, and all of its peers are listed validators. */
function hearsIndirectly({ snapshot: { core, peering, roster, targets } }: SlotsInput): boolean {
  if (roster.need !== "outside" || peering.health.verdict !== "healthy") return false;
  const validators = targets.filter(({ peer }) => peer.nodeType !== "External");
  return core.connections.every(
    ({ authenticated, id }) => !authenticated || validators.some(({ connection }) => connection?.id === id),
  );
}

/** What the operator should know about Core's way to its quorum. */
export function findSlotProblems(noRoom: NoRoom | undefined, input: SlotsInput): SlotProblems {
  const { undone } = input.history.slots;
  const retryInSeconds = undone && Math.ceil((undone.until - input.now) / 1_000);
  const isBackingOff = undone !== undefined && retryInSeconds !== undefined && retryInSeconds > 0;
  return {
    ...(noRoom && { noRoom }),
    ...(hearsIndirectly(input) && { noOutsidePeer: true }),
    ...(isBackingOff && { undoneDrop: { address: undone.address, nodeId: undone.id, retryInSeconds } }),
  };
}
