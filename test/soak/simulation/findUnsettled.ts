import { isDeepStrictEqual } from "node:util";
import type { AgentStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { annotations, configMapKeys } from "../../../lib/contract/names.ts";
import { knownPassphrases, networkOf } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { parsePeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import { hashPeers, renderPeers } from "../../../lib/contract/renderPeers.ts";
import { parseRevision } from "../../../lib/contract/revision.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { ableToDial, isPromised, mustPlan } from "./promisedConnections.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { Simulation } from "./Simulation.ts";

/** Returns a sentence for each problem that remains after the faults end. */
export async function findUnsettled(world: Simulation): Promise<readonly string[]> {
  const list = await world.read<ConfigMap>(peersObjects.configMap.namespace);
  return [
    ...(await unsettledLeaders(world)),
    ...unsettledList(world, list),
    ...(await unsettledCopies(world, list)),
    ...world.cluster.running().flatMap(({ validator, pod }) => {
      if (!pod.agent?.process.active) return [`the agent of ${validator.name} does not run`];
      return unsettledAgent(world, pod, pod.agent.status()).map((what) => `${validator.name}: ${what}`);
    }),
    ...missingConnections(world).map(
      ({ from, to }) => `the Core of ${from.validator.name} is not connected to ${to.validator.name}`,
    ),
  ];
}

async function unsettledLeaders(world: Simulation): Promise<readonly string[]> {
  const found: string[] = [];
  const statuses = world.agents().map((agent) => agent.status());
  const leaders = statuses.filter(({ leadership }) => leadership.role === "leading");
  const lease = await world.cluster.api.get<Lease>(peersObjects.lease, world.call).catch(() => undefined);
  if (statuses.length > 0) {
    if (leaders.length !== 1) found.push(`${leaders.length} agents lead`);
    else if (leaders[0]?.identity !== lease?.spec?.holderIdentity)
      found.push("the leader has not got the Lease");
  }
  const watchers = world.cluster.running().filter(({ validator }) => validator.watches);
  const isWatcher = watchers.some(({ pod }) => pod.agent?.status().leadership.role === "leading");
  const hasValidator = world.cluster.running().length > watchers.length;
  if (isWatcher && hasValidator) found.push("a Core that is no validator leads");
  const provisioners = world.webhooks.filter(({ provisioner }) => provisioner.status().leading);
  if (provisioners.length !== 1) found.push(`${provisioners.length} provisioners lead`);
  const failed = provisioners.flatMap(({ provisioner }) => provisioner.status().failed);
  return [...found, ...failed.map((what) => `the provisioner can't write ${what}`)];
}

function unsettledList(world: Simulation, list: ConfigMap | undefined): readonly string[] {
  // With no validator left, no agent can update the list.
  if (world.agents().length === 0) return [];
  const parsed = parsePeerDocument(list?.data ?? {});
  if (!parsed.ok) return [`the list can't be read: ${parsed.detail}`];
  const { [configMapKeys.revision]: _revision, ...rest } = list?.data ?? {};
  if (!isDeepStrictEqual(rest, renderPeers(parsed.document.peers)) || list?.binaryData)
    return ["the keys of the list do not go together"];
  const listed = parsed.document.peers.map((peer) => world.cluster.truth.shownAs(peer)).sort();
  const shown = [...world.cluster.truth.current].sort();
  return isDeepStrictEqual(listed, shown)
    ? misnamedEntries(world, parsed.document.peers).map(
        ({ peer, core }) =>
          `the list has ${peer.name} on "${peer.network}", not on ${networkOf(core.passphrase)}`,
      )
    : [`the list is ${listed.join()}, the API shows ${shown.join()}`];
}

/** The list must name the public networks and the leader's own. */
export function misnamedEntries(
  world: Simulation,
  peers: readonly Peer[],
): readonly { readonly peer: Peer; readonly core: CoreModel }[] {
  const leader = world.cluster.running().find(({ pod }) => pod.agent?.status().leadership.role === "leading");
  const known = new Set([...knownPassphrases.values(), leader?.pod.core.passphrase]);
  return peers.flatMap((peer) => {
    const core = world.cluster.truth.unnamed.get(peer.peerString);
    return core && known.has(core.passphrase) && peer.network !== networkOf(core.passphrase)
      ? { peer, core }
      : [];
  });
}

/** The list was edited, and no agent is left to restore it: copies stay as they were. */
function isAbandoned(world: Simulation, { data = {}, metadata }: ConfigMap): boolean {
  if (world.agents().length > 0) return false;
  const hash = hashPeers(data[configMapKeys.peersJson] ?? "");
  return (
    metadata.annotations?.[annotations.hash] !== hash ||
    parseRevision(data[configMapKeys.revision] ?? "") === undefined
  );
}

async function unsettledCopies(world: Simulation, list: ConfigMap | undefined): Promise<readonly string[]> {
  if (list && isAbandoned(world, list)) return [];
  const found: string[] = [];
  for (const namespace of world.cluster.namespaces) {
    const copy = await world.read<ConfigMap>(namespace);
    if (!isDeepStrictEqual(copy?.data, list?.data)) found.push(`the copy in ${namespace} is another`);
  }
  const { peersJson, revision } = configMapKeys;
  for (const { validator, pod } of world.cluster.running())
    for (const key of [peersJson, revision])
      if (pod.mounted?.[key] !== list?.data?.[key])
        found.push(`${validator.name} has another ${key} mounted`);
  return found;
}

/** True if it has a peer and enough members of its quorum set run. */
function canBeHealthy(world: Simulation, core: CoreModel): boolean {
  const { passphrase } = core.options;
  // Beside public peers, not all validators can be connected.
  if (world.peering.isCrowded(core))
    return neighbours(core).length > 0 && world.cluster.network.hearsQuorum(core);
  const cores = world.cluster.running().map(({ pod }) => pod.core);
  const running = cores.filter(({ options }) => options.passphrase === passphrase);
  const members = running.filter(({ options }) => options.quorumMember);
  return running.length > 1 && members.length >= world.cluster.network.quorumSetOf(core).threshold;
}

/** True if an agent's verdict is not yet the one that Core's present connections lead to. */
export function hasOutdatedVerdict(world: Simulation, { agent, core }: ValidatorPod): boolean {
  return agent?.status().apply.core.verdict !== (canBeHealthy(world, core) ? "healthy" : "able");
}

/** When the youngest connection was made among the Cores that this one reaches. */
export function lastConnectedAt(core: CoreModel): number {
  const connections = [...reachedFrom(core)].flatMap((each) => core.options.network.connectionsOf(each));
  return Math.max(-Infinity, ...connections.map(({ authenticatedAt }) => authenticatedAt));
}

function neighbours(core: CoreModel): readonly CoreModel[] {
  return core.options.network.connectionsOf(core).flatMap(({ dead, other }) => (dead ? [] : other));
}

/** The Core and all that it reaches, directly or through others. */
function reachedFrom(core: CoreModel): ReadonlySet<CoreModel> {
  const reached = new Set([core]);
  for (const each of reached) for (const next of neighbours(each)) reached.add(next);
  return reached;
}

function lacking({ apply }: AgentStatus): AgentStatus["apply"]["peers"] {
  return apply.peers.filter(({ planned, state }) => planned && state !== "connected");
}

/** The planned peers that the agent reports as not connected, although they could be. */
export function openPeers(
  world: Simulation,
  pod: ValidatorPod,
  status: AgentStatus,
): AgentStatus["apply"]["peers"] {
  return lacking(status).filter(({ peerString }) => {
    const other = world.cluster.network.coreAt(peerString);
    return !other || neighbours(pod.core).includes(other) || isPromised(world, pod, other);
  });
}

/** True if Core lacks its quorum, and a connection with a running member of its quorum set. */
function lacksMembers({ cluster }: Simulation, { agent, core }: ValidatorPod): boolean {
  const others = cluster.running().flatMap(({ pod }) => (pod.core === core ? [] : pod.core));
  const isLacking = (other: CoreModel): boolean =>
    (agent?.quorumSet?.keys.has(other.key) ?? true) && !neighbours(core).includes(other);
  return !cluster.network.hearsQuorum(core) && others.some(isLacking);
}

function unsettledAgent(world: Simulation, pod: ValidatorPod, status: AgentStatus): readonly string[] {
  const { apply, discovery, file, peers, publish } = status;
  const verdict = canBeHealthy(world, pod.core) ? "healthy" : "able";
  const { hash } = discovery;
  const open = openPeers(world, pod, status);
  const isRefused = lacking(status).length > open.length;
  const facts: readonly (readonly [boolean, string])[] = [
    [Object.keys(discovery.failures).length === 0, `discovery: ${JSON.stringify(discovery.failures)}`],
    [publish.withheld === undefined, `withheld: ${publish.withheld?.detail}`],
    [publish.lastError === undefined, `publish: ${publish.lastError}`],
    [apply.core.verdict === verdict, `Core is ${apply.core.verdict}: ${apply.core.reason}`],
    [apply.lastError === undefined, `apply: ${apply.lastError}`],
    [peers.source === "picture", `its peers come from the ${peers.source}`],
    [peers.differs === undefined, `the mounted list differs: ${JSON.stringify(peers.differs)}`],
    [file.refusal === undefined, `file: ${file.refusal?.detail}`],
    [open.length === 0, `not connected: ${open.map(({ name, state }) => `${name} ${state}`).join()}`],
    [
      (apply.noPeers ?? apply.omission) === undefined,
      `it reports ${JSON.stringify(apply.noPeers ?? apply.omission)}`,
    ],
    [apply.unidentified?.length === 0, `unidentified: ${apply.unidentified?.join()}`],
    [apply.sharedNodeIds?.length === 0, `shared node ids: ${JSON.stringify(apply.sharedNodeIds)}`],
    [apply.applied === hash, `applied ${apply.applied}, not ${hash}`],
    [
      apply.confirmed === hash || isRefused || lacksMembers(world, pod),
      `confirmed ${apply.confirmed}, not ${hash}`,
    ],
  ];
  return facts.filter(([well]) => !well).map(([, what]) => what);
}

type Running = ReturnType<Simulation["cluster"]["running"]>[number];

/** Two validators of one network whose Cores should be connected and are not. */
interface MissingConnection {
  readonly from: Running;
  readonly to: Running;
}

/** Agents that plan all validators form a full mesh. Those that plan fewer, or leave Core room, connect them indirectly. */
export function missingConnections(world: Simulation): readonly MissingConnection[] {
  const running = world.cluster.running();
  return running.flatMap((from) => {
    const { pod } = from;
    const others = running.filter((other) => other.pod !== pod && other.pod.network === pod.network);
    const direct = neighbours(pod.core);
    const isMissing = ({ pod: { core } }: Running): boolean => {
      if (direct.includes(core)) return false;
      const able = ableToDial(world, pod, core);
      const isPlanned = able.some((each) => mustPlan(world, each, each === pod ? core : pod.core));
      return isPlanned || (able.length > 0 && !reachedFrom(pod.core).has(core));
    };
    return others.filter(isMissing).map((to) => ({ from, to }));
  });
}
