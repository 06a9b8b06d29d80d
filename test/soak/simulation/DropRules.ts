import type { CoreModel, FakeConnection, RecordedDrop } from "../../../testkit/core/fake/CoreModel.ts";
import { promptCore } from "./FaultyCore.ts";
import { isInQuorumSet } from "./isInQuorumSet.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { SimulatedProcess } from "./SimulatedProcess.ts";
import type { ValidatorPod } from "./Validator.ts";
import { fairWeather } from "../../../testkit/api/Weather.ts";
import type { RuleContext } from "./RuleContext.ts";
import type { DroppedPeerRules } from "./DroppedPeerRules.ts";
import type { RoomRules } from "./RoomRules.ts";

/** Milliseconds within which an undisturbed agent drops a dead connection once its validator answers elsewhere. */
const dropsWithin = 20_000;

/** Milliseconds for which an agent drops no second dead connection of one node id. Other tenants can fake a move. */
const deadPause = { own: 35_000, foreign: Infinity };

/** In these milliseconds, an agent may make room for one pod twice that did not help. "Many minutes" of backoff follow. */
const flapWindow = 300_000;

const mostInVain = 2;

/** Milliseconds in which an agent makes room for other namespaces once: half an hour, on a fast clock. */
const foreignPause = 1_600_000;

/** Milliseconds after a drop within which the connection that it made room for must exist. */
const helpsWithin = 10_000;

/** Milliseconds for which an agent follows a drop: 30 s, on a slow clock. */
const followedFor = 35_000;

/** Milliseconds after which a fresh view certainly shows a pod. */
const surelySeen = 100_000;

/** Milliseconds for which a view must show a pod until a reconcile has seen it: usually, and beside a slow Core. */
const reconciledWithin = { calm: 1_000, disturbed: 15_000 };

/** The outbound slots that stay with peers other than the cluster's validators. */
export function reservedSlots({ outboundSlots }: CoreModel): number {
  return Math.max(1, Math.floor(outboundSlots / 2));
}

/** A drop that was to make room for a validator. */
interface Attempt {
  readonly at: number;
  readonly wanted: CoreModel;
  /** The start of the agent's Core. After a restart its configuration may differ, so the agent tries again. */
  readonly startedOn: string;
  helped: boolean;
  /** The connection was still there when the agent stopped following the drop. */
  lasted: boolean;
  /** The validator's Core was cut off, stopped or restarted meanwhile, so the drop may have connected it. */
  isExcused: boolean;
}

/** Invariants for the connections that agents drop, and for those that they must drop. */
export class DropRules {
  readonly #world: RuleContext;
  readonly #droppedPeerRules: DroppedPeerRules;
  readonly #roomRules: RoomRules;
  readonly #attempts = new WeakMap<SimulatedAgent, Attempt[]>();
  /** By agent and vanished Core: since when nothing has kept the agent from dropping the dead connection. */
  readonly #dueSince = new WeakMap<SimulatedAgent, ReadonlyMap<CoreModel, number>>();
  /** The address of a validator that the agent has dropped before its view showed it. */
  readonly #unseen = new WeakMap<SimulatedAgent, string>();

  constructor(world: RuleContext, droppedPeerRules: DroppedPeerRules, roomRules: RoomRules) {
    this.#world = world;
    this.#droppedPeerRules = droppedPeerRules;
    this.#roomRules = roomRules;
  }

  /** True if the agent has made room for a validator of another namespace. */
  madeForeignRoom(agent: SimulatedAgent, core: CoreModel): boolean {
    const { origins } = this.#world;
    return this.#attempts.get(agent)?.some(({ wanted }) => origins.isForeign(core, wanted)) === true;
  }

  /** True if what came of its drops entitles the agent to back off: two did not help, or one for this validator. */
  mayBackOff(agent: SimulatedAgent, core: CoreModel, validator: CoreModel): boolean {
    const attempts = this.#attempts.get(agent)?.filter(({ startedOn }) => startedOn === core.startedOn) ?? [];
    const inVain = attempts.filter(({ helped }) => !helped);
    const lost = attempts.filter(({ helped, lasted }) => helped && !lasted);
    const failures = inVain.length + lost.length + this.#droppedPeerRules.countReverted(agent, core);
    return (
      Math.min(attempts.length, failures) >= mostInVain ||
      inVain.some(({ wanted }) => wanted.key === validator.key)
    );
  }

  /** True, once, for the dial that offers Core a validator which the agent took for an outside peer and dropped. */
  offersUnseen(agent: SimulatedAgent, address: string): boolean {
    return this.#unseen.get(agent) === address && this.#unseen.delete(agent);
  }

