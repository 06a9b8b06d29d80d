import type { Comparison } from "../Comparison.ts";
import { drops, fewestPublicPeers, slotsFill, startCores } from "../cores.ts";
import { countPairs, timeToConnect } from "../pairs.ts";
import { atLeast, atMost, inSeconds, type BoundedRow } from "../../Row.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";
import { atClusterIp, type CoreSettings, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

/** Scenarios in which an agent must leave Core's peers alone: all is well, or no drop can help. */

/** Seconds. */
const [tenMinutes, limit] = [600, 30];

const connectSeconds = 15;

const slots = 3;

type Settings = (publicPeers: readonly string[]) => Partial<CoreSettings>;

/** Agents start only once public peers hold all outbound slots. Core alone has its siblings in KNOWN_PEERS. */
async function startFull(
  network: RoutedNetwork,
  agents: Population["agents"],
  settings: Settings,
): Promise<void> {
  await network.populate({
    count: 3,
    agents,
    publicPeers: slots + 2,
    configure: (siblings, publicPeers) => ({
      outboundSlots: slots,
      knownPeers: agents ? [] : siblings.map(atClusterIp),
      ...settings(publicPeers),
    }),
  });
  await network.startCaller();
  for (const validator of network.validators) {
    validator.startCore();
    await slotsFill(network, slots, [validator]);
  }
  for (const validator of network.validators) validator.startAgent();
}

const sum = (counts: readonly number[]): number => counts.reduce((all, count) => all + count, 0);

async function rest(network: RoutedNetwork, agents: Population["agents"]) {
  await startFull(network, agents, () => ({}));
  const time = await timeToConnect(network, limit);
  const before = sum(await drops(network));
  await network.pass(tenMinutes);
  return { time, before, atRest: sum(await drops(network)) - before, pairs: await countPairs(network) };
}

export const atRest: Comparison = {
  name: "at-rest",
  title: "agents join three Cores whose outbound slots are full, and then nothing changes for ten minutes",
  play: async (repeat) => {
    const [agents, alone] = await Promise.all([
      repeat("agents", (network) => rest(network, "auto")),
      repeat("alone", (network) => rest(network, undefined)),
    ]);
    const [dropped, pairs] = [agents.map((run) => run.atRest), agents.map((run) => run.pairs)];
    const times = agents.map(({ time }) => time);
    const before = agents.map((run) => run.before);
    return [
      {
        measured: "3 of 3 pairs, from the agents' start",
        agents: inSeconds(times, limit),
        bound: atMost(times, connectSeconds, " s"),
      },
      { measured: "drops until then, by all three", agents: before.join(", "), bound: atMost(before, 3) },
      { measured: "drops in ten minutes after that", agents: dropped.join(", "), bound: atMost(dropped, 0) },
      {
        measured: "pairs at the end",
        agents: pairs.join(", "),
        alone: alone.map((run) => run.pairs).join(", "),
        bound: atLeast(pairs, 3),
      },
    ];
  },
};

/** What an agent says of the peers that its Core is not connected to. */
async function explanations(validator: ValidatorPod): Promise<readonly string[]> {
  const { peers } = (await validator.status()).apply;
  return peers.filter(({ state }) => state !== "connected").map(({ detail = "" }) => detail);
}

async function refuse(network: RoutedNetwork, settings: Settings) {
  await startFull(network, "auto", settings);
  await network.pass(tenMinutes);
  const said = (await Promise.all(network.validators.map(explanations))).flat();
  for (const line of new Set(said)) network.note(`an agent says: ${line}`);
  const [pairs, publicPeers] = [await countPairs(network), await fewestPublicPeers(network)];
  return { drops: await drops(network), pairs, publicPeers, said };
}

/** A scenario in which this setting of Core keeps validators apart, whatever their agents drop. */
function keptApartBy(name: string, title: string, setting: string, settings: Settings): Comparison {
  const play = async (network: RoutedNetwork) => {
    const { said, ...result } = await refuse(network, settings);
    return { ...result, refused: said.length, named: said.filter((line) => line.includes(setting)).length };
  };
  return {
    name,
    title,
    play: async (repeat): Promise<readonly BoundedRow[]> => {
      const agents = await repeat("agents", play);
      const most = agents.map((run) => Math.max(...run.drops));
      const kept = agents.map((run) => run.publicPeers);
      return [
        {
          measured: "most drops by one Core in ten minutes",
          agents: most.join(", "),
          bound: atMost(most, 2),
        },
        {
          measured: `findings that name ${setting}`,
          agents: agents.map(({ named, refused }) => `${named} of ${refused}`).join(", "),
          bound: { text: "all", held: agents.every(({ named, refused }) => named > 0 && named === refused) },
        },
        {
          measured: "fewest outbound public peers at the end",
          agents: kept.join(", "),
          bound: atLeast(kept, slots),
        },
      ];
    },
  };
}

export const preferredOnly = keptApartBy(
  "preferred-only",
  "three validators accept only the public peers that they prefer, for ten minutes",
  "PREFERRED_PEERS_ONLY",
  (publicPeers) => ({ preferredOnly: true, preferredPeers: publicPeers.slice(0, slots) }),
);

export const inboundFull = keptApartBy(
  "inbound-full",
  "public peers hold all slots of three validators, the inbound ones too, for ten minutes",
  "MAX_ADDITIONAL_PEER_CONNECTIONS",
  () => ({ inboundSlots: 1 }),
);

/**
 * The cure that an agent names when it may not drop: each Core restarts with its siblings in PREFERRED_PEER_KEYS,
 * in a new pod or beside the same agent.
 */
async function preferKeys(network: RoutedNetwork, restarts: "pods" | "cores") {
  await startFull(network, "never", () => ({}));
  await network.pass(limit);
  const { validators } = network;
  const peers = await Promise.all(validators.map(async (each) => (await each.status()).apply.peers));
  const refused = peers.flat().filter(({ refusal }) => refusal?.reason === "slots-full").length;
  const preferredKeys = validators.map(({ core }) => core.key);
  await Promise.all(validators.map((each) => (restarts === "pods" ? each : each.core).stop()));
  for (const { core } of validators) await core.reconfigure({ preferredKeys });
  await startCores(network);
  if (restarts === "pods") for (const validator of validators) validator.startAgent();
  const time = await timeToConnect(network, 2 * limit);
  await network.pass(limit);
  return { refused, time, pairs: await countPairs(network) };
}

export const takenSlots: Comparison = {
  name: "taken-slots",
  title:
    "public peers hold all outbound slots, agents may not drop, and then the Cores prefer each other's keys",
  play: async (repeat) => {
    const [pods, cores] = await Promise.all([
      repeat("pods", (network) => preferKeys(network, "pods")),
      repeat("cores", (network) => preferKeys(network, "cores")),
    ]);
    const refused = [...pods, ...cores].map((run) => run.refused);
    const pairs = [...pods, ...cores].map((run) => run.pairs);
    const connected = (restarted: string, runs: typeof pods): BoundedRow => {
      const times = runs.map((run) => run.time);
      return {
        measured: `3 of 3 pairs, once preferred, if ${restarted} restart`,
        agents: inSeconds(times, 2 * limit),
        bound: atMost(times, connectSeconds, " s"),
      };
    };
    return [
      {
        measured: "peers reported as slots-full, of 6",
        agents: refused.join(", "),
        bound: atLeast(refused, 6),
      },
      connected("the pods", pods),
      connected("only the Cores", cores),
      { measured: `pairs ${limit} s later`, agents: pairs.join(", "), bound: atLeast(pairs, 3) },
    ];
  },
};
