import type { CoreInfo } from "../../../lib/contract/status/AgentStatus.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import { type WaitingReason, waitingReasons } from "../../../lib/contract/status/statusCodes.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { CoreResult } from "../../core/CoreApi.ts";
import type { ChosenPeers } from "./choosePeers.ts";
import type { Exclusions } from "../identify/UncertainPeers.ts";
import { decideHealth, type Health } from "../observe/decideHealth.ts";
import {
  byAddress,
  decideOwnNetwork,
  isOwnEntry,
  type Membership,
  type NetworkPeers,
  type OwnNetwork,
  ownIdentityOf,
  peersOfNetwork,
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
  /** Uncertain peers that have not answered for Core's network. */
  readonly excluded?: Exclusions | undefined;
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
  readonly excluded: Exclusions | undefined;
  readonly network: string;
  /** Core's own passphrase. */
  readonly passphrase: string;
}

/** Whom Core should be connected to. */
interface Plan extends Omit<NetworkPeers, "others"> {
  /** Possible peers of Core, one per address. */
  readonly others: readonly AnyPeer[];
  /** The peers Core should be connected to, in either direction. */
  readonly planned: readonly AnyPeer[];
}

export interface Peering extends Plan {
  /** Undefined if nothing is planned. */
  readonly basis?: PlanBasis;
  readonly health: Health;
  /** Why the agent takes no step on Core; undefined if it may. */
  readonly obstacle: Obstacle | undefined;
  readonly own: OwnNetwork | undefined;
  /** Whether the chosen peers include this agent's validator; undefined without any. */
  readonly isListed: boolean | undefined;
  /** The mounted addresses on Core's network, joined into one text: what a config-reload would read. */
  readonly mounted: string | undefined;
}

const noPlan: Plan = {
  others: [],
  entriesAt: new Map(),
  uncertain: new Map(),
  otherNetworks: 0,
  usurping: [],
  special: [],
  planned: [],
};

function makePlan({ chosen, excluded }: PlanBasis, membership: Membership, maxDialed: number): Plan {
  const { self } = membership;
  const found = peersOfNetwork(chosen, membership);
  const left = new Map([...(excluded ?? [])].filter(([peerString]) => found.uncertain.has(peerString)));
  const others =
    left.size === 0 ? found.others : found.others.filter(({ peerString }) => !left.has(peerString));
  const entry = chosen.find((peer) => isOwnEntry(peer, self)) ?? { ...self, name: self.pod };
  return {
    ...found,
    others: found.others.length === found.entriesAt.size ? others : byAddress(others),
    otherNetworks: found.otherNetworks + [...left.values()].filter((why) => why === "elsewhere").length,
    planned: planDialing({ self: entry, others, maxDialed }),
  };
}

/** A Core reads only the entries that name its network. */
function reloadable(mounted: readonly AnyPeer[], membership: Membership): string {
  const { others, uncertain } = peersOfNetwork(mounted, membership);
  const isRead = ({ network, peerString }: AnyPeer): boolean =>
    !uncertain.has(peerString) || network === membership.network;
  return others.flatMap((peer) => (isRead(peer) ? peer.peerString : [])).join();
}

/**
 * Derives the plan for Core from the chosen peers and Core's own answer. `previous` is the result of the last check:
 * its proof of health goes on, and whatever has the same inputs is reused.
 */
export function assessPeering(
  { chosen, excluded, mounted, info, answeredAt }: PeeringFindings,
  settings: PeeringSettings,
  previous?: Peering,
): Peering {
  const self = ownIdentityOf(settings);
  const passphrase = info.ok ? info.value.network : undefined;
  const entries = chosen?.peers.filter((peer) => isOwnEntry(peer, self));
  const decision = entries && decideOwnNetwork(entries, self, passphrase);
  const own = decision?.ok ? decision.own : undefined;
  const health = decideHealth(info, own, previous?.health.proof, answeredAt);
  const state = { health, own, isListed: entries && entries.length > 0 };
  const without = (obstacle: Obstacle | undefined): Peering => ({
    ...noPlan,
    ...state,
    obstacle,
    mounted: undefined,
  });
  if (!chosen || !decision) return without({ reason: "no-list", detail: waitingReasons["no-list"] });
  if (!decision.ok) return without({ reason: decision.reason, detail: decision.detail });
  const obstacle =
    health.verdict === "waiting" ? { reason: health.reason, detail: health.detail } : undefined;
  if (!own || passphrase === undefined || obstacle?.reason === "network-mismatch") return without(obstacle);
  const basis = { chosen: chosen.peers, mounted, excluded, network: own.network, passphrase };
  const membership = { self, network: own.network, passphrase, loopbackPeers: settings.loopbackPeers };
  const keptFor = (...inputs: readonly (keyof PlanBasis)[]): Peering | undefined =>
    inputs.every((input) => basis[input] === previous?.basis?.[input]) ? previous : undefined;
  const plan =
    keptFor("chosen", "excluded", "passphrase") ?? makePlan(basis, membership, settings.maxDialedPeers);
  const read =
    keptFor("mounted", "network", "passphrase")?.mounted ?? (mounted && reloadable(mounted, membership));
  return { ...plan, ...state, basis, obstacle, mounted: read };
}
