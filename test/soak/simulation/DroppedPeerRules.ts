import type { CoreModel, FakeConnection } from "../../../testkit/core/fake/CoreModel.ts";
import { outboundOf } from "./CoreLook.ts";
import { isInQuorumSet } from "./isInQuorumSet.ts";
import { privateRange } from "./OutsideQuorum.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { RuleContext } from "./RuleContext.ts";

/** Milliseconds after a drop within which an undisturbed agent offers the peer again, and undoes a drop that did harm. */
const followsUpWithin = 20_000;

/** Milliseconds after a drop for which its consequences may need mending. Agents' clocks run up to a tenth slow. */
const mendsWithin = 35_000;

/** An outside peer that lost its slot. */
interface DroppedPeer {
  readonly at: number;
  readonly connection: FakeConnection;
  /** Core's other outbound peers at that time. */
  readonly bystanders: readonly FakeConnection[];
  readonly run: CoreModel["tracking"];
  readonly peerRun: CoreModel["tracking"];
  /** Core was closing ledgers. */
  readonly wasClosing: boolean;
  /** How often the agent has dialed it since. */
  dials: number;
  /** The agent has dialed it because ledgers had stopped. */
  isUndone: boolean;
  /** Core has taken it back into full slots, so it prefers it. */
  isPreferred: boolean;
  /** Core has soon connected to it again, asked or not. */
  hasReturned: boolean;
  /** It held the slot of an earlier drop, and the agent's next dial was to undo that one. */
  wasHolder: boolean;
}

function isConnected(core: CoreModel, peer: CoreModel): boolean {
  return core.options.network.connectionsOf(core).some(({ other }) => other === peer);
}

/** True if the peer had none of the slots that the drop left alone. */
function cameAfter({ bystanders }: DroppedPeer, peer: CoreModel): boolean {
  return !bystanders.some(({ other }) => other === peer);
}

/** Invariants for the outside peers that agents drop to make room: which, and what must follow. */
export class DroppedPeerRules {
  readonly #world: RuleContext;
  readonly #dropped = new WeakMap<SimulatedAgent, DroppedPeer[]>();

  constructor(world: RuleContext) {
    this.#world = world;
  }

  /** Called when `/droppeer` has ended a live connection with an outside peer. */
  dropped(
    agent: SimulatedAgent,
    pod: ValidatorPod,
    connection: FakeConnection,
    kept: readonly FakeConnection[],
  ): void {
    const { cluster, rules, time } = this.#world;
    const { core } = pod;
    const what = `${agent.process.name} drops ${connection.other.key}`;
    const earlier = this.#of(agent, core);
    if (earlier.some((each) => each.isPreferred && each.connection.other === connection.other))
      rules.violated(`${what} again, although Core has shown that it prefers it`);
    const wasPath =
      agent.beforeDrop?.heard === true &&
      agent.look?.isClosing === true &&
      !cluster.network.hearsQuorum(core);
    if (wasPath && earlier.some((each) => each.isUndone && each.connection.other === connection.other))
      rules.violated(`${what} again, although ledgers stopped without it`);
    const quieter = wasPath ? this.#findQuieter(agent, core, connection, kept) : undefined;
    if (quieter)
      rules.violated(
        `${what}, through which Core hears its quorum, and keeps the quieter ${quieter.other.key}`,
      );
    const drop: DroppedPeer = {
      at: time.monotonic(),
      connection,
      bystanders: outboundOf(kept),
      run: core.tracking,
      peerRun: connection.other.tracking,
      wasClosing: agent.look?.isClosing === true,
      dials: 0,
      isUndone: false,
      isPreferred: false,
      hasReturned: false,
      wasHolder: false,
    };
    this.#dropped.set(agent, [...earlier, drop]);
    time.after(followsUpWithin, () => this.#checkFollowUp(agent, pod, drop));
  }

  /**
   * Called before a connect request. True if the address is that of a peer which a recent drop may have cost its slot.
   * `isSearch`: Core lacks outside peers, which is a reason to dial it again.
   */
  dialing(agent: SimulatedAgent, { core }: ValidatorPod, address: string, isSearch: boolean): boolean {
    const { rules, time } = this.#world;
    const drops = this.#recent(agent).filter(({ bystanders, connection }) =>
      [connection, ...bystanders].some((each) => each.address === address),
    );
    const last = this.#recent(agent).at(-1);
    if (last && agent.look?.isClosing === false && last.at >= agent.look.at)
      last.wasHolder = drops.some((each) => each !== last && cameAfter(each, last.connection.other));
    const own = drops.findLast(({ connection }) => connection.address === address);
    if (!own) return drops.length > 0;
    own.dials += 1;
    own.isUndone ||= own.wasClosing && agent.look?.isClosing === false;
    if (own.dials > 1 && agent.look?.isClosing === true && drops.length === 1 && !isSearch)
      rules.violated(`${agent.process.name} offers ${address} to Core again, although ledgers close`);
    const { other } = own.connection;
    const isFull = outboundOf(agent.look?.connections ?? []).length >= core.outboundSlots;
    if (isFull && own.dials === 1 && own.wasClosing)
      time.after(
        1_000,
        () =>
          (own.isPreferred = core.prefers(other) && isConnected(core, other) && agent.isUndisturbed(2_000)),
      );
    return true;
  }

