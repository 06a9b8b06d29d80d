import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { DroppedPeer } from "./history/DroppedPeers.ts";
import { surelyLacksQuorum } from "./lacksQuorum.ts";
import type { SlotsInput, SlotStep, Undo } from "./SlotsInput.ts";

function decideUndo(drop: DroppedPeer, input: SlotsInput): Undo | undefined {
  const { connections } = input.snapshot.core;
  const isGone = ({ id }: Pick<CorePeer, "id">): boolean => !connections.some((each) => each.id === id);
  const isStalled = drop.hadQuorum && surelyLacksQuorum(input);
  const evicted = drop.offer === "taken" ? drop.bystanders.filter(isGone) : [];
  const restored = isStalled
    ? [drop.connection, ...evicted].find(isGone)
    : evicted.find(({ isNeeded }) => isNeeded);
  if (!restored) return undefined;
  const outbound = connections.filter(isOutbound);
  const taken = outbound.length < drop.slots ? undefined : outbound.find(({ id }) => id === drop.validatorId);
  const why = isStalled ? "stalled" : "evicted";
  return { do: "undo", why, droppedId: drop.connection.id, validator: drop.validator, taken, restored };
}

/**
 * What is left to do after a drop that made room.
 *
 * - If ledgers have stopped, the validator gives the slot back to the dropped peer.
 * - Once the validator has the slot, or has failed to get it, the dropped peer is offered to Core. With full slots, Core
 *   takes it only if it prefers it. Left alone, Core does not dial a peer that it prefers by key.
 * - Core then evicts the first peer that it does not prefer (PeersList::acceptAuthenticatedPeer in
 *   src/overlay/OverlayManagerImpl.cpp, v27.1.0). If it needs that one, the validator gives way to it.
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
