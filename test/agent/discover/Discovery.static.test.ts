import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { PeerSelection } from "../../../agent/apply/choose/PeerSelection.ts";
import type { SourceSettings } from "../../../agent/discover/ClusterObserver.ts";
import { isNamed } from "../../../lib/contract/Peer.ts";
import { staticPeers, staticPeersName } from "../../../lib/contract/settings/staticPeers.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { RunningDiscovery } from "./RunningDiscovery.ts";

const forbidden = new ApiError({ status: 403, reason: "Forbidden", message: "may not list configmaps" });
const down = new ApiError({ status: 503, reason: "ServiceUnavailable", message: "not now" });
const minute = 60_000;
const [variable, first, second] = ["192.0.2.9:11625", "192.0.2.1:11625", "192.0.2.2:11625"];

function chart(text: string | undefined, namespace = "stellar-system") {
  const metadata = { namespace, name: "stellar-peers-static" };
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: text === undefined ? {} : { staticPeers: text },
  };
}

async function start(
  t: TestContext,
  prepare: (api: FaultyApi) => void,
  settings: Partial<SourceSettings> = {},
) {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  api.server.put(objects.namespace("val", "enabled"));
  prepare(api);
  const own = staticPeers().parse(variable) ?? [];
  const running = new RunningDiscovery(api, clock, { staticPeers: own, ...settings });
  t.after(() => running.stop());
  const view = running.discovery;
  const mounted = { current: () => undefined };
  const selection = new PeerSelection({
    view: view,
    mounted,
    staticPeers: own,
    clock,
    log: new RecordedLog(),
  });
  /** The peers that Core gets after this time. The leader would publish those with an address. */
  const after = async (milliseconds: number) => {
    await clock.advance(milliseconds);
    const peers = selection.choose()?.peers;
    assert.deepEqual(
      view.current()?.peers,
      peers?.filter((peer) => !isNamed(peer)),
    );
    return peers?.map(({ peerString }) => peerString);
  };
  const requests = () => api.calls.filter(({ kind }) => kind === "ConfigMap").length;
  return { api, running, after, requests };
}

describe("the chart's static peers", () => {
  it("replace the variable from the first view on", async (t) => {
    const { after, running } = await start(t, (api) => api.server.put(chart(first)));
    assert.deepEqual(await after(1_000), [first]);
    assert.deepEqual(running.levels("discovery.changed"), []);
  });

  it("reach a running agent when one is added, has a name, or is the last to go", async (t) => {
    const { after, api, running } = await start(t, (api) => api.server.put(chart(first)));
    await after(10 * minute);
    api.server.put(chart(`${first}\n${second}`));
    assert.deepEqual(await after(1_000), [first, second]);
    const { changes } = running;
    api.server.put(chart(`${first}\n${second}\ncore.example`));
    assert.deepEqual(await after(1_000), [first, second, "core.example:11625"]);
    assert.equal(running.changes, changes + 1, "the applier is woken although the list is the same");
    api.server.put(chart(""));
    assert.deepEqual(await after(1_000), []);
  });

  it("are not taken from a tenant's namespace", async (t) => {
    const { after } = await start(t, (api) => api.server.put(chart(first, "val")));
    assert.deepEqual(await after(1_000), [variable]);
  });

  it("stay while the API fails, and a change arrives within a minute of its return", async (t) => {
    const { after, api } = await start(t, (api) => api.server.put(chart(first)));
    await after(1_000);
    const kinds = ["ConfigMap", "Namespace", "StellarNode", "EndpointSlice"];
    for (const trouble of [down, forbidden]) {
      for (const kind of kinds) api.trouble(kind, trouble);
      assert.deepEqual(await after(10 * minute), [first]);
    }
    api.server.put(chart(second));
    for (const kind of kinds) api.trouble(kind, "none");
    assert.deepEqual(await after(minute), [second]);
  });

  for (const text of [`${second}\n127.0.0.1:11625`, "not a host", undefined])
    it(`stay, with one warning, if the content becomes ${JSON.stringify(text)}`, async (t) => {
      const { after, api, running } = await start(t, (api) => api.server.put(chart(first)));
      await after(1_000);
      api.server.put(chart(text));
      assert.deepEqual(await after(5 * minute), [first]);
      assert.deepEqual(running.events("warn"), ["discovery.failed"]);
      api.server.put(chart(second));
      assert.deepEqual(await after(1_000), [second]);
    });

  it("give way to the variable under an older chart, without a failure, until it is upgraded", async (t) => {
    const { after, api, running } = await start(t, (api) => api.trouble("ConfigMap", forbidden));
    assert.deepEqual(await after(1_000), [variable]);
    await after(10 * minute);
    assert.deepEqual(running.events("warn"), []);
    assert.deepEqual(running.discovery.status().failures, {});
    assert.equal(running.discovery.hasFailed(), false);
    api.server.put(chart(first));
    api.trouble("ConfigMap", "none");
    assert.deepEqual(await after(minute), [first]);
  });

  for (const [what, rollBack] of Object.entries({
    ConfigMap: (api: FaultyApi) => api.server.remove(chart("")),
    "right to read it": (api: FaultyApi) => api.trouble("ConfigMap", forbidden),
  }))
    it(`give way to the variable when a rollback removes the ${what}`, async (t) => {
      const { after, api } = await start(t, (api) => api.server.put(chart(first)));
      await after(minute);
      rollBack(api);
      assert.deepEqual(await after(2 * minute), [variable]);
    });

  it("join a variable that a person or an earlier release wrote, and remove nothing from it", async (t) => {
    const { after, api } = await start(t, (api) => api.server.put(chart(first)), {
      staticPeersFromChart: false,
    });
    assert.deepEqual(await after(1_000), [first, variable]);
    api.server.put(chart(variable));
    assert.deepEqual(await after(1_000), [variable]);
    api.server.put(chart(""));
    assert.deepEqual(await after(1_000), [variable]);
  });

  it("cost one list and one watch in the first half hour", async (t) => {
    const { after, requests, running } = await start(t, (api) => api.server.put(chart(first)));
    await after(30 * minute);
    assert.equal(requests(), 2);
    assert.ok(running.discovery.age() <= 30_000);
  });

  it("have a valid name beside a list with the longest one", () => {
    assert.equal(staticPeersName(`${"a".repeat(245)}.${"b".repeat(7)}`), `${"a".repeat(245)}-static`);
  });
});
