import { defaultElectionTiming } from "../../../lib/kube/election/electionTiming.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { coreFaults } from "./coreFaults.ts";
import { describeCores } from "./describeCores.ts";
import { drawFault } from "./drawFault.ts";
import { promptCore } from "./FaultyCore.ts";
import {
  findUnsettled,
  hasOutdatedVerdict,
  lastConnectedAt,
  misnamedEntries,
  missingConnections,
  openPeers,
} from "./findUnsettled.ts";
import { readList } from "./readList.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import { protection } from "./storedFaults.ts";
import { fairWeather } from "../../../testkit/api/Weather.ts";
import { tryRestarts } from "./tryRestarts.ts";
import type { ValidatorPod } from "./Validator.ts";
import { Simulation } from "./Simulation.ts";

const period = 1_000;

/** Milliseconds between two calls of a public peer. */
const callPeriod = 5 * period;

/** Milliseconds for which a loop may be late after a pause. */
const catchingUp = 100_000;

/** Periodically checks every agent against the invariants that must hold at all times. */
class Watcher {
  readonly #world: Simulation;

  constructor(world: Simulation) {
    this.#world = world;
  }

  start(): void {
    this.#world.time.after(period, () => {
      for (const { pod } of this.#world.cluster.running()) {
        const { agent } = pod;
        if (!agent?.process.active) continue;
        this.#check(agent);
        this.#world.sourceRules.check(agent, pod);
        this.#world.dropRules.check(agent, pod);
        this.#world.quorumRules.check(agent, pod);
      }
      if (this.#world.time.monotonic() % callPeriod === 0) this.#world.peering.callIn();
      this.start();
    });
  }

  #check({ agent, process }: SimulatedAgent): void {
    if (process.clock.stoodStill(catchingUp)) return;
    for (const heartbeat of agent.heartbeats)
      if (heartbeat.overdue() > 0)
        this.#world.rules.violated(`${process.name}: the ${heartbeat.name} loop makes no progress`);
  }
}

interface Outcome {
  readonly seed: number;
  /** One sentence per violation. */
  readonly violations: readonly string[];
  readonly trace: readonly string[];
  readonly shortened: readonly string[];
  /** SHA-256 of the trace. */
  readonly digest: string;
  readonly faults: number;
  readonly publications: number;
  /** Milliseconds of simulated time. */
  readonly duration: number;
}

/** In milliseconds: the initial period without faults, and the time allowed for recovery at the end. */
const beginning = 15_000;

const recovery = 60_000;

/** Recovery time after the second check of a list that lost more than half of its validators. */
const afterSecondCheck = 15_000;

/** Recovery time after a Core has caught up from an archive or given up a dead socket. Its agent checks it every 30 s. */
const afterCatchUp = 40_000;

/** Further recovery time for agents to conclude that the StellarNode CRD is gone, and to act on it. */
const crdGone = 90_000;

/** Time for an agent that has given up on the CRD to renew its view, and to ask the Cores in it for their networks. */
const afterCrdGone = 30_000;

/**
 * Further time for the leader to name a network. It tries up to four passphrases, and each refusal takes 10 s. It asks
 * a Core that has answered again within ten minutes, so a change of passphrase may take that much longer.
 */
const naming = { first: 45_000, changed: 690_000 };

/** Time for the copies and the kubelets to bring a list that was written late. */
const delivery = 8_000;

/** The longest further recovery time while Cores beside public peers regroup, or a late list is on its way. */
const longestWait = 180_000;

const step = 1_000;

/** Probability that the last fault restarts all Cores with empty peer tables. */
const forgetting = 0.3;

/** Milliseconds between two faults. */
const pauses = [200, 8_000] as const;

/** Simulates one fleet: a calm period, then faults, then recovery. The seed determines everything. */
export async function simulate(seed: number): Promise<Outcome> {
  const world = new Simulation(seed);
  const { random, rules, time, trace } = world;
  await world.open();
  new Watcher(world).start();
  await time.runUntil(beginning);
  const faults = await befall(world, beginning + random.integer(60_000, 180_000));
  if (random.chance(forgetting)) await world.befall(coreFaults.amnesia(world));
  await settle(world);
  const ended = time.monotonic();
  await recover(world, ended + recovery);
  await awaitNextChecks(world);
  for (const what of await findUnsettled(world)) rules.violated(`60 s after the last fault: ${what}`);
  if (world.peering.outside && rules.violations.length === 0) await tryRestarts(world, world.peering.outside);
  if (rules.violations.length > 0) describeCores(world);
  for (const process of world.processes()) process.kill();
  const { violations, publications } = rules;
  const digest = trace.digest();
  const reported = { trace: trace.lines, shortened: violations.length > 0 ? trace.shortened() : [] };
  return { seed, violations, ...reported, digest, faults, publications, duration: time.monotonic() };
}

