import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { effectiveLimit, outboundOf } from "./CoreLook.ts";
import { privateRange } from "./OutsideQuorum.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { RuleContext } from "./RuleContext.ts";

/** Milliseconds for which a Core may lack the quorum that it would have alone: an agent at rest looks every 30 s. */
const longestBehind = 45_000;

const mayNotDrop = "all slots are in use, and the agent may not drop";

/** The promise that a validator which reaches its quorum without agents also does with them. */
export class QuorumRules {
  /** Milliseconds for which Cores have lacked the quorum that their twins have, by the exemption that applied. */
  readonly exempted: Record<string, number> = {};
  readonly #world: RuleContext;
  /** Milliseconds for which a Core has lacked that quorum. An exemption only pauses this clock. */
  readonly #behindMs = new WeakMap<SimulatedAgent, number>();
  /** Milliseconds for which an agent that may not drop has not said that Core needs a drop. */
  readonly #unreportedMs = new WeakMap<SimulatedAgent, number>();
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

  /** Called every `periodMs`. */
  check(agent: SimulatedAgent, pod: ValidatorPod, periodMs: number): void {
    const { cluster, rules } = this.#world;
    const { network } = cluster;
    const { core } = pod;
    if (!core.options.quorumSet) return;
    if (!network.hearsQuorumAlone(core) || network.hearsQuorum(core)) {
      this.#behindMs.delete(agent);
      this.#unreportedMs.delete(agent);
      return;
    }
    const count = (clock: WeakMap<SimulatedAgent, number>, what: string): void => {
      const ms = (clock.get(agent) ?? 0) + periodMs;
      clock.set(agent, ms > longestBehind ? 0 : ms);
      if (ms <= longestBehind) return;
      const peers = network.connectionsOf(core).map(({ direction, other }) => `${other.key} ${direction}`);
      rules.violated(`the Core of ${agent.process.name} ${what}; it has ${peers.join(", ")}`);
    };
    const exemption = this.#findExemption(agent, pod);
    if (exemption === undefined) count(this.#behindMs, "lacks the quorum that it has without agents");
    else this.exempted[exemption] = (this.exempted[exemption] ?? 0) + periodMs;
    if (exemption === mayNotDrop && agent.status().apply.noRoom === undefined)
      count(this.#unreportedMs, "has no room, and its agent does not say so");
  }

  #findExemption(agent: SimulatedAgent, pod: ValidatorPod): string | undefined {
    const { core, dropPeers } = pod;
    if (!agent.isUndisturbed(1_000)) return "a fault keeps the agent from its Core";
    if (this.#backsOff(core)) return "Core's own backoff";
    if (this.#hasOnlyWatchers(core)) return "Core has filled its slots with watchers";
    if (isFullUnseen(pod)) return "Core has fewer slots than MAX_DIALED_PEERS";
    if (this.#picksByChance(agent, core)) return "Core has to pick a private address";
    const isFull = outboundOf(core.options.network.connectionsOf(core)).length >= core.outboundSlots;
    return isFull && dropPeers !== "auto" ? mayNotDrop : undefined;
  }

  /** Core's backoff is random, so a twin may be luckier. */
  #backsOff(core: CoreModel): boolean {
    const { cluster, peering, time } = this.#world;
    const nextAttempt = core.database.peers.get(peering.outside?.path.address ?? "")?.nextAttempt ?? 0;
    const connections = cluster.network.connectionsOf(core);
    return (
      nextAttempt > time.monotonic() &&
      outboundOf(connections).length < effectiveLimit(core.outboundSlots, connections)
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
