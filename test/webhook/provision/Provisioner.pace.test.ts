import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { type ApiCall, InterceptedApi, type MakeCall } from "../../../testkit/api/InterceptedApi.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { neverAborted } from "../../../testkit/api/neverAborted.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { RunningProvisioner } from "../../../testkit/programs/RunningProvisioner.ts";

const call = { signal: neverAborted };

const listIn = (namespace: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  namespace,
  name: "stellar-peers",
});

/** Notes when each write begins, and refuses those in one namespace. */
class WatchedApi extends InterceptedApi {
  readonly clock: VirtualClock;
  readonly writes: number[] = [];
  refused: string | undefined;

  constructor(api: MemoryApi, clock: VirtualClock) {
    super(api);
    this.clock = clock;
  }

  protected async pass<T>({ verb, object }: ApiCall, make: MakeCall<T>): Promise<T> {
    if (verb !== "get" && verb !== "list") this.writes.push(this.clock.monotonic());
    if (this.refused !== undefined && object?.metadata.namespace === this.refused)
      throw new ApiError({ status: 403, reason: "Forbidden", message: "exceeded quota" });
    return make();
  }
}

/** A provisioner that has provisioned the namespaces n0, n1 and so on. */
async function open(test: TestContext, count: number) {
  const clock = new VirtualClock();
  const api = new MemoryApi({ clock });
  const namespaces = Array.from({ length: count }, (_, index) => `n${index}`);
  const enabled = { [labels.injection]: "enabled", run: "pace" };
  await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "stellar-system" } }, call);
  for (const name of namespaces)
    await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels: enabled } }, call);
  const watched = new WatchedApi(api, clock);
  const place = { peersNamespace: "stellar-system", clusterRole: "agent", namespaceLabels: { run: "pace" } };
  const running = new RunningProvisioner({ api: watched, clock, ...place });
  test.after(() => running.stop());
  await clock.advance(120_000);
  const publish = (revision: string): Promise<unknown> =>
    api.patch(listIn("stellar-system"), { type: "merge", body: { data: { revision } } }, call);
  const revisionIn = async (namespace: string): Promise<string | undefined> =>
    (await api.get<ConfigMap>(listIn(namespace), call)).data?.["revision"];
  /** Publishes five changes, and checks that each reaches this namespace within a second. */
  const followsPromptly = async (namespace: string, meanwhile?: () => Promise<unknown>): Promise<void> => {
    for (const revision of ["1.1", "1.2", "1.3", "1.4", "1.5"]) {
      await meanwhile?.();
      await publish(revision);
      await clock.advance(1_000);
      assert.equal(await revisionIn(namespace), revision);
    }
  };
  return { api, clock, followsPromptly, namespaces, publish, revisionIn, running, watched };
}

describe("a provisioner in virtual time", () => {
  it("copies each change within a second", async (test) => {
    const { followsPromptly } = await open(test, 1);
    await followsPromptly("n0");
  });

  it("does so while it waits to retry a namespace that refuses its copy", async (test) => {
    const { clock, followsPromptly, publish, running, watched } = await open(test, 2);
    watched.refused = "n0";
    await publish("0.1");
    await clock.advance(20_000);
    assert.deepEqual(running.provisioner.status().failed, ["ConfigMap n0/stellar-peers"]);
    await followsPromptly("n1");
  });

  it("does so while a tenant keeps deleting another copy", async (test) => {
    const { api, clock, followsPromptly, running } = await open(test, 2);
    const remove = (): Promise<unknown> => api.delete(listIn("n0"), call).catch(() => undefined);
    for (let deletion = 0; deletion < 10; deletion += 1) {
      await remove();
      await clock.advance(1_000);
    }
    assert.equal(running.log.about("provision.contested").length, 1);
    await followsPromptly("n1", remove);
  });

  it("brings a change to 80 namespaces within five seconds, with at most 20 writes in any second", async (test) => {
    const { clock, namespaces, publish, revisionIn, watched } = await open(test, 80);
    await publish("3.1");
    await clock.advance(5_000);
    for (const namespace of namespaces) assert.equal(await revisionIn(namespace), "3.1", namespace);
    for (const start of watched.writes)
      assert.ok(
        watched.writes.filter((at) => at >= start && at < start + 1_000).length <= 20,
        `from ${start}`,
      );
  });
});