/**
 * Runs until `until`, or slightly past the time that a shrunken list is withheld or a Core is catching up. A peer that
 * was down is redialed after a delay no longer than its downtime. A candidate that first sees an edited Lease waits for
 * the full protection period.
 */
async function recover(world: Simulation, until: number): Promise<void> {
  const { cluster, rules, time } = world;
  const dialedAgain = 2 * until - recovery - beginning;
  let namedBy: number | undefined;
  let electedBy: number | undefined;
  for (let end = until; time.monotonic() < end;) {
    const { publications } = rules;
    const missing = missingPairs(world);
    await time.runUntil(Math.min(end, time.monotonic() + step));
    if (rules.publications > publications)
      end = Math.max(end, Math.min(until + longestWait, time.monotonic() + delivery));
    const left = end - time.monotonic();
    if (left < afterSecondCheck && isHeldBack(world)) end = time.monotonic() + afterSecondCheck;
    const catchesUp = cluster.validators.some(({ pod }) => pod?.core.tracking?.catchUp !== undefined);
    if (catchesUp || holdsDeadSocket(world)) end = Math.max(end, time.monotonic() + afterCatchUp);
    if (left <= step && (isUnreached(world) || isSearching(world)))
      end = Math.max(end, Math.min(dialedAgain, time.monotonic() + 5 * step));
    if (left <= step && isRegrouping(world))
      end = Math.max(end, Math.min(until + longestWait, time.monotonic() + 5 * step));
    if (missingPairs(world).some((pair) => !missing.includes(pair)))
      end = Math.max(end, Math.min(until + longestWait, time.monotonic() + afterCatchUp));
    if (left < afterCrdGone && missesCrd(world))
      end = Math.max(end, Math.min(until + crdGone, time.monotonic() + afterCrdGone));
    const toName = left <= step ? await timeToName(world) : 0;
    if (toName > 0) {
      namedBy ??= time.monotonic() + toName;
      end = Math.max(end, Math.min(namedBy, time.monotonic() + 5 * step));
    }
    if (left <= step && (await isProtected(world))) {
      electedBy ??= time.monotonic() + protection;
      end = Math.max(end, Math.min(electedBy, time.monotonic() + 5 * step));
    }
  }
}

/**
 * Beside public peers, Cores free slots and connect by themselves at any time. A slot that is free for seconds promises
 * no connection, and an agent sees a new one at its next check. The fleet is not judged in between.
 */
async function awaitNextChecks(world: Simulation): Promise<void> {
  const { cluster, peering, time } = world;
  const isChanging = ({ core }: ValidatorPod): boolean => {
    const connections = cluster.network.connectionsOf(core);
    const isFree =
      connections.filter(({ direction }) => direction === "outbound").length < core.outboundSlots;
    const isRecent = connections.some(({ authenticatedAt }) => authenticatedAt > time.monotonic() - afterCatchUp);
    return peering.isCrowded(core) && (isFree || isRecent);
  };
  const isOpen = (): boolean => isUnreached(world) || missingConnections(world).length > 0;
  const end = time.monotonic() + 2 * afterCatchUp;
  while (time.monotonic() < end && isOpen() && cluster.running().some(({ pod }) => isChanging(pod)))
    await time.runUntil(time.monotonic() + step);
}

/** Core may end a connection at any time, as for a preferred peer. Its agent sees that at its next check. */
function missingPairs(world: Simulation): readonly string[] {
  return missingConnections(world).map(({ from, to }) => `${from.validator.name} ${to.validator.name}`);
}