  /** Called when the agent has read Core's peers. */
  looked(agent: SimulatedAgent): void {
    for (const drop of this.#recent(agent))
      drop.hasReturned ||=
        agent.look?.connections.some(({ other }) => other === drop.connection.other) === true;
  }

  /** True if ledgers have stopped after a recent drop that may have given this peer its slot. */
  mayUndo(agent: SimulatedAgent, holder: CoreModel): boolean {
    return agent.look?.isClosing === false && this.#recent(agent).some((drop) => cameAfter(drop, holder));
  }

  /** The dropped peers that were soon back. Their agent can't tell that from a preference, even if a slot was free. */
  returned(agent: SimulatedAgent, core: CoreModel): readonly CoreModel[] {
    return this.#of(agent, core).flatMap(({ connection, hasReturned }) =>
      hasReturned ? connection.other : [],
    );
  }

  /** The number of drops that the agent has undone, or whose peer was soon back. */
  countReverted(agent: SimulatedAgent, core: CoreModel): number {
    return this.#of(agent, core).filter(({ hasReturned, isUndone }) => hasReturned || isUndone).length;
  }

  /** A peer that the agent could have dropped instead, and that had brought less than half as many new messages per second. */
  #findQuieter(
    agent: SimulatedAgent,
    core: CoreModel,
    dropped: FakeConnection,
    kept: readonly FakeConnection[],
  ): FakeConnection | undefined {
    const { origins, peering, time } = this.#world;
    const rate = ({ authenticatedAt, other }: FakeConnection): number =>
      (agent.beforeDrop?.flood.get(other)?.unique ?? 0) / (time.monotonic() - authenticatedAt + 1_000);
    const isSpared = ({ address, other }: FakeConnection): boolean =>
      origins.isValidator(other) ||
      peering.isStatic(other) ||
      isInQuorumSet(core, other) ||
      address.startsWith(privateRange) ||
      this.#of(agent, core).some(({ connection }) => connection.other === other);
    return outboundOf(kept).find((each) => !isSpared(each) && rate(each) < rate(dropped) / 2);
  }

  #of(agent: SimulatedAgent, { tracking }: CoreModel): readonly DroppedPeer[] {
    return this.#dropped.get(agent)?.filter(({ run }) => run === tracking) ?? [];
  }

  /** A paused agent finishes its step when it resumes. */
  #recent(agent: SimulatedAgent): readonly DroppedPeer[] {
    const { look, process } = agent;
    const since =
      (look?.at ?? 0) -
      mendsWithin -
      process.clock.lastPause -
      (agent.isUndisturbed(mendsWithin) ? 0 : mendsWithin);
    return this.#dropped.get(agent)?.filter(({ at }) => at >= since) ?? [];
  }

  /** True if Core has no free slot, and a peer that an undo may drop has taken one since the drop. */
  #isSlotHeld(core: CoreModel, drop: DroppedPeer): boolean {
    const outbound = outboundOf(core.options.network.connectionsOf(core));
    const mayGo = ({ other }: FakeConnection): boolean =>
      cameAfter(drop, other) && (this.#world.origins.isValidator(other) || !isInQuorumSet(core, other));
    return outbound.length >= core.outboundSlots && outbound.some(mayGo);
  }

  #checkFollowUp(agent: SimulatedAgent, { core }: ValidatorPod, drop: DroppedPeer): void {
    const { connection, dials, run, wasClosing } = drop;
    if (core.tracking !== run || !agent.isUndisturbed(followsUpWithin + 1_000)) return;
    const violated = (what: string): void =>
      this.#world.rules.violated(`${agent.process.name} has dropped ${connection.other.key}, and ${what}`);
    if (dials === 0 && !drop.hasReturned && !drop.wasHolder) violated("has not offered it to Core again");
    const isStalled = wasClosing && (core.database.closedAt ?? 0) <= drop.at && core.state === "Synced!";
    if (!isStalled || isConnected(core, connection.other)) return;
    // A search may dial the same peer, but tells nobody that Core needs it.
    if (!drop.isUndone || agent.process.undoReportedAt <= drop.at)
      violated("has not undone that, although no ledger has closed since");
    else if (!drop.hasReturned && connection.other.tracking === drop.peerRun && this.#isSlotHeld(core, drop))
      violated("its undo has left the slot to another peer, although no ledger has closed since");
  }
}
