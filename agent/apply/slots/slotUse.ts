import type { AgentSettings } from "../../agentSettings.ts";
import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import { hostOf } from "./describeOutbound.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** How Core's outbound slots are used, and how many of them the agent may fill. */
export interface SlotUse {
  /** Core's TARGET_PEER_CONNECTIONS, as far as the agent knows. */
  readonly slots: number;
  /** Core dials by itself while it has fewer outbound peers. */
  readonly coreLimit: number;
  /** The number of its authenticated outbound peers. */
  readonly outbound: number;
  /** Those that are listed validators. The agent can't tell who dialed them, so it counts them all as its own. */
  readonly validators: readonly CorePeer[];
  /** The others. */
  readonly outside: readonly CorePeer[];
  /** The agent dials while Core has fewer outbound validators. */
  readonly budget: number;
}

interface UseInput extends Pick<SlotsInput, "history" | "snapshot"> {
  readonly settings: Pick<AgentSettings, "maxDialedPeers">;
}

/**
 * Core's limit while no peer has called it, whatever its slots (MIN_INBOUND_FACTOR, availableOutboundAuthenticatedSlots in
 * src/overlay/OverlayManagerImpl.cpp, v27.1.0). Connections made by `/connect` count.
 */
export const uncalledLimit = 3;

/** The outbound slots that stay with other peers: half, rounded down, and at least one. */
export function reservedSlots(slots: number): number {
  return Math.max(1, Math.floor(slots / 2));
}

function measureSlotUse(
  connections: readonly CorePeer[],
  isValidator: (connection: CorePeer) => boolean,
  slots: number,
): SlotUse {
  const outbound = connections.filter(isOutbound);
  const { validators = [], outside = [] } = Object.groupBy(outbound, (each) =>
    isValidator(each) ? "validators" : "outside",
  );
  const hasInbound = connections.some(
    ({ authenticated, direction }) => authenticated && direction === "inbound",
  );
  const coreLimit = hasInbound ? slots : Math.min(slots, uncalledLimit);
  // Core may have fewer slots than the agent thinks. Until it holds one by itself, a third dial could take its last.
  const certainLimit = outside.length > 0 ? coreLimit : Math.min(slots, uncalledLimit);
  const budget = Math.max(1, Math.min(certainLimit - 1, slots - reservedSlots(slots)));
  return { slots, coreLimit, outbound: outbound.length, validators, outside, budget };
}

/** Core does not show its configuration. Until it refuses a peer for lack of a slot, MAX_DIALED_PEERS stands for it. */
function believedSlots({ history, settings }: UseInput): number {
  const { hasBeenFull, mostOutbound } = history.slots.refusals;
  // PREFERRED_PEERS_ONLY looks like full slots, however few peers Core has.
  const assumed = hasBeenFull ? Math.min(settings.maxDialedPeers, uncalledLimit) : settings.maxDialedPeers;
  return Math.max(assumed, mostOutbound);
}

/** Applies measureSlotUse. A connection with a validator at an unlisted address, such as a Service's, is Core's own. */
export function slotUseOf(input: UseInput): SlotUse {
  const { core, stale, targets } = input.snapshot;
  const addresses = [
    ...targets.flatMap((target) => target.addresses),
    ...stale.map(({ connection }) => connection.address),
    ...input.history.tenantDials.former.flatMap(({ address, isConnected }) => (isConnected ? address : [])),
  ];
  const hosts = new Set(addresses.map(hostOf));
  return measureSlotUse(core.connections, ({ address }) => hosts.has(hostOf(address)), believedSlots(input));
}
