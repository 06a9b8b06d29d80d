import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { FaultyProxy } from "../../testkit/network/FaultyProxy.ts";
import type { Fault, ProxiedRequest } from "../../testkit/network/FaultyProxy.ts";
import { eventually, longPatience, patience } from "../../testkit/time/eventually.ts";
import { patientCall } from "../../testkit/api/neverAborted.ts";
import { AgentsOnServer } from "../../testkit/programs/AgentsOnServer.ts";
import type { RunningAgent } from "../../testkit/programs/RunningAgent.ts";

const control = await useControlPlane(import.meta.url, { alone: true });
/** Few enough that the agent is a candidate. */
const validators = 7;
const json = { "content-type": "application/json" };

describe("a whole agent with a failing API server", { skip: control.skip }, () => {
  let scene: AgentsOnServer;
  let proxy: FaultyProxy;
  let agent: RunningAgent;
  let moved = 0;
  /** The number of peers in each version of the list. */
  const counts: number[] = [];
  const call = patientCall;

  const name = () => ({ namespace: scene.chart.peers, name: "stellar-peers" });
  const move = async (): Promise<string> =>
    scene.fleet.move(moved % validators, 1 + Math.floor((moved += 1) / validators));
  const lists = async (address: string, within: number): Promise<unknown> =>
    eventually(`${address} is published`, within, async () => {
      const { data } = await scene.admin.get<ConfigMap>(
        { apiVersion: "v1", kind: "ConfigMap", ...name() },
        call,
      );
      return (data?.["peers.txt"] ?? "").includes(`${address}:`);
    });
  const count = async (): Promise<void> => {
    const options = { resourceVersion: "", timeoutSeconds: 1_800, maxSilence: 1_800_000, ...call };
    for await (const event of scene.admin.watch<ConfigMap>(
      { apiVersion: "v1", kind: "ConfigMap", ...name() },
      options,
    ))
      if (event.type === "MODIFIED") counts.push(Number(event.object.data?.["peer_count"]));
  };

  before(async () => {
    if (control.skip) return;
    scene = await AgentsOnServer.install(control);
    await scene.fleet.create(validators);
    proxy = await FaultyProxy.open(control);
    const reach = (token: string) => ({
      server: new URL(proxy.url),
      credentials: async () => ({
        tls: { ca: proxy.ca },
        headers: { authorization: `Bearer ${token}` },
      }),
      invalidate: () => undefined,
    });
    agent = await scene.start(reach, { POLL_INTERVAL: "5s" });
    await lists("10.0.0.7", longPatience);
    void count();
  });
  after(async () => {
    if (control.skip) return;
    await scene.close();
    await proxy.close();
  });

  it("sends all requests over one connection", async () => {
    const asked = (path: string): number =>
      proxy.requests.filter((request) => request.path.includes(path)).length;
    await eventually(
      "it watches again",
      longPatience,
      () => asked("stellarnodes?watch") >= 3 && asked("/leases/") >= 2,
    );
    await lists(await move(), patience);
    assert.equal(proxy.handshakes, 1);
  });

  const everything = (fault: Fault) => (): Fault => fault;
  const watches =
    (fault: Fault) =>
    ({ path }: ProxiedRequest): Fault | undefined =>
      path.includes("watch=true") ? fault : undefined;
  const troubles: readonly (readonly [string, (request: ProxiedRequest) => Fault | undefined])[] = [
    ["429 with Retry-After", everything({ status: 429, headers: { "retry-after": "1" }, body: "busy" })],
    ["503 from what is in between", everything({ status: 503, body: "<html>no upstream</html>" })],
    ["401, as by a token that has rotated", everything({ status: 401 })],
    ["calls that hang", everything("hang")],
    ["watches that never speak", watches({ status: 200, headers: json, open: true })],
  ];
  for (const [what, fault] of troubles)
    it(`keeps the list during ${what}, and publishes the change afterwards`, async () => {
      const before = proxy.requests.length;
      proxy.fault = fault;
      proxy.cut();
      const address = await move();
      await eventually(
        "it was met",
        longPatience,
        () => proxy.requests.length >= before + 6 && agent.viewAge() > 5_500,
      );
      proxy.fault = () => undefined;
      await lists(address, longPatience);
      assert.deepEqual(new Set(counts), new Set([validators]));
    });
});
