import { dropReasons } from "../../../lib/contract/status/statusCodes.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { CoreHistory } from "../history/CoreHistory.ts";
import { validatorKey } from "../identify/PeerTarget.ts";
import { sampleSlots } from "./observeSlots.ts";
import { dialAddressOf } from "../plan/nextDialAddress.ts";
import type { DropStep } from "./planDrop.ts";
import type { ActOptions } from "../act/ActOptions.ts";
import { dialPeer } from "../act/dialPeer.ts";

/** Milliseconds between two drops of one node id as dead. Other tenants can fake a move. */
const deadPause = { own: 30_000, foreign: 1_800_000 };

/** Resolves with true if Core dropped the connection. */
async function requestDrop(
  { connection: { address, id }, peer, reason }: DropStep,
  { core, log, metrics }: ActOptions,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<boolean> {
  const result = await core.dropPeer(id, signal);
  const validator = validatorKey(peer);
  const fields = { reason, nodeId: id, address, peer: validator };
  if (!result.ok) {
    log.warn(
      { event: "core.drop.failed", ...fields },
      `could not ask Core to drop ${address}: ${result.detail}`,
    );
    return false;
  }
  history.dropCounts[reason] += 1;
  metrics.dropped(reason);
  log.info(
    { event: "core.drop", ...fields },
    `dropped the connection with ${address}: ${dropReasons[reason]} (${validator})`,
  );
  return true;
}

/** Asks Core to drop a connection. If that makes room for a validator, it also dials that validator. */
export async function dropPeer(
  step: DropStep,
  connections: readonly CorePeer[],
  options: ActOptions,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<void> {
  const { connection, isOwnNamespace, peer, target } = step;
  const { dropBackoff, nextDeadDropAt, refusals } = history;
  const before = target && (await sampleSlots(connections, options, history, signal));
  const isDropped = await requestDrop(step, options, history, signal);
  const now = options.clock.monotonic();
  if (!target?.answer) {
    for (const [id, at] of nextDeadDropAt) if (at <= now) nextDeadDropAt.delete(id);
    nextDeadDropAt.set(connection.id, now + (isOwnNamespace ? deadPause.own : deadPause.foreign));
  } else if (isDropped) {
    const { address, id } = target.answer;
    dropBackoff.dropped({ validator: validatorKey(peer), id, address, droppedId: connection.id, at: now });
    if (before) refusals.dialed(peer.peerString, { ...before, outbound: before.outbound - 1 });
    // Dial at once: within 3 s, Core gives the slot to another peer (OverlayManagerImpl::tick).
    await dialPeer(dialAddressOf(address, target), options, history, signal);
  } else dropBackoff.failed(validatorKey(peer), now);
}
