import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { parseAgentSettings } from "../../agent/agentSettings.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Lease } from "../../lib/kube/election/Lease.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { CoreModel } from "../../testkit/core/fake/CoreModel.ts";
import { FakeNetwork } from "../../testkit/core/fake/FakeNetwork.ts";
import { MemoryApi } from "../../testkit/api/memory/MemoryApi.ts";
import { openPeersObjects } from "../../testkit/api/memory/openNamespace.ts";
import { peersObjects } from "../../testkit/api/peersObjects.ts";
import { FaultyApi } from "../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";
import { objects } from "../../testkit/fixtures/objects.ts";
import { besideCore, createAgent } from "../../testkit/programs/createAgent.ts";

const minute = 60_000;
const passphrase = "Test SDF Network ; September 2015";
const namespace = "validators";
const { signal } = new AbortController();

async function createValidator(api: KubeApi, name: string, ip: string, network: string): Promise<void> {
  const slice = objects.slice(name, [objects.endpoint(ip, { pod: `${name}-0` })], {
    namespace,
    labels: { "stellar.org/node-type": "Validator" },
  });
  for (const object of [objects.node(name, { namespace, network }), slice])
    await api.create(object, { signal });
}

/** The agent of a watcher beside three validators of testnet and one of mainnet. */
async function open(t: TestContext, candidate: string, validators = ["a", "b", "c"]) {
  const clock = new VirtualClock();
  const memory = new MemoryApi({ clock });
  const network = new FakeNetwork({ quorum: 2 });
  const api = new FaultyApi(clock, memory);
  await openPeersObjects(memory, namespace);
  const start = (name: string, index: number, other = passphrase): CoreModel => {
    const address = `10.0.0.${index}:11625`;
    const core = new CoreModel({ clock, network, name, address, passphrase: other });
    core.start();
    return core;
  };
  for (const [index, name] of validators.entries()) {
    start(name, index + 1);
    await createValidator(memory, name, `10.0.0.${index + 1}`, "testnet");
  }
  start("m", 4, "Public Global Stellar Network ; September 2015");
  if (validators.length > 0) await createValidator(memory, "m", "10.0.0.4", "mainnet");
  const core = start("watcher", 9);
  const agent = createAgent({
    settings: parseAgentSettings({
      POD_NAMESPACE: namespace,
      POD_NAME: "watcher-0",
      POD_UID: "uid",
      POD_IP: "10.0.0.9",
      CANDIDATE: candidate,
    }),
    api,
    ...besideCore(network, core),
  });
  const ending = new AbortController();
  const ended = agent.run(ending.signal).catch(() => undefined);
  t.after(async () => {
    ending.abort(new Error("the test ends"));
    await clock.advance(minute);
    await ended;
  });
  const list = async (): Promise<string> => {
    const { data } = await memory.get<KubeObject & { data: Record<string, string> }>(peersObjects.configMap, {
      signal,
    });
    return data["peers.json"] ?? "";
  };
  return { agent, api, clock, core, list, memory };
}

describe("the agent of a Core that is no validator", () => {
  it("connects it to validators of the network that its passphrase names", async (t) => {
    const { agent, clock, core } = await open(t, "auto");
    await clock.advance(minute);
    const { apply } = agent.status();
    assert.equal(apply.network, "testnet");
    assert.deepEqual(
      apply.peers.map(({ name, state }) => `${name} ${state}`),
      ["a connected", "b connected", "c connected"],
    );
    assert.equal(core.state, "Synced!");
    assert.equal(core.requestsFor("/connect").length, 3);
  });

  it("never leads, and leaves the Lease alone; at rest it makes two requests in 30 s", async (t) => {
    const { agent, api, clock, list } = await open(t, "auto");
    await clock.advance(5 * minute);
    const before = api.calls.length;
    await clock.advance(10 * minute);
    const rate = (api.calls.length - before) / 20;
    assert.ok(rate <= 2.1, `${rate} requests in 30 s`);
    assert.deepEqual(
      api.calls.filter(({ kind, verb }) => kind === "Lease" || verb === "patch"),
      [],
    );
    assert.equal(agent.status().leadership.role, "unknown");
    assert.equal(await list(), "[]\n");
    assert.deepEqual(
      agent.heartbeats.filter((heartbeat) => heartbeat.overdue() > 0),
      [],
    );
  });

  it("takes part in the election once its Core is listed, unless an annotation says otherwise", async (t) => {
    for (const [candidate, role] of [
      ["auto", "leading"],
      ["false", "unknown"],
    ] as const) {
      const { agent, clock, list, memory } = await open(t, candidate);
      await clock.advance(minute);
      await createValidator(memory, "watcher", "10.0.0.9", "testnet");
      await clock.advance(2 * minute);
      assert.equal(agent.status().leadership.role, role);
      assert.equal((await list()).includes("watcher-0"), role === "leading");
    }
  });

  it("leads while the cluster has no validators, and hands over to the first", async (t) => {
    const { agent, api, clock, memory } = await open(t, "auto", []);
    await clock.advance(minute);
    assert.equal(agent.status().leadership.role, "leading");
    await createValidator(memory, "a", "10.0.0.1", "testnet");
    await clock.advance(minute);
    assert.equal(agent.status().leadership.role, "unknown");
    const lease = await memory.get<Lease>(peersObjects.lease, { signal });
    assert.equal(lease.spec?.holderIdentity, "", "released");
    const before = api.calls.length;
    await clock.advance(5 * minute);
    assert.ok(!api.calls.slice(before).some(({ kind }) => kind === "Lease"));
  });

  it("is a candidate at once if an annotation says so", async (t) => {
    const { agent, clock, list } = await open(t, "true");
    await clock.advance(2 * minute);
    assert.equal(agent.status().leadership.role, "leading");
    assert.ok(!(await list()).includes("watcher"), "and does not list itself");
  });
});
