import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { parseAgentSettings } from "../../agent/agentSettings.ts";
import { isPreferredCandidate } from "../../agent/candidacy.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { CoreModel } from "../../testkit/core/fake/CoreModel.ts";
import { FakeNetwork } from "../../testkit/core/fake/FakeNetwork.ts";
import { MemoryApi } from "../../testkit/api/memory/MemoryApi.ts";
import { openPeersObjects } from "../../testkit/api/memory/openNamespace.ts";
import { peersObjects } from "../../testkit/api/peersObjects.ts";
import { FaultyApi } from "../../testkit/api/FaultyApi.ts";
import { SeededRandom } from "../../testkit/time/SeededRandom.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";
import { objects } from "../../testkit/fixtures/objects.ts";
import { makePeer } from "../../testkit/fixtures/makePeer.ts";
import { besideCore, createAgent } from "../../testkit/programs/createAgent.ts";

const minute = 60_000;
const namespace = "val";
const { signal } = new AbortController();

/** The agent may no longer read validators. It keeps its open watches and its rights to the Lease. */
function loseRights(api: FaultyApi | undefined): void {
  assert.ok(api);
  api.before = ({ kind }) => {
    if (["StellarNode", "EndpointSlice"].includes(kind))
      throw new ApiError({ status: 403, reason: "Forbidden", message: `may not read ${kind}` });
  };
}

function startAgent(t: TestContext, index: number, api: KubeApi, clock: VirtualClock): void {
  const network = new FakeNetwork({ quorum: 1 });
  const address = `10.0.0.${index}:11625`;
  const core = new CoreModel({ clock, network, name: `v${index}`, address, passphrase: "p" });
  core.start();
  const agent = createAgent({
    settings: parseAgentSettings({
      POD_NAMESPACE: namespace,
      POD_NAME: `v${index}-0`,
      POD_UID: `uid${index}`,
      POD_IP: `10.0.0.${index}`,
      CANDIDATE: "true",
    }),
    api,
    ...besideCore(network, core),
    random: new SeededRandom(index),
  });
  const ending = new AbortController();
  const ended = agent.run(ending.signal).catch(() => undefined);
  t.after(async () => {
    ending.abort(new Error("the test ends"));
    await clock.advance(minute);
    await ended;
  });
}

describe("candidates that lost the right to read validators", () => {
  it("leave the Lease to a non-candidate that can read validators", async (t) => {
    const clock = new VirtualClock();
    const server = new MemoryApi({ clock });
    await openPeersObjects(server, namespace);
    const indices = [1, 2, 3, 4, 5, 6, 7, 8];
    const create = async (index: number): Promise<void> => {
      const slice = objects.slice(`v${index}`, [objects.endpoint(`10.0.0.${index}`, { pod: `v${index}-0` })]);
      for (const object of [objects.node(`v${index}`), slice]) await server.create(object, { signal });
    };
    for (const index of indices) await create(index);
    const sights = indices.map(() => new FaultyApi(clock, server));
    for (const [at, index] of indices.entries()) startAgent(t, index, sights[at] ?? server, clock);
    await clock.advance(2 * minute);
    const peers = indices.map((index) => ({ ...makePeer(index), namespace, pod: `v${index}-0` }));
    for (const [at, index] of indices.entries())
      if (isPreferredCandidate({ namespace, pod: `v${index}-0` }, peers)) loseRights(sights[at]);
    await clock.advance(minute);
    await create(9);
    await clock.advance(10 * minute);
    const list = await server.get<KubeObject & { readonly data: Readonly<Record<string, string>> }>(
      peersObjects.configMap,
      { signal },
    );
    assert.match(list.data["peers.json"] ?? "", /v9/);
  });
});
