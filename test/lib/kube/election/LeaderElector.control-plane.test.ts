import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { after, afterEach, before, beforeEach, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import type { Lease, LeaseSpec } from "../../../../lib/kube/election/Lease.ts";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeApi } from "../../../../lib/kube/KubeApi.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../../testkit/time/eventually.ts";
import { neverAborted } from "../../../../testkit/api/neverAborted.ts";
import { Candidate } from "../../../../testkit/programs/Candidate.ts";
import { quickTiming } from "./quickTiming.ts";
import { FaultyProxy } from "../../../../testkit/network/FaultyProxy.ts";

const control = await useControlPlane(import.meta.url);
const apiVersion = "coordination.k8s.io/v1";

describe("LeaderElector on a real API server", { skip: control.skip }, () => {
  let api: HttpKubeApi;
  let namespace: string;
  let made = 0;
  let candidates: Candidate[] = [];
  const signal = neverAborted;

  const reference = () => ({ apiVersion, kind: "Lease", namespace, name: "election" });
  const read = async (): Promise<LeaseSpec> => (await api.get<Lease>(reference(), { signal })).spec ?? {};
  const edit = async (spec: Readonly<Record<string, unknown>>): Promise<void> => {
    await api.patch(reference(), { type: "merge", body: { spec } }, { signal });
  };
  const create = async (): Promise<void> => {
    const metadata = { namespace, name: "election" };
    await api.create<Lease>(
      { apiVersion, kind: "Lease", metadata, spec: { leaseTransitions: 0 } },
      { signal },
    );
  };
  const start = (identity: string, through: KubeApi = api): Candidate => {
    const lease = { namespace, name: "election" };
    const random = { next: Math.random };
    const candidate = new Candidate({ api: through, clock, identity, random, lease });
    candidates.push(candidate);
    return candidate.start();
  };
  const leads = async (candidate: Candidate): Promise<boolean> =>
    eventually(`${candidate.identity} leads`, longPatience, () => candidate.acting);

  before(() => {
    if (!control.skip) api = new HttpKubeApi({ connection: control.adminConnection, clock });
  });
  beforeEach(async () => {
    candidates = [];
    namespace = await control.namespace(`n${(made += 1)}`);
    await create();
  });
  afterEach(async () => {
    await Promise.all(candidates.map((candidate) => candidate.stop()));
  });
  after(() => {
    if (!control.skip) api.close();
  });

  it("a paused process finds another leader when it wakes up, and has stopped its work", async () => {
    const program = fileURLToPath(new URL("main.ts", import.meta.url));
    const child = spawn(process.execPath, [program, namespace, "paused"], {
      env: { ...process.env, KUBECONFIG: control.kubeconfig },
      stdio: ["ignore", "pipe", "inherit"],
    });
    let said = "";
    child.stdout.on("data", (chunk: Buffer) => (said += chunk.toString()));
    try {
      await eventually("the process leads", longPatience, () => said.includes("leads 1"));
      const other = start("other");
      await eventually("the other follows", patience, () => other.reported.length > 0);
      child.kill("SIGSTOP");
      await leads(other);
      assert.deepEqual(other.epochs, [2]);
      child.kill("SIGCONT");
      await eventually("the process ends its work", patience, () => said.includes("ended"));
      const { holderIdentity, leaseTransitions } = await read();
      assert.deepEqual([holderIdentity, leaseTransitions, said], ["other", 2, "leads 1\nended\n"]);
    } finally {
      child.kill("SIGKILL");
    }
  });

  it("whose connection breaks during a renewal stops before another candidate can lead", async () => {
    const proxy = await FaultyProxy.open(control);
    const { ca, url } = proxy;
    const credentials = async () => ({ tls: { ca }, headers: { authorization: `Bearer ${control.token}` } });
    const cutOff = new HttpKubeApi({
      connection: { server: new URL(url), credentials, invalidate: () => undefined },
      clock,
    });
    const leader = start("leader", cutOff);
    await leads(leader);
    const other = start("other");
    await eventually("the other follows", patience, () => other.reported.length > 0);
    proxy.fault = ({ method }) => (method === "PUT" ? "reset" : undefined);
    await eventually("the lead changes", longPatience, () => !leader.acting || other.acting);
    assert.ok(!leader.acting, "two lead at once");
    await leads(other);
    assert.equal((await read()).leaseTransitions, 2);
    proxy.fault = () => undefined;
    await leader.stop();
    cutOff.close();
    await proxy.close();
  });

  it("releases the Lease when it stops, but never another candidate's", async () => {
    const first = start("first");
    await leads(first);
    await first.stop();
    assert.deepEqual([(await read()).holderIdentity ?? "", (await read()).leaseTransitions], ["", 1]);
    const second = start("second");
    await leads(second);
    await edit({ holderIdentity: "another", leaseTransitions: 7 });
    await second.stop();
    assert.deepEqual([(await read()).holderIdentity, (await read()).leaseTransitions], ["another", 7]);
  });

  it("stops if its Lease is deleted, and becomes a candidate for the new one", async () => {
    const candidate = start("one");
    await leads(candidate);
    await api.delete(reference(), { signal });
    await eventually("it stops", patience, () => !candidate.acting);
    await create();
    await leads(candidate);
    assert.equal((await read()).holderIdentity, "one");
  });

  it("starts a new term if its epoch is edited, and reverts other edits", async () => {
    const candidate = start("one");
    await leads(candidate);
    await edit({ leaseDurationSeconds: 3600, renewTime: "2001-01-01T00:00:00.000000Z" });
    await eventually("it is put right", patience, async () => (await read()).leaseDurationSeconds === 15);
    assert.deepEqual(candidate.epochs, [1]);
    await edit({ leaseTransitions: 41 });
    await eventually("a new term", patience, () => candidate.epochs.includes(41));
  });

  it("that should not be a candidate reads the Lease twice, and takes it if nobody renews it", async () => {
    await edit({ holderIdentity: "gone", leaseDurationSeconds: 3, leaseTransitions: 4 });
    const random = { next: () => 0 };
    const lease = { namespace, name: "election" };
    const options = { api, clock, random, lease, timing: quickTiming, isCandidate: () => false };
    const standby = new Candidate({ ...options, identity: "standby" }).start();
    candidates.push(standby);
    const followed = await eventually("it follows", patience, () => standby.reported[0]);
    assert.deepEqual(followed, { role: "following", holder: "gone" });
    await leads(standby);
    assert.equal(standby.epochs[0], 5);
  });

  it("one of two hundred leads, and the Lease does not grow", async () => {
    // A server allows a few hundred concurrent requests per connection, including watches.
    const apis = Array.from(
      { length: 10 },
      () => new HttpKubeApi({ connection: control.adminConnection, clock }),
    );
    const all = apis.flatMap((each, index) =>
      Array.from({ length: 20 }, (_, number) => start(`c${index}-${number}`, each)),
    );
    await eventually("one leads", longPatience, () => all.some((candidate) => candidate.acting));
    await eventually("all know it", longPatience, () =>
      all.every((candidate) => candidate.reported.length > 0),
    );
    assert.equal(all.filter((candidate) => candidate.acting).length, 1);
    assert.equal((await read()).leaseTransitions, 1);
    const lease = await eventually("a renewal", patience, async () => {
      const stored = await api.get<Lease>(reference(), { signal });
      return stored.spec?.renewTime !== stored.spec?.acquireTime && stored;
    });
    assert.deepEqual(lease.metadata.managedFields ?? [], []);
    await Promise.all(all.map((candidate) => candidate.stop()));
    for (const each of apis) each.close();
  });
});
