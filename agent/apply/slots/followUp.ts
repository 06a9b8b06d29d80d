import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { DroppedPeer } from "./history/DroppedPeers.ts";
import { hasStalled } from "./lacksQuorum.ts";
import type { SlotsInput, SlotStep, Undo } from "./SlotsInput.ts";

function decideUndo(drop: DroppedPeer, input: SlotsInput): Undo | undefined {
  const { connections } = input.snapshot.core;
  const isGone = ({ id }: Pick<CorePeer, "id">): boolean => !connections.some((each) => each.id === id);
  if (!drop.hadQuorum || !hasStalled(input)) return undefined;
  const restored = [drop.connection, ...(drop.offer === "taken" ? drop.bystanders : [])].find(isGone);
  if (!restored) return undefined;
  const outbound = connections.filter(isOutbound);
  const taken = outbound.length < drop.slots ? undefined : outbound.find(({ id }) => id === drop.validatorId);
  return { do: "undo", droppedId: drop.connection.id, validator: drop.validator, taken, restored };
}

/**
 * What is left to do after a drop that made room.
 *
 * - If ledgers have stopped, the agent undoes the drop.
 * - Once the validator has the slot, or has failed to get it, the dropped peer is offered to Core. With full slots, Core
 *   takes it only if it prefers it. Left alone, Core does not dial a peer that it prefers by key.
 * - Core then evicts the first peer that it does not prefer (PeersList::acceptAuthenticatedPeer in
 *   src/overlay/OverlayManagerImpl.cpp, v27.1.0). If ledgers stop after that, the undo restores that peer.
 */
export function decideFollowUp(input: SlotsInput): SlotStep | undefined {
  const { dropBackoff, droppedPeers } = input.history.slots;
  const [undo] = droppedPeers.recent.flatMap((drop) => decideUndo(drop, input) ?? []);
  if (undo) return undo;
  const { connections } = input.snapshot.core;
  const due = droppedPeers.recent.find(
    ({ connection, offer, validator }) =>
      offer === "due" &&
      !dropBackoff.isUndecided(validator) &&
      !connections.some(({ address }) => address === connection.address),
  );
  return due && { do: "offer", connection: due.connection };
}