/** The milliseconds that agents may need to find out the networks of unlabeled validators; 0 if they have. */
async function timeToName(world: Simulation): Promise<number> {
  const list = readList((await world.read<ConfigMap>(peersObjects.configMap.namespace))?.data ?? {});
  const misnamed = list.ok ? misnamedEntries(world, list.document.peers) : [];
  const hasChanged = ({ passphrases }: CoreModel): boolean => passphrases.length > 1;
  const isMistaken = missingConnections(world).some(
    ({ to }) => hasChanged(to.pod.core) && world.cluster.truth.unnamed.has(to.pod.core.address),
  );
  if (isMistaken || misnamed.some(({ core }) => hasChanged(core))) return naming.changed;
  return misnamed.length > 0 ? naming.first : 0;
}

/** True while the Lease has an edited duration. The next holder restores the default. */
async function isProtected({ call, cluster }: Simulation): Promise<boolean> {
  const lease = await cluster.api.get<Lease>(peersObjects.lease, call).catch(() => undefined);
  return (lease?.spec?.leaseDurationSeconds ?? 0) * 1_000 > defaultElectionTiming.leaseDuration;
}

/** An agent takes 404s for a failure until they have lasted a minute. */
function missesCrd(world: Simulation): boolean {
  return (
    !world.cluster.hasNodes &&
    world.agents().some((agent) => "StellarNode" in agent.status().discovery.failures)
  );
}

function holdsDeadSocket({ cluster }: Simulation): boolean {
  return cluster
    .running()
    .some(({ pod }) => cluster.network.connectionsOf(pod.core).some(({ dead }) => dead));
}

/** Cores find public peers by themselves, at any time. That may complete a quorum, or show that one of them is behind. */
function isRegrouping(world: Simulation): boolean {
  const since = world.time.monotonic() - 2 * afterCatchUp;
  return world.cluster
    .running()
    .some(
      ({ pod }) =>
        world.peering.isCrowded(pod.core) &&
        hasOutdatedVerdict(world, pod) &&
        lastConnectedAt(pod.core) > since,
    );
}

function isHeldBack(world: Simulation): boolean {
  return world.agents().some((agent) => agent.status().publish.withheld?.reason === "shrinking");
}

function isUnreached(world: Simulation): boolean {
  return world.cluster
    .running()
    .some(
      ({ pod }) =>
        pod.agent && openPeers(world, pod, pod.agent.status()).some(({ state }) => state === "unreached"),
    );
}

/** A Core without consensus drops a random peer every minute (OUT_OF_SYNC_RECONNECT_DELAY), and finds it again. */
function isSearching(world: Simulation): boolean {
  const ends = missingConnections(world).flatMap(({ from, to }) => [from, to]);
  return ends.some(({ pod }) => pod.core.state === "Joining SCP");
}

async function befall(world: Simulation, atLeastUntil: number): Promise<number> {
  const { random, time } = world;
  let until = atLeastUntil;
  let count = 0;
  while (time.monotonic() < until) {
    await time.runUntil(Math.min(until, time.monotonic() + random.integer(...pauses)));
    const fault = drawFault(world);
    if (!fault) continue;
    count += 1;
    until = Math.max(until, time.monotonic() + (fault.needs ?? 0));
    await world.befall(fault);
  }
  return count;
}

/** Clears all faults. Changes that users made remain. */
async function settle(world: Simulation): Promise<void> {
  const { cluster, random, trace } = world;
  trace.add("world", "the faults are over");
  world.calm = true;
  cluster.refusesLists = false;
  world.peering.outside?.startAll();
  for (const start of world.starting) {
    world.starting.delete(start);
    await start();
  }
  for (const process of world.processes()) {
    process.line.weather = fairWeather;
    process.clock.resume();
  }
  for (const validator of cluster.validators) {
    const { pod } = validator;
    if (!pod) continue;
    pod.stuck = false;
    pod.coreLatency = promptCore;
    pod.core.fault = undefined;
    const isReconfigured = pod.core.script.passphrase !== undefined;
    pod.core.script = {};
    if (!pod.core.running || isReconfigured) pod.core.start();
    cluster.network.heal(pod.core);
    if (!pod.agent?.process.active) {
      pod.agent?.process.kill();
      world.startAgent(validator, pod);
    }
    world.visit(validator, pod, random.integer(0, 5_000));
  }
  world.webhooks.forEach(({ process }, index) => {
    if (!process.active) process.kill();
    world.startWebhook(index);
  });
}
