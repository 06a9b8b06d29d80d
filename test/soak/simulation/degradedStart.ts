import { defaultQuorum } from "../../../testkit/core/fake/Consensus.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { type PodStart, StartingValidators } from "../../../testkit/programs/StartingValidators.ts";
import { SeededRandom } from "../../../testkit/time/SeededRandom.ts";

/**
 * A network that is degraded from its start: members of its quorum set don't exist, and the others start on two sides
 * of a partition. No Core remembers a peer, so only the agents can connect them. The checks read the Cores alone, and
 * have no exemptions.
 */

/** From the last start or the end of the partition. Under a budget, a healthy Core's agent asks a silent one every 30 s. */
const connectedWithinMs = { sufficient: 10_000, budget: 45_000 };

/** For a Core that has missed more ledgers than its peers remember. */
const catchUpMs = 120_000;

interface Draw {
  readonly members: number;
  readonly namespaces: number;
  readonly absent: number;
  /** Members outside the cluster. If there are any, the listed ones are not enough. */
  readonly outsiders: number;
  /** Validators of another namespace and quorum. */
  readonly strangers: number;
  /** The members that run with `--wait-for-consensus`. If all do, no agent can read a quorum set. */
  readonly waiting: number;
  readonly startsApartMs: number;
  readonly partitionMs: number;
}

function draw(random: SeededRandom): Draw {
  const members = random.integer(6, 12);
  return {
    members,
    namespaces: random.pick([1, 2, 2, 3, members]),
    absent: random.pick([0, 1, 1, 2]),
    outsiders: random.pick([0, 0, 0, 1, members + 1]),
    strangers: random.pick([0, 0, 4]),
    waiting: random.chance(0.25) ? members - random.pick([0, 1]) : 0,
    startsApartMs: random.pick([0, 300, 3_000]),
    partitionMs: random.pick([0, 10_000, 20_000, 40_000]),
  };
}

function namesOf(prefix: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

const outsideAt = (index: number): string => `198.18.0.${index + 1}:11625`;

function startFleet(drawn: Draw, random: SeededRandom): StartingValidators {
  const { absent, members, namespaces, outsiders, startsApartMs, strangers, waiting } = drawn;
  const outside = namesOf("outside", outsiders);
  const keys = [...namesOf("v", members), ...namesOf("absent", absent), ...outside];
  const quorumSet = { members: keys, threshold: outsiders > 0 ? members + 1 : defaultQuorum(keys.length) };
  // Other names give another order on the ring.
  const seed = random.integer(1, 1_000_000);
  const pods = namesOf("v", members + strangers).map((name, index): PodStart => {
    const times = {
      coreAt: (index % members) * startsApartMs,
      agentAfter: random.integer(0, 3_000),
      listedAfter: random.integer(0, 1_000),
    };
    if (index >= members)
      return { ...times, namespace: "tenant", core: { quorumSet: { threshold: 1, members: [name] } } };
    const knownPeers = outsiders > 0 ? [outsideAt(0)] : [];
    const core = { quorumSet, knownPeers, waitsForConsensus: index >= members - waiting };
    return { ...times, namespace: `team-${seed}-${index % namespaces}`, core };
  });
  const environment = { DROP_PEERS: random.pick(["auto", "auto", "dead"]) };
  const fleet = new StartingValidators({ pods, ledger: 1, strangers: false, seed, environment });
  for (const [index, name] of outside.entries()) {
    const own = { threshold: outsiders, members: outside };
    const core = fleet.startCore({ name, address: outsideAt(index), passive: true, quorumSet: own });
    if (index > 0) fleet.network.connect(core, outsideAt(0));
  }
  return fleet;
}

/** Takes away as many members as the quorum can spare, all around the one with the fewest connections. */
function findThinSpot({ network }: StartingValidators, members: readonly CoreModel[]): string | undefined {
  const peersOf = (core: CoreModel): readonly CoreModel[] =>
    network.connectionsOf(core).flatMap(({ other }) => (members.includes(other) ? other : []));
  const [weakest] = members.toSorted((a, b) => peersOf(a).length - peersOf(b).length);
  if (!weakest) return undefined;
  const lost = peersOf(weakest).slice(0, members.length - network.quorumSetOf(weakest).threshold);
  for (const core of lost) network.vanish(core);
  if (members.every((core) => lost.includes(core) || network.hearsQuorum(core))) return undefined;
  return `no connected quorum is left without ${lost.map(({ key }) => key).join(", ")}`;
}

async function findViolation(fleet: StartingValidators, drawn: Draw): Promise<string | undefined> {
  const { network, time } = fleet;
  const members = fleet.cores.slice(0, drawn.members);
  const half = (parity: number): readonly CoreModel[] =>
    fleet.cores.filter((_, index) => index % 2 === parity);
  time.after(drawn.partitionMs, network.partition(half(0), half(1)));

  const boundMs = connectedWithinMs[drawn.outsiders > 0 || drawn.waiting > 0 ? "budget" : "sufficient"];
  await time.runUntil(Math.max(fleet.lastStart, drawn.partitionMs) + boundMs);
  const { size } = fleet.component(members);
  if (size < members.length) return `after ${boundMs / 1_000} s, one component has only ${size} members`;
  // No Core votes first.
  if (drawn.waiting === drawn.members && drawn.outsiders === 0) return undefined;

  const since = time.monotonic();
  const isStuck = (core: CoreModel): boolean =>
    !network.hearsQuorum(core) || (fleet.closedAt(core) ?? 0) <= since;
  while (members.some(isStuck) && time.monotonic() < since + catchUpMs)
    await time.runUntil(time.monotonic() + 1_000);
  const stuck = members.find(isStuck);
  if (stuck) return `${stuck.key} closes no ledger, although the running members form a quorum`;
  return drawn.outsiders > 0 ? undefined : findThinSpot(fleet, members);
}

/** Plays the degraded start of a seed. Returns a sentence for what did not hold, if anything. */
export async function playDegradedStart(seed: number): Promise<string | undefined> {
  const random = new SeededRandom(seed).fork();
  const drawn = draw(random);
  const fleet = startFleet(drawn, random);
  const violation = await findViolation(fleet, drawn).finally(() => fleet.end());
  return violation === undefined ? undefined : `a degraded start: ${violation}: ${JSON.stringify(drawn)}`;
}
