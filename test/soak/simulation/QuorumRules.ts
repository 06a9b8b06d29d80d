import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { effectiveLimit, outboundOf } from "./CoreLook.ts";
import { privateRange } from "./OutsideQuorum.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { RuleContext } from "./RuleContext.ts";

/** Milliseconds for which a Core may lack the quorum that it would have alone: an agent at rest looks every 30 s. */
const longestBehind = 45_000;

/** The promise that a validator which reaches its quorum without agents also does with them. */
export class QuorumRules {
  readonly #world: RuleContext;
  /** Since when a Core has lacked the quorum that its twin has. */
  readonly #behindSince = new WeakMap<SimulatedAgent, number>();
  /** The run of Core in which an agent has seen it connected to the path to its quorum. */
  readonly #sawPath = new WeakMap<SimulatedAgent, CoreModel["tracking"]>();

  constructor(world: RuleContext) {
    this.#world = world;
  }

  /** Called when an agent has read its Core's peers. */
  looked(agent: SimulatedAgent, { core }: ValidatorPod): void {
    const path = this.#world.peering.outside?.path;
    if (outboundOf(agent.look?.connections ?? []).some(({ other }) => other === path))
      this.#sawPath.set(agent, core.tracking);
  }

  check(agent: SimulatedAgent, pod: ValidatorPod): void {
    const { cluster, rules, time } = this.#world;
    if (
      !this.#isBehind(pod.core) ||
      !agent.isUndisturbed(1_000) ||
      isReported(agent, pod) ||
      isFullUnseen(pod) ||
      this.#picksByChance(agent, pod.core)
    ) {
      this.#behindSince.delete(agent);
      return;
    }
    const since = this.#behindSince.get(agent) ?? time.monotonic();
    this.#behindSince.set(agent, since);
    if (time.monotonic() - since <= longestBehind) return;
    this.#behindSince.delete(agent);
    const peers = cluster.network
      .connectionsOf(pod.core)
      .map(({ direction, other }) => `${other.key} ${direction}`);
    rules.violated(
      `the Core of ${agent.process.name} lacks the quorum that it has without agents; it has ${peers.join(", ")}`,
    );
  }

  #isBehind(core: CoreModel): boolean {
    const { cluster, peering, time } = this.#world;
    const { network } = cluster;
    if (!peering.outside || !core.options.quorumSet) return false;
    if (!network.hearsQuorumAlone(core) || network.hearsQuorum(core)) return false;
    if (this.#hasOnlyWatchers(core)) return false;
    // Core's backoff is random, so a twin may be luckier.
    const nextAttempt = core.database.peers.get(peering.outside.path.address)?.nextAttempt ?? 0;
    const connections = network.connectionsOf(core);
    return (
      nextAttempt <= time.monotonic() ||
      outboundOf(connections).length >= effectiveLimit(core.outboundSlots, connections)
    );
  }

  /**
   * A known limit: Core tells no private address. Until its agent has seen it, Core has to pick it among the validators
   * that it remembers. It must still have room for that.
   */
  #picksByChance(agent: SimulatedAgent, core: CoreModel): boolean {
    const connections = core.options.network.connectionsOf(core);
    return (
      this.#world.peering.outside?.path.address.startsWith(privateRange) === true &&
      this.#sawPath.get(agent) !== core.tracking &&
      outboundOf(connections).length < effectiveLimit(core.outboundSlots, connections)
    );
  }

  /**
   * A known limit: Core remembers a watcher whose agent has called it, and may fill its last slot with it. No list shows
   * watchers, so its own agent takes that for Core's choice of an outside peer.
   */
  #hasOnlyWatchers(core: CoreModel): boolean {
    const { cluster, origins } = this.#world;
    const connections = cluster.network.connectionsOf(core);
    const peers = outboundOf(connections).map(({ other }) => other);
    return (
      peers.length >= effectiveLimit(core.outboundSlots, connections) &&
      !peers.some((peer) => origins.isValidator(peer)) &&
      cluster.running().some(({ pod, validator }) => validator.watches && peers.includes(pod.core))
    );
  }
}

/**
 * A known limit: Core does not show its slots. If a peer has called and Core has fewer than MAX_DIALED_PEERS, its agent
 * can't see that they are full.
 */
function isFullUnseen({ core, maxDialedPeers }: ValidatorPod): boolean {
  const connections = core.options.network.connectionsOf(core);
  const outbound = outboundOf(connections).length;
  return outbound >= core.outboundSlots && outbound < effectiveLimit(maxDialedPeers, connections);
}

/** Only a drop helps a Core that uses all of its slots. An agent that may not drop has to say so. */
function isReported(agent: SimulatedAgent, { core, dropPeers }: ValidatorPod): boolean {
  const isFull = outboundOf(core.options.network.connectionsOf(core)).length >= core.outboundSlots;
  return isFull && dropPeers !== "auto" && agent.status().apply.noRoom !== undefined;
}
