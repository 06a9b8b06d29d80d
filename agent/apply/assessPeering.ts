import type { CoreInfo } from "../../lib/contract/status/AgentStatus.ts";
import type { AnyPeer } from "../../lib/contract/Peer.ts";
import { type WaitingReason, waitingReasons } from "../../lib/contract/status/statusCodes.ts";
import type { AgentSettings } from "../agentSettings.ts";
import type { CoreResult } from "../core/CoreApi.ts";
import type { ChosenPeers } from "./choosePeers.ts";
import { decideHealth, type Health } from "./decideHealth.ts";
import {
  byAddress,
  decideOwnNetwork,
  isOwnEntry,
  type OwnNetwork,
  ownIdentityOf,
  peersOfNetwork,
  tenantsByAddress,
} from "./ownNetwork.ts";
import { planDialing } from "./planDialing.ts";

/** What one check found. */
export interface PeeringFindings {
  readonly chosen: ChosenPeers | undefined;
  /** The peers of the mounted list, if there is one. */
  readonly mounted: readonly AnyPeer[] | undefined;
  /** Core's answer, and the monotonic time in milliseconds at which it came. */
  readonly info: CoreResult<CoreInfo>;
  readonly answeredAt: number;
}

type PeeringSettings = Pick<AgentSettings, "pod" | "corePeerPort" | "maxDialedPeers" | "loopbackPeers">;

export interface Obstacle {
  readonly reason: WaitingReason;
  readonly detail: string;
}

/** The inputs of a plan, besides the agent's settings. */
interface PlanBasis {
  readonly chosen: readonly AnyPeer[];
  readonly mounted: readonly AnyPeer[] | undefined;
  /** Core's own passphrase. */
  readonly passphrase: string;
}

export interface Peering {
  /** Undefined if nothing is planned. */
  readonly basis?: PlanBasis;
  readonly health: Health;
  /** Why the agent takes no step on Core; undefined if it may. */
  readonly obstacle: Obstacle | undefined;
  readonly own: OwnNetwork | undefined;
  /** Possible peers of Core, one per address. */
  readonly others: readonly AnyPeer[];
  /** Who lists each of their addresses: see tenantsByAddress. */
  readonly tenants: ReadonlyMap<string, readonly string[]>;
  /** Number of chosen peers on other networks. */
  readonly otherNetworks: number;
  /** Entries of other validators that claim this validator's own address. */
  readonly usurping: readonly AnyPeer[];
  /** Entries whose addresses can't belong to another host. */
  readonly special: readonly AnyPeer[];
  /** The peers Core should be connected to, in either direction. */
  readonly planned: readonly AnyPeer[];
  /** The mounted addresses on Core's network, joined into one text: what a config-reload would read. */
  readonly mounted: string | undefined;
}

const none: Omit<Peering, "basis" | "health" | "obstacle" | "own"> = {
  others: [],
  tenants: new Map(),
  otherNetworks: 0,
  usurping: [],
  special: [],
  planned: [],
  mounted: undefined,
};

function isSame(a: PlanBasis, b: PlanBasis | undefined): boolean {
  return a.chosen === b?.chosen && a.mounted === b.mounted && a.passphrase === b.passphrase;
}

/**
 * Derives the plan for Core from the chosen peers and Core's own answer. `previous` is the result of the last check:
 * its proof of health goes on, and its plan is reused if the lists did not change.
 */
export function assessPeering(
  { chosen, mounted, info, answeredAt }: PeeringFindings,
  settings: PeeringSettings,
  previous?: Peering,
): Peering {
  const self = ownIdentityOf(settings);
  const passphrase = info.ok ? info.value.network : undefined;
  const decision = chosen && decideOwnNetwork(chosen.peers, self, passphrase);
  const own = decision?.ok ? decision.own : undefined;
  const health = decideHealth(info, own, previous?.health.proof, answeredAt);
  const without = (obstacle: Obstacle): Peering => ({ ...none, health, own, obstacle });
  if (!chosen || !decision) return without({ reason: "no-list", detail: waitingReasons["no-list"] });
  if (!decision.ok) return without({ reason: decision.reason, detail: decision.detail });
  const obstacle =
    health.verdict === "waiting" ? { reason: health.reason, detail: health.detail } : undefined;
  if (!own || passphrase === undefined) return { ...none, health, own, obstacle };
  if (obstacle?.reason === "network-mismatch") return without(obstacle);
  const basis = { chosen: chosen.peers, mounted, passphrase };
  if (previous && isSame(basis, previous.basis)) return { ...previous, health, own, obstacle };
  const { loopbackPeers, maxDialedPeers: maxDialed } = settings;
  const membership = { self, network: own.network, passphrase, loopbackPeers };
  const { others, ...rest } = peersOfNetwork(chosen.peers, membership);
  const entry = chosen.peers.find((peer) => isOwnEntry(peer, self)) ?? { ...self, name: self.pod };
  const reloadable = mounted && peersOfNetwork(mounted, membership).others;
  return {
    basis,
    health,
    own,
    obstacle,
    others: byAddress(others),
    tenants: tenantsByAddress(others),
    ...rest,
    planned: planDialing({ self: entry, others, maxDialed }),
    mounted: reloadable?.map((peer) => peer.peerString).join(),
  };
}
