import type { CoreModel, FakeConnection } from "../../../testkit/core/fake/CoreModel.ts";
import { effectiveLimit, outboundOf } from "./CoreLook.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { RuleContext } from "./RuleContext.ts";

/** Invariants for the room that Core needs to dial its own way to its quorum. */
export class RoomRules {
  readonly #world: RuleContext;
  /** By Core: when its agents asked for each listed address. */
  readonly #asked = new WeakMap<CoreModel, Map<string, number[]>>();

  /** By Core: the addresses that its table or its connections have had. */
  readonly #known = new WeakMap<CoreModel, Set<string>>();

  constructor(world: RuleContext) {
    this.#world = world;
  }

  /** Called when an agent has read its Core's peers. `calls`: when it has called its Core, which it must not flood. */
  looked({ look, process }: SimulatedAgent, { core }: ValidatorPod, calls: readonly number[]): void {
    const since = Math.max(core.tracking?.startedAt ?? Infinity, this.#world.time.monotonic() - 5_000);
    if ((calls.at(-4) ?? -Infinity) >= since)
      this.#world.rules.violated(`${process.name} calls its Core four times in 5 s`);
    const known = this.#known.get(core) ?? new Set<string>();
    for (const address of core.database.peers.addresses) known.add(address);
    for (const { address } of look?.connections ?? []) known.add(address);
    this.#known.set(core, known);
  }

  /**
   * Called before a connect request for a listed peer. If Core needs a validator that is not listed, the connections that
   * agents asked for stay below its effective limit, and leave it half of its slots. A member of its quorum set may go
   * beyond that, and so may any validator while a Core without ledgers shows no set, but never into the last slot.
   */
  dialing(
    { look, process, quorumSet }: SimulatedAgent,
    pod: ValidatorPod,
    { address, key }: CoreModel,
  ): void {
    const { core } = pod;
    const asked = this.#asked.get(core) ?? new Map<string, number[]>();
    this.#asked.set(core, asked.set(address, [...(asked.get(address) ?? []), this.#world.time.monotonic()]));
    if (!look || !this.#needsUnlisted(core)) return;
    // An agent can't tell the address of a pod that was gone before its start from a Service's.
    const isKnown = ({ begunAt, other }: FakeConnection): boolean =>
      begunAt >= process.startedAt ||
      this.#world.peering.isStatic(other) ||
      this.#world.cluster.running().some((each) => each.pod.core === other);
    const isOurs = (each: FakeConnection): boolean =>
      asked.get(each.address)?.includes(each.begunAt) === true && isKnown(each);
    const ours = outboundOf(core.options.network.connectionsOf(core)).filter(isOurs).length + 1;
    // Core does not show its slots. Operators who lower them are told to lower MAX_DIALED_PEERS too.
    const slots = Math.max(core.outboundSlots, pod.maxDialedPeers);
    const most = Math.min(Math.ceil(slots / 2), effectiveLimit(core.outboundSlots, look.connections) - 1);
    const isRefused = outboundOf(look.connections).length >= core.outboundSlots;
    const mayBeMember = quorumSet?.startedOn === look.startedOn ? quorumSet.keys.has(key) : !look.isClosing;
    const isExempt = mayBeMember && outboundOf(look.connections).length + 1 < slots;
    if (ours > most && !isRefused && !isExempt)
      this.#world.rules.violated(
        `${process.name} asks for outbound connection ${ours}, to ${address}, where ${most} leave Core room`,
      );
  }

  /**
   * Called before a connect request. True if it helps Core's search: Core has known the address, which is no validator's,
   * and lacks the outside peers that it would have alone.
   */
  isSearch({ look }: SimulatedAgent, { core }: ValidatorPod, address: string): boolean {
    const { origins, peering } = this.#world;
    const outside = outboundOf(look?.connections ?? []).filter(
      ({ other }) => !origins.isValidator(other) && !peering.isStatic(other),
    );
    const lacksPeers = outside.length < (look?.isClosing === true ? 1 : 3);
    return lacksPeers && this.#known.get(core)?.has(address) === true;
  }

  /** Why the agent must not yield a slot now, if it must not. */
  objectionToYield(
    { look, quorumSet }: SimulatedAgent,
    { core, maxDialedPeers }: ValidatorPod,
  ): string | undefined {
    if (!look) return "without a look at Core";
    if (look.isClosing) return "while Core closes ledgers";
    const slots = Math.min(core.outboundSlots, maxDialedPeers);
    if (outboundOf(look.connections).length < effectiveLimit(slots, look.connections))
      return "while Core has room to dial";
    const connected = new Set(
      [core, ...look.connections.map(({ other }) => other)]
        .filter((each) => this.#world.origins.isValidator(each))
        .map(({ key }) => key),
    );
    const isComplete =
      quorumSet !== undefined &&
      [...quorumSet.keys].every((key) => connected.has(key)) &&
      !look.connections.some(({ dead }) => dead);
    return isComplete ? "while Core is connected to its whole quorum set" : undefined;
  }

  /** True if the members that the list may ever show are too few for Core's quorum set. */
  #needsUnlisted(core: CoreModel): boolean {
    const { origins, peering } = this.#world;
    const { keys, members, threshold } = core.options.network.quorumSetOf(core);
    const unlisted = [...members].filter((each) => !origins.isValidator(each) && !peering.isStatic(each));
    // The common set follows the fleet, unlike a real one. It counts only while it is as the agent read it.
    const read = this.#world.cluster.running().find(({ pod }) => pod.core === core)?.pod.agent?.quorumSet;
    const isAsRead =
      read?.startedOn !== core.startedOn ||
      (read.keys.size === keys.length && keys.every((key) => read.keys.has(key)));
    return isAsRead && keys.length - unlisted.length < threshold && unlisted.length > 0;
  }
}