  /** Called when `/droppeer` ends a connection. */
  dropped(pod: ValidatorPod, drop: RecordedDrop): void {
    const { agent, core, dropPeers } = pod;
    if (!agent) return;
    const { connection } = drop;
    const what = `${agent.process.name} drops ${connection.other.key} at ${connection.address}`;
    const violated = (why: string): void => this.#world.rules.violated(`${what}, ${why}`);
    this.#world.trace.add(
      agent.process.name,
      `drops ${connection.other.key}${connection.dead ? ", dead" : ""}`,
    );
    if (core.database.bans.size > 0) violated("and bans it");
    if (dropPeers === "never") violated("with DROP_PEERS=never");
    // `/droppeer` takes a key, so it hits whichever connection has replaced the one that the agent saw.
    const checkedAt = agent.look?.at ?? -Infinity;
    if (connection.dead || connection.authenticatedAt >= checkedAt || this.#isSuperseded(connection.other))
      return;
    const { origins, peering } = this.#world;
    const { direction, other } = connection;
    const isOurs = direction === "outbound" && (origins.isValidator(other) || peering.isStatic(other));
    const objection = this.#objection(agent, core, drop, checkedAt);
    if (dropPeers === "dead") violated("alive, with DROP_PEERS=dead");
    else if (!isOurs) {
      if (objection !== undefined) violated(objection);
      this.#droppedPeerRules.dropped(agent, pod, connection, drop.kept);
    } else if (objection === undefined) this.#unseen.set(agent, connection.address);
    else if (!this.#droppedPeerRules.mayUndo(agent, other)) {
      const untimely = this.#roomRules.objectionToYield(agent, pod);
      if (untimely !== undefined) violated(`${objection}, ${untimely}`);
    }
  }

  /** Called when an agent logs that it made room for a validator, which it names as `NAMESPACE/NAME`. */
  madeRoom({ agent, core }: ValidatorPod, peer: string): void {
    if (!agent) return;
    const { origins, rules, time } = this.#world;
    const wanted = origins.lastCoreOf(peer.replace(/-0$/, ""));
    const what = `${agent.process.name} makes room for ${peer}`;
    if (!wanted || !origins.isValidator(wanted) || !origins.isEntitled(core, wanted)) {
      rules.violated(`${what}, which is no validator of its namespace or quorum set`);
      return;
    }
    const { startedOn } = core;
    const attempts = this.#attempts.get(agent)?.filter((each) => each.startedOn === startedOn) ?? [];
    if (agent.look?.state === "Joining SCP" && !isInQuorumSet(core, wanted))
      rules.violated(`${what}, which is not in its quorum set, while Core searches for its quorum`);
    if (
      origins.isForeign(core, wanted) &&
      attempts.some(
        (each) => origins.isForeign(core, each.wanted) && each.at > time.monotonic() - foreignPause,
      )
    )
      rules.violated(`${what}, its second drop for another namespace`);
    const inVain = attempts.filter(
      (each) =>
        each.wanted === wanted && !each.helped && !each.isExcused && each.at > time.monotonic() - flapWindow,
    );
    if (inVain.length >= mostInVain) rules.violated(`${what} again, after ${inVain.length} drops in vain`);
    const attempt = {
      at: time.monotonic(),
      wanted,
      startedOn,
      helped: false,
      lasted: false,
      isExcused: false,
    };
    const { tracking } = wanted;
    this.#attempts.set(agent, [...attempts, attempt]);
    const isConnected = (): boolean =>
      core.options.network.connectionsOf(core).some(({ other }) => other === wanted);
    time.after(followedFor, () => (attempt.lasted = isConnected()));
    // A connection that comes and is evicted at once is no help.
    time.after(helpsWithin, () => {
      attempt.helped = isConnected();
      attempt.isExcused = wanted.tracking !== tracking || !this.#world.cluster.network.coreAt(wanted.address);
    });
  }

  /** Records the addresses that an agent knows. Its loop is level-triggered, and misses a pod that is shown only briefly. */
  viewChanged(process: SimulatedProcess, added: readonly string[], removed: readonly string[]): void {
    const { cluster, time } = this.#world;
    for (const address of added) if (!process.seen.has(address)) process.seen.set(address, time.monotonic());
    for (const address of removed) {
      const shownFor = time.monotonic() - (process.seen.get(address) ?? -Infinity);
      if (added.includes(address) || shownFor >= reconciledWithin.disturbed) continue;
      const pod = cluster.running().find((each) => each.pod.agent?.process === process)?.pod;
      const isCalm =
        pod?.agent?.status().peers.source === "picture" &&
        pod.core.answersPlainly &&
        pod.coreLatency === promptCore &&
        !process.clock.stoodStill(reconciledWithin.disturbed);
      if (!isCalm || shownFor < reconciledWithin.calm) process.seen.delete(address);
    }
  }

