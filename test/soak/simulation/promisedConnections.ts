import type { CoreModel, FakeConnection } from "../../../testkit/core/fake/CoreModel.ts";
import { reservedSlots } from "./DropRules.ts";
import { isInQuorumSet } from "./isInQuorumSet.ts";
import { privateRange } from "./OutsideQuorum.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { Simulation } from "./Simulation.ts";

function taken(core: CoreModel, direction: FakeConnection["direction"]): readonly FakeConnection[] {
  return core.options.network.connectionsOf(core).filter((each) => each.direction === direction);
}

/** True if Core takes the peer at its pod's address without any help. */
function accepts(core: CoreModel, other: CoreModel, direction: FakeConnection["direction"]): boolean {
  const connections = taken(core, direction);
  const isFree = connections.length < (direction === "outbound" ? core.outboundSlots : core.inboundSlots);
  if (!core.prefers(other)) return isFree && core.options.preferredOnly !== true;
  return isFree || connections.some(({ address, other: { key } }) => !core.prefers({ address, key }));
}

/**
 * True for a validator of another namespace that joined the quorum set after the agent read it. A simulated quorum set
 * follows the fleet. A real one changes only with a restart of Core, so the agent reads it once for each start.
 */
function joinedLater({ cluster }: Simulation, { agent, core }: ValidatorPod, other: CoreModel): boolean {
  const namespaceOf = (each: CoreModel): string | undefined =>
    cluster.validators.find(({ pod }) => pod?.core === each)?.namespace;
  const read = agent?.quorumSet;
  return (
    read?.startedOn === core.startedOn &&
    !read.keys.has(other.key) &&
    namespaceOf(core) !== namespaceOf(other)
  );
}

/** Other namespaces get one slot by a drop, and a Core without its quorum keeps its slots for members. */
function mustWait(
  { cluster, dropRules, origins }: Simulation,
  { agent, core }: ValidatorPod,
  other: CoreModel,
): boolean {
  if (!cluster.network.hearsQuorum(core) && !isInQuorumSet(core, other)) return true;
  if (!origins.isForeign(core, other)) return false;
  return (
    (agent !== undefined && dropRules.madeForeignRoom(agent, core)) ||
    taken(core, "outbound").some(
      (each) => origins.isValidator(each.other) && origins.isForeign(core, each.other),
    )
  );
}

/** True if the pod's agent may drop a public peer for `other`, and that would help. */
function mayMakeRoom(world: Simulation, pod: ValidatorPod, other: CoreModel): boolean {
  const { dropRules, origins, peering } = world;
  const { agent, core, dropPeers } = pod;
  if (dropPeers !== "auto" || core.options.preferredOnly === true) return false;
  if (!origins.isValidator(other) || !origins.isEntitled(core, other)) return false;
  if (joinedLater(world, pod, other) || mustWait(world, pod, other)) return false;
  // A simulated quorum set may be empty. No real one is, so the agent takes that for a failure to read it.
  if (core.options.network.quorumSetOf(core).keys.length === 0) return false;
  // A private address may be that of a validator's Service, so the agent may count it as listed.
  const others = taken(core, "outbound").filter(
    (each) =>
      !origins.isValidator(each.other) &&
      !peering.isStatic(each.other) &&
      !each.address.startsWith(privateRange),
  );
  const returned = agent ? world.droppedPeerRules.returned(agent, core) : [];
  const droppable = others.filter(
    (each) => !isInQuorumSet(core, each.other) && !core.prefers(each.other) && !returned.includes(each.other),
  );
  // A preferred public peer comes back and evicts the validator.
  const prefersPublic = peering.publicPeers.cores.some((each) => core.prefers(each));
  const backsOff = agent !== undefined && dropRules.mayBackOff(agent, core, other);
  return others.length > reservedSlots(core) && droppable.length > 0 && !prefersPublic && !backsOff;
}

/**
 * True if the pod's agent may have to leave its other slots to Core instead of dialing `target`. It has two outbound
 * validators, and the listed members don't satisfy Core's quorum set. For a stranger or the last slot, one unlisted
 * member is enough.
 */
function leavesRoom(
  { cluster, origins, peering }: Simulation,
  { agent, core, maxDialedPeers }: ValidatorPod,
  target: CoreModel,
): boolean {
  const isListed = (each: CoreModel): boolean => origins.isValidator(each) || peering.isStatic(each);
  const running = [...cluster.running().map(({ pod }) => pod.core), ...peering.publicPeers.cores];
  const listed = new Set(
    running.filter((each) => isListed(each) && each.passphrase === core.passphrase).map(({ key }) => key),
  );
  const { keys = new Set<string>(), threshold = 1 } = agent?.quorumSet ?? {};
  const isStranger = origins.isForeign(core, target) && !keys.has(target.key);
  const validators = taken(core, "outbound").filter(({ other }) => isListed(other)).length;
  const needsAll = isStranger || validators >= Math.min(core.outboundSlots, maxDialedPeers) - 1;
  return (
    validators >= 2 &&
    [...keys].filter((key) => listed.has(key)).length < Math.max(1, threshold, needsAll ? keys.size : 0)
  );
}

function mayDial(world: Simulation, pod: ValidatorPod, other: CoreModel): boolean {
  const isListed = world.origins.isValidator(other) || world.peering.isStatic(other);
  if (!world.peering.isCrowded(pod.core)) return isListed;
  return (
    isListed &&
    accepts(other, pod.core, "inbound") &&
    (accepts(pod.core, other, "outbound") || mayMakeRoom(world, pod, other))
  );
}

/** The pods, of this one and the other Core's, whose agents can connect the two. */
export function ableToDial(world: Simulation, pod: ValidatorPod, other: CoreModel): readonly ValidatorPod[] {
  const opposite = world.cluster.running().find((each) => each.pod.core === other)?.pod;
  return [
    ...(mayDial(world, pod, other) ? [pod] : []),
    ...(opposite && mayDial(world, opposite, pod.core) ? [opposite] : []),
  ];
}

/** True if the pod's agent has to plan `target`: it may dial the whole list, and need not leave room. */
export function mustPlan(world: Simulation, pod: ValidatorPod, target: CoreModel): boolean {
  const { cluster, peering } = world;
  const others = cluster.running().filter((each) => each.pod !== pod && each.pod.network === pod.network);
  const listed = others.length + (peering.isCrowded(pod.core) ? peering.staticPeers.length : 0);
  return listed <= pod.maxDialedPeers && !leavesRoom(world, pod, target);
}

/**
 * True if the pod's Core must get a connection with `other` that either agent plans. Beside public peers, that takes a side
 * that has a free outbound slot, prefers the other, or may make room. Without public peers it always must.
 */
export function isPromised(world: Simulation, pod: ValidatorPod, other: CoreModel): boolean {
  return ableToDial(world, pod, other).some((each) => each === pod || mustPlan(world, each, pod.core));
}
