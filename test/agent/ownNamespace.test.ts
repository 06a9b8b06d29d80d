import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { parseAgentSettings } from "../../agent/agentSettings.ts";
import { CoreModel } from "../../testkit/core/fake/CoreModel.ts";
import { FakeNetwork } from "../../testkit/core/fake/FakeNetwork.ts";
import { MemoryApi } from "../../testkit/api/memory/MemoryApi.ts";
import { openPeersObjects } from "../../testkit/api/memory/openNamespace.ts";
import { peersObjects } from "../../testkit/api/peersObjects.ts";
import { FaultyApi } from "../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";
import { makeValidator } from "../../testkit/fixtures/makeValidator.ts";
import { ScriptedSelection } from "./apply/ScriptedSelection.ts";
import { readSetup } from "./discover/readSetup.ts";
import { slicesOfService } from "../../testkit/cluster/slicesOfService.ts";
import { objects } from "../../testkit/fixtures/objects.ts";
import { besideCore, createAgent } from "../../testkit/programs/createAgent.ts";

/** Runs the agent of live/v-0 beside a restored copy of its namespace. Returns whom it dials and how many it lists. */
async function runBesideCopy(t: TestContext, namespaces: string): Promise<readonly unknown[]> {
  const clock = new VirtualClock();
  const memory = new MemoryApi({ clock });
  const api = new FaultyApi(clock, memory);
  const network = new FakeNetwork({ quorum: 2 });
  await openPeersObjects(memory, "live");
  const { pods, services } = readSetup("restored-clone");
  api.server.put(
    objects.namespace("drill", "enabled"),
    ...services.flatMap((service) => slicesOfService(service, pods)),
  );
  const [core, ...others] = pods.map(({ status }, index) => {
    const passphrase = "Test SDF Network ; September 2015";
    return new CoreModel({
      clock,
      network,
      name: `core${index}`,
      address: `${status?.podIP}:11625`,
      passphrase,
    });
  });
  assert.ok(core);
  for (const each of [core, ...others]) each.start();
  const pod = { POD_NAMESPACE: "live", POD_NAME: "v-0", POD_UID: "uid", POD_IP: "10.0.0.1" };
  const agent = createAgent({
    settings: parseAgentSettings({ ...pod, DISCOVERY_NAMESPACES: namespaces }),
    api,
    ...besideCore(network, core),
  });
  const stop = new AbortController();
  const running = agent.run(stop.signal).catch(() => undefined);
  t.after(async () => {
    stop.abort();
    await clock.advance(10_000);
    await running;
  });
  await clock.advance(120_000);
  const dialed = core.requestsFor("/connect").map(({ target }) => /10\.0\.0\.\d/.exec(target)?.[0] ?? "");
  const { data } = api.server.find(peersObjects.configMap) as { readonly data?: Record<string, string> };
  return [[...new Set(dialed)].sort(), data?.["peer_count"]];
}

describe("An agent beside a restored copy of its namespace", () => {
  it("dials the copy by default", async (t) => {
    assert.deepEqual(await runBesideCopy(t, "enabled"), [["10.0.0.2", "10.0.0.3", "10.0.0.4"], "4"]);
  });

  it("dials only its own namespace with the setting own, and still publishes the whole list", async (t) => {
    assert.deepEqual(await runBesideCopy(t, "own"), [["10.0.0.2"], "4"]);
  });

  it("takes only its own namespace and static peers from the mounted list, too", async () => {
    const own = makeValidator(1, { namespace: "live" });
    const fixed = makeValidator(2, { namespace: "", nodeType: "External" });
    const scene = new ScriptedSelection([], "live");
    scene.mount([
      fixed,
      makeValidator(3, { namespace: "drill" }),
      own,
      { ...makeValidator(4, { namespace: "live" }), cluster: "east" },
    ]);
    await scene.clock.advance(20_000);
    assert.deepEqual(
      scene.selection.choose()?.peers.map(({ ip }) => ip),
      [fixed.ip, own.ip],
    );
  });
});