  /** Checks that dead connections go long before Core's own timeout. */
  check(agent: SimulatedAgent, pod: ValidatorPod): void {
    const { cluster, rules, time } = this.#world;
    if (pod.dropPeers === "never" || time.monotonic() - cluster.vanishedAt > surelySeen) return;
    const before = this.#dueSince.get(agent);
    const due = cluster.network
      .connectionsOf(pod.core)
      .filter((each) => each.dead && this.#isDue(agent, pod, each));
    const since = new Map(due.map(({ other }) => [other, before?.get(other) ?? time.monotonic()]));
    this.#dueSince.set(agent, since);
    for (const [other, at] of since)
      if (time.monotonic() - at > dropsWithin)
        rules.violated(
          `${agent.process.name} keeps the dead connection with ${other.key}, which answers elsewhere`,
        );
  }

  /** Why the agent must not drop this live connection, if it must not. */
  #objection(
    agent: SimulatedAgent,
    core: CoreModel,
    { connection, kept }: RecordedDrop,
    checkedAt: number,
  ): string | undefined {
    const { direction, other } = connection;
    // A real Core's quorum set is fixed until it restarts. The model's grows when a validator joins.
    const read = agent.quorumSet?.startedOn === core.startedOn ? agent.quorumSet.keys : undefined;
    const isMember = isInQuorumSet(core, other) && (read?.has(other.key) ?? true);
    if (isMember) return "which is alive and in its quorum set";
    if (this.#world.peering.isStatic(other)) return "which is a static peer";
    if (this.#isListed(agent, other)) return "which is alive and listed";
    if (direction === "inbound") return "which takes no outbound slot";
    // An undo gives an outside peer's slot to another one.
    if (!this.#world.origins.isValidator(other) && this.#droppedPeerRules.mayUndo(agent, other))
      return undefined;
    const validators = kept.filter(
      (each) =>
        each.direction === "outbound" &&
        each.authenticatedAt < checkedAt &&
        this.#isListed(agent, each.other),
    );
    const left = core.outboundSlots - validators.length - 1;
    return left < reservedSlots(core)
      ? `and leaves other peers ${left} of ${core.outboundSlots} slots`
      : undefined;
  }

  /**
   * True for a Core that outlived its pod and that pod's successor. An agent can't tell its address from a Service in
   * front of the successor, so it takes the connection for dead when the successor is replaced in turn.
   */
  #isSuperseded(other: CoreModel): boolean {
    const addresses = this.#world.origins.get(other)?.validator.addresses ?? [];
    return addresses.slice(0, -2).some(({ value }) => other.address.startsWith(`${value}:`));
  }

  #isListed(agent: SimulatedAgent, other: CoreModel): boolean {
    const origin = this.#world.origins.get(other);
    if (!origin || origin.validator.watches || origin.validator.pod?.core !== other) return false;
    const { apply, discovery } = agent.status();
    const isOld = this.#world.time.monotonic() - origin.since > surelySeen;
    return (
      apply.peers.some(({ peerString }) => peerString === other.address) ||
      (isOld && (discovery.ageSeconds ?? Infinity) < 50)
    );
  }

  /** True if the agent has seen the validator leave the connection's address, and no fault is in its way. */
  #isDue(
    agent: SimulatedAgent,
    { core, coreLatency }: ValidatorPod,
    { address, other }: FakeConnection,
  ): boolean {
    const { network } = this.#world.cluster;
    const { process } = agent;
    const successor = this.#world.origins.get(other)?.validator.pod?.core;
    if (!successor?.running || !network.coreAt(successor.address) || successor.passphrase !== core.passphrase)
      return false;
    const isCalm = process.line.weather === fairWeather && !process.clock.stoodStill(dropsWithin);
    if (!isCalm || !core.answersPlainly || coreLatency !== promptCore || address !== other.address)
      return false;
    const [own, others] = [core, other].map((each) => this.#world.origins.get(each)?.validator.namespace);
    const last = core.drops.findLast(({ connection }) => connection.other.key === other.key);
    if (last && this.#world.time.monotonic() - last.at < (own === others ? deadPause.own : deadPause.foreign))
      return false;
    return (
      process.seen.has(address) &&
      process.seen.has(successor.address) &&
      agent.status().peers.source === "picture"
    );
  }
}
