import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import { type CoreApi, type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { CoreHistory } from "../history/CoreHistory.ts";
import type { TrialEvidence } from "./history/DropBackoff.ts";
import type { SlotSample } from "./history/Refusals.ts";
import { isRefused, validatorKey } from "../identify/PeerTarget.ts";
import { dropSettingOf } from "./decideDrop.ts";
import type { Snapshot } from "../Snapshot.ts";

interface RefusalOptions {
  readonly core: Pick<CoreApi, "quorumSet" | "refusedOutbound">;
  readonly clock: Clock;
  readonly settings: Pick<AgentSettings, "dropPeers" | "reload">;
}

/** Milliseconds before the agent asks again for a count that Core failed to give. */
const sampleRetry = 60_000;

/** Reads Core's count of refusals. Resolves with undefined if Core fails to give it, and for a minute afterward. */
export async function sampleSlots(
  connections: readonly CorePeer[],
  { clock, core }: Pick<RefusalOptions, "clock" | "core">,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<SlotSample | undefined> {
  if (clock.monotonic() < history.nextSampleAt) return undefined;
  const count = await core.refusedOutbound(signal);
  if (count.ok) return { refused: count.value, outbound: connections.filter(isOutbound).length };
  history.nextSampleAt = clock.monotonic() + sampleRetry;
  return undefined;
}

function evidenceOf(validator: string, { targets }: Snapshot, { refusals }: CoreHistory): TrialEvidence {
  const { answer, connection, peer } = targets.find((each) => validatorKey(each.peer) === validator) ?? {};
  return {
    address: answer?.address,
    connectedId: connection?.authenticated ? connection.id : undefined,
    refusal: peer && refusals.get(peer.peerString),
  };
}

/**
 * Records in the history why measured dials failed and whether earlier drops helped. Reads Core's quorum set once a
 * drop may depend on it. It sends Core no request unless a peer is refused.
 */
export async function observeRefusals(
  snapshot: Snapshot,
  options: RefusalOptions,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<void> {
  if (snapshot.peering.obstacle) return;
  const { clock, core, settings } = options;
  const { dropBackoff, refusals } = history;
  const { connections } = snapshot.core;
  const refused = snapshot.targets.filter(isRefused);
  const outbound = connections.filter(isOutbound).map(({ id }) => id);
  refusals.observe(outbound.length, new Set(refused.map(({ peer }) => peer.peerString)));

  const ended = refused.filter(({ connection, peer }) => !connection && refusals.isDialing(peer.peerString));
  const after = ended.length > 0 ? await sampleSlots(connections, options, history, signal) : undefined;
  for (const { peer } of ended) refusals.ended(peer.peerString, after, clock.monotonic());
  dropBackoff.observe((validator) => evidenceOf(validator, snapshot, history), outbound, clock.monotonic());

  const isFull = refused.some(({ peer }) => refusals.get(peer.peerString)?.cause === "slots-full");
  if (!isFull || history.quorumSet || dropSettingOf(settings) !== "auto") return;
  const answer = await core.quorumSet(signal);
  if (answer.ok) history.quorumSet = answer.value;
}
