import { annotations, configMapKeys } from "../../../lib/contract/names.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { StoredList } from "./Rules.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { validatorChanges } from "./validatorChanges.ts";
import { fairWeather, type Weather } from "../../../testkit/api/Weather.ts";
import type { Simulation } from "./Simulation.ts";
import type { Fault } from "./Fault.ts";

type Texts = Readonly<Record<string, string | null>>;

interface Edit {
  readonly data?: Texts;
  readonly binaryData?: Texts;
  readonly metadata?: { readonly annotations: Texts };
}

/** No validator has this address. */
const stranger = {
  name: "mallory",
  namespace: "east",
  nodeType: "Validator",
  ip: "203.0.113.7",
  port: 11_625,
};

function edited(peersJson: string, edit: (peers: readonly Peer[]) => readonly unknown[]): string {
  try {
    return JSON.stringify(edit(JSON.parse(peersJson) as readonly Peer[]));
  } catch {
    return "[]";
  }
}

/** Draws an edit of the list by another writer. */
function drawEdit(world: Simulation, data: Readonly<Record<string, string>>): Edit {
  const { peerCount, peersJson, peersTxt, revision } = configMapKeys;
  const text = data[peersJson] ?? "[]";
  const peerString = `${stranger.ip}:${stranger.port}`;
  const annotated = (name: string, value: string | null): Edit => ({
    metadata: { annotations: { [name]: value } },
  });
  const texts: readonly (() => Texts)[] = [
    () => ({
      [peersJson]: edited(text, (peers) => [...peers, { ...stranger, peerString, network: "testnet" }]),
    }),
    () => ({ [peersJson]: edited(text, (peers) => peers.slice(peers.length / 2)) }),
    () => ({ [peersJson]: "half a docum" }),
    () => ({ [peersJson]: "[]" }),
    () => ({ [revision]: null }),
    () => ({ [revision]: "newest" }),
    () => ({ note: "hands off" }),
    () => ({ [peersJson]: null }),
    () => ({ [peersTxt]: `${peerString}\n` }),
    () => ({ [peerCount]: "1000" }),
    () => ({ "peers.testnet.txt": null }),
  ];
  const others: readonly Edit[] = [
    { binaryData: { "peers.bin": "AAAA" } },
    annotated(annotations.hash, null),
    annotated(annotations.hash, "0".repeat(64)),
    annotated(annotations.epoch, null),
    annotated(annotations.epoch, "the first"),
    annotated(annotations.holder, "east/mallory-0/none"),
  ];
  return world.random.chance(0.7) ? { data: world.random.pick(texts)() } : world.random.pick(others);
}

async function edit(world: Simulation, namespace: string): Promise<void> {
  const stored = await world.read<KubeObject & { readonly data?: Readonly<Record<string, string>> }>(
    namespace,
  );
  if (!stored) return;
  const body = drawEdit(world, stored.data ?? {});
  world.trace.add("world", `another writer in ${namespace}: ${JSON.stringify(body)}`);
  const options = { ...world.call, fieldManager: "another" };
  const reference = { ...peersObjects.configMap, namespace };
  const after = await world.cluster.api
    .patch<StoredList>(reference, { type: "merge", body }, options)
    .catch(() => undefined);
  if (!after) return;
  if (namespace !== peersObjects.configMap.namespace) return;
  world.rules.touched();
  world.rules.stored(after);
}

async function editLease(world: Simulation, spec: Readonly<Record<string, unknown>>): Promise<void> {
  const { api } = world.cluster;
  await api.patch(peersObjects.lease, { type: "merge", body: { spec } }, world.call).catch(() => undefined);
}

/** Milliseconds for which an edited duration protects a holder that is gone: three lease durations. */
export const protection = 45_000;

/** Edits and deletions of the objects that agents and provisioner share. */
export const storedFaults = {
  lease: (world: Simulation): Fault | undefined => {
    if (!world.fenced) return undefined;
    const { api } = world.cluster;
    if (world.random.chance(0.3))
      return {
        what: "the Lease is deleted",
        begin: async () => {
          await api.delete(peersObjects.lease, world.call).catch(() => undefined);
          world.rules.touched();
        },
      };
    const spec = world.random.pick([
      { holderIdentity: "" },
      { holderIdentity: "east/ghost-0/none" },
      { leaseDurationSeconds: 3600 },
      { leaseDurationSeconds: 1 },
      { renewTime: "2020-01-01T00:00:00.000000Z" },
      { holderIdentity: "east/ghost-0/none", leaseDurationSeconds: 3600 },
    ]);
    return {
      what: `the Lease is edited: ${JSON.stringify(spec)}`,
      needs: "leaseDurationSeconds" in spec ? protection : 0,
      begin: () => editLease(world, spec),
    };
  },

  /**
   * Deletes the list, the Lease or both while the provisioners can't see changes to the list. Sometimes the agents
   * learn the result of their last write late, or never.
   */
  loss: (world: Simulation): Fault | undefined => {
    if (!world.fenced) return undefined;
    const { cluster, random, rules, time } = world;
    const lines = world.webhooks.map(({ process }) => process.line);
    const gone = random.pick([["configMap"], ["lease"], ["configMap", "lease"]] as const);
    const lossy = random.chance(0.4) ? world.agents().map(({ process }) => process.line) : [];
    const deaf: Weather = { ...fairWeather, lostAnswers: 0.8, hangs: 0.5, latency: 500, only: "ConfigMap" };
    const lose = async (): Promise<void> => {
      if (world.calm) return;
      world.trace.add("world", `deleted: ${gone.join(", ")}`);
      for (const name of gone)
        await cluster.api.delete(peersObjects[name], world.call).catch(() => undefined);
      rules.touched();
    };
    return {
      what: "no provisioner can read ConfigMaps",
      begin: () => {
        for (const line of lines) line.weather = { ...fairWeather, partition: "hung", only: "ConfigMap" };
        for (const line of lossy) line.weather = deaf;
        const due = random.integer(1_000, 40_000);
        time.after(due, () => void lose());
        if (lossy.length > 0)
          time.after(Math.max(1, due - random.integer(500, 5_000)), () => {
            if (!world.calm) void world.befall(validatorChanges.restart(world));
          });
      },
      longest: 80_000,
      end: () => [...lines, ...lossy].forEach((line) => (line.weather = fairWeather)),
    };
  },

  list: (world: Simulation): Fault => {
    const { configMap } = peersObjects;
    if (world.random.chance(0.8))
      return { what: "another writer on the list", begin: () => edit(world, configMap.namespace) };
    const { api } = world.cluster;
    return {
      what: "the list is deleted",
      begin: () => {
        world.rules.touched();
        return api.delete(configMap, world.call).catch(() => undefined);
      },
    };
  },

  /** The list can't be written, as when it is immutable or agents have lost their rights. */
  unwritable: (world: Simulation): Fault => ({
    what: "the server refuses every write of the list",
    begin: () => void (world.cluster.refusesLists = true),
    longest: 240_000,
    end: () => void (world.cluster.refusesLists = false),
  }),

  copy: (world: Simulation): Fault => {
    const namespace = world.random.pick(world.cluster.namespaces);
    const touch = (): void => world.rules.copyTouched(namespace);
    if (world.random.chance(0.5))
      return { what: "a copy is edited", begin: () => edit(world, namespace).then(touch) };
    const reference = { ...peersObjects.configMap, namespace };
    return {
      what: `the copy in ${namespace} is deleted`,
      begin: () => world.cluster.api.delete(reference, world.call).then(touch, () => undefined),
    };
  },
};
