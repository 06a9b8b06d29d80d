import { defaultElectionTiming } from "../../../lib/kube/election/electionTiming.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import {
  hasOutdatedVerdict,
  lastConnectedAt,
  misnamedEntries,
  missingConnections,
  openPeers,
} from "./findUnsettled.ts";
import { readList } from "./readList.ts";
import { protection } from "./storedFaults.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { Simulation } from "./Simulation.ts";

/** The time that every fleet has to recover. */
const recoveryMs = 60_000;

/** Recovery time after the second check of a list that lost more than half of its validators. */
const afterSecondCheckMs = 15_000;

/** Recovery time after a Core has caught up from an archive or given up a dead socket. Its agent checks it every 30 s. */
const afterCatchUpMs = 40_000;

/** Further recovery time for agents to conclude that the StellarNode CRD is gone, and to act on it. */
const crdGoneMs = 90_000;

/** Time for an agent that has given up on the CRD to renew its view, and to ask the Cores in it for their networks. */
const afterCrdGoneMs = 30_000;

/**
 * Further time for the leader to name a network. It tries up to four passphrases, and each refusal takes 10 s. It asks
 * a Core that has answered again within ten minutes, so a change of passphrase may take that much longer.
 */
const namingMs = { first: 45_000, changed: 690_000 };

/** Time for the copies and the kubelets to bring a list that was written late. */
const deliveryMs = 8_000;

/** The longest further recovery time while Cores beside public peers regroup, or a late list is on its way. */
const longestWaitMs = 180_000;

const stepMs = 1_000;

/** What the fleet looked like before the last step. */
interface Before {
  readonly publications: number;
  readonly missing: readonly string[];
}

interface Recovery {
  readonly world: Simulation;
  /** The end of a recovery without any extension. */
  readonly usualEnd: number;
  /** How long the faults lasted. */
  readonly faultsMs: number;
}

/** A reason to judge the fleet later. */
interface Extension {
  readonly applies: (world: Simulation, before: Before) => boolean | Promise<boolean>;
  /** `applies` is asked only this close to the end; by default after every step. */
  readonly askedWithinMs?: number;
  /** The recovery lasts this long after each step in which the extension applies. */
  readonly waitMs: number;
  /** It extends the recovery to this time at most. Asked once, when it first applies. */
  readonly limit?: (recovery: Recovery) => number | Promise<number>;
}

const longestWait = ({ usualEnd }: Recovery): number => usualEnd + longestWaitMs;

/** For a condition that is checked again just before each end, until it is over. */
const recheck = { askedWithinMs: stepMs, waitMs: 5 * stepMs };

const lateList: Extension = { applies: hasPublished, waitMs: deliveryMs, limit: longestWait };

const extensions: readonly Extension[] = [
  { applies: isHeldBack, askedWithinMs: afterSecondCheckMs, waitMs: afterSecondCheckMs },
  { applies: isCatchingUp, waitMs: afterCatchUpMs },
  { applies: holdsDeadSocket, waitMs: afterCatchUpMs },
  // A peer that was down is redialed after a delay no longer than its downtime.
  { applies: isUnreached, ...recheck, limit: ({ usualEnd, faultsMs }) => usualEnd + faultsMs },
  { applies: isSearching, ...recheck, limit: ({ usualEnd, faultsMs }) => usualEnd + faultsMs },
  { applies: isRegrouping, ...recheck, limit: longestWait },
  { applies: hasLostConnection, waitMs: afterCatchUpMs, limit: longestWait },
  {
    applies: missesCrd,
    askedWithinMs: afterCrdGoneMs,
    waitMs: afterCrdGoneMs,
    limit: ({ usualEnd }) => usualEnd + crdGoneMs,
  },
  {
    applies: async (world) => (await timeToName(world)) > 0,
    ...recheck,
    limit: async ({ world }) => world.time.monotonic() + (await timeToName(world)),
  },
  // A candidate that first sees an edited Lease waits for the full protection period.
  { applies: isProtected, ...recheck, limit: ({ world }) => world.time.monotonic() + protection },
];

/** Runs a fleet whose faults have just ended until it must have recovered. `faultsMs`: how long they lasted. */
export async function recover(world: Simulation, faultsMs: number): Promise<void> {
  const { rules, time } = world;
  const recovery = { world, usualEnd: time.monotonic() + recoveryMs, faultsMs };
  const limits = new Map<Extension, number>();
  let end = recovery.usualEnd;
  const extend = async (extension: Extension, before: Before): Promise<void> => {
    if (!(await extension.applies(world, before))) return;
    const limit = limits.get(extension) ?? (await extension.limit?.(recovery)) ?? Infinity;
    limits.set(extension, limit);
    end = Math.max(end, Math.min(limit, time.monotonic() + extension.waitMs));
  };
  while (time.monotonic() < end) {
    const before = { publications: rules.publications, missing: missingPairs(world) };
    await time.runUntil(Math.min(end, time.monotonic() + stepMs));
    // A list that is on its way may end the other conditions, so they count from the end that it sets.
    await extend(lateList, before);
    const leftMs = end - time.monotonic();
    for (const extension of extensions)
      if (leftMs <= (extension.askedWithinMs ?? Infinity)) await extend(extension, before);
  }
  await awaitNextChecks(world);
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
    const isRecent = connections.some(
      ({ authenticatedAt }) => authenticatedAt > time.monotonic() - afterCatchUpMs,
    );
    return peering.isCrowded(core) && (isFree || isRecent);
  };
  const isOpen = (): boolean => isUnreached(world) || missingConnections(world).length > 0;
  const end = time.monotonic() + 2 * afterCatchUpMs;
  while (time.monotonic() < end && isOpen() && cluster.running().some(({ pod }) => isChanging(pod)))
    await time.runUntil(time.monotonic() + stepMs);
}

function hasPublished({ rules }: Simulation, before: Before): boolean {
  return rules.publications > before.publications;
}

function isCatchingUp({ cluster }: Simulation): boolean {
  return cluster.validators.some(({ pod }) => pod?.core.tracking?.catchUp !== undefined);
}

/** Core may end a connection at any time, as for a preferred peer. Its agent sees that at its next check. */
function hasLostConnection(world: Simulation, before: Before): boolean {
  return missingPairs(world).some((pair) => !before.missing.includes(pair));
}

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
  if (isMistaken || misnamed.some(({ core }) => hasChanged(core))) return namingMs.changed;
  return misnamed.length > 0 ? namingMs.first : 0;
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
  const since = world.time.monotonic() - 2 * afterCatchUpMs;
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
