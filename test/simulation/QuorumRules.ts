import type { CoreModel } from "../lab/fake-core/CoreModel.ts";
import { promptCore } from "./FaultyCore.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { World } from "./World.ts";

/** Milliseconds for which a Core may lack the quorum that it would have alone: an agent looks every 30 s. */
const longestBehind = 45_000;

/** The most outbound peers with which Core still dials by itself, plus one. */
function ownLimit(core: CoreModel): number {
  const isCalled = core.options.network.connectionsOf(core).some(({ direction }) => direction === "inbound");
  return isCalled ? core.outboundSlots : Math.min(3, core.outboundSlots);
}

/** Invariants for Cores whose quorum needs a validator that is not listed. */
export class QuorumRules {
  readonly #world: World;
  /** Since when a Core has lacked the quorum that its twin has. */
  readonly #behindSince = new WeakMap<SimulatedAgent, number>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Checks that a validator which reaches its quorum without agents also does with them. */
  check(agent: SimulatedAgent, pod: ValidatorPod): void {
    const { rules, time } = this.#world;
    if (!this.#isBehind(pod.core) || !this.#canAct(agent, pod)) {
      this.#behindSince.delete(agent);
      return;
    }
    const since = this.#behindSince.get(agent) ?? time.now();
    this.#behindSince.set(agent, since);
    if (time.now() - since <= longestBehind) return;
    this.#behindSince.delete(agent);
    const peers = this.#world.cluster.network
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
    // Core's backoff is random, so a twin may be luckier.
    const nextAttempt = core.database.peers.get(peering.outside.path.address)?.nextAttempt ?? 0;
    const outbound = network.connectionsOf(core).filter(({ direction }) => direction === "outbound");
    return nextAttempt <= time.now() || outbound.length >= ownLimit(core);
  }

  #canAct({ process }: SimulatedAgent, { core, coreLatency }: ValidatorPod): boolean {
    return core.answersPlainly && coreLatency === promptCore && !process.clock.stoodStill(2_000);
  }
}
