import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { annotations } from "../../lib/contract/names.ts";
import { compareRevisions, parseRevision } from "../../lib/contract/revision.ts";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { freePort } from "../../testkit/network/freePort.ts";
import { kubeconfigText } from "../../testkit/api/kubeconfigText.ts";
import { ManagedProcess } from "../../testkit/process/ManagedProcess.ts";
import { eventually, longPatience, patience } from "../../testkit/time/eventually.ts";
import { patientCall } from "../../testkit/api/neverAborted.ts";
import { AgentsOnServer } from "../../testkit/programs/AgentsOnServer.ts";
import { FaultyProxy } from "../../testkit/network/FaultyProxy.ts";

const control = await useControlPlane(import.meta.url, { alone: true });

const program = fileURLToPath(new URL("../../agent/main.ts", import.meta.url));

/** How long the leader is paused, in seconds. `npm run test:long -- paused` uses 60. */
const pause = Number(process.env["PAUSE_SECONDS"] ?? "20");

describe("a leader whose process is paused", { skip: control.skip }, () => {
  let scene: AgentsOnServer;
  let directory: string;
  let proxy: FaultyProxy;
  let leader: ManagedProcess;
  let identity: string;
  const call = patientCall;
  /** Each version of the list, from a watch. */
  const written: { readonly holder: string; readonly revision: string; readonly text: string }[] = [];

  const lists = async (address: string, within: number): Promise<unknown> =>
    eventually(`${address} is published`, within, async () => {
      const { chart } = scene;
      const name = { apiVersion: "v1", kind: "ConfigMap", namespace: chart.peers, name: "stellar-peers" };
      const { data } = await scene.admin.get<ConfigMap>(name, call);
      return (data?.["peers.txt"] ?? "").includes(`${address}:`);
    });

  const startProcess = async (): Promise<ManagedProcess> => {
    const agent = await scene.chart.agent("standing-still");
    identity = agent.identity;
    const [namespace = "", name = "", uid = ""] = identity.split("/");
    const kubeconfig = join(directory, "kubeconfig");
    await writeFile(kubeconfig, kubeconfigText({ url: proxy.url, ca: proxy.ca, token: agent.token }));
    const environment = {
      KUBECONFIG: kubeconfig,
      POD_NAME: name,
      POD_NAMESPACE: namespace,
      POD_UID: uid,
      POD_IP: "127.0.0.1",
      PEERS_NAMESPACE: scene.chart.peers,
      PEERS_DIR: join(directory, "peers"),
      DISCOVERY_SOURCE: "stellarnodes",
      CORE_URL: "http://127.0.0.1:1",
      HEALTH_ADDRESS: `127.0.0.1:${await freePort()}`,
    };
    return new ManagedProcess({ name, program, environment, logFile: join(directory, "log") });
  };

  const follow = async (): Promise<void> => {
    const collection = { apiVersion: "v1", kind: "ConfigMap", namespace: scene.chart.peers };
    const options = { resourceVersion: "", timeoutSeconds: 1_800, maxSilence: 1_800_000, ...call };
    for await (const event of scene.admin.watch<ConfigMap>({ ...collection, name: "stellar-peers" }, options))
      if (event.type === "ADDED" || event.type === "MODIFIED") {
        const { data, metadata } = event.object;
        const holder = metadata.annotations?.[annotations.holder] ?? "";
        written.push({ holder, revision: data?.["revision"] ?? "", text: data?.["peers.txt"] ?? "" });
      }
  };

  before(async () => {
    if (control.skip) return;
    directory = await mkdtemp(join(tmpdir(), "paused-"));
    scene = await AgentsOnServer.install(control);
    await scene.fleet.create(6);
    proxy = await FaultyProxy.open(control);
    leader = await startProcess();
  });

  after(async () => {
    if (control.skip) return;
    leader.kill("SIGCONT");
    await leader.stop();
    await scene.close();
    await proxy.close();
    await rm(directory, { recursive: true });
  });

  it(`writes nothing after a pause of ${pause} s with a change to write, and follows its successor`, async () => {
    await lists("10.0.0.6", longPatience);
    void follow();
    const other = await scene.start();
    await eventually("the other follows", patience, () => other.log.about("leader.changed").length > 0);
    await lists(await scene.fleet.move(0, 1), patience);
    // Turn its writes away until it is paused, so that it still has this change to write when it wakes up.
    let turnedAway = false;
    proxy.fault = ({ method, path }) => {
      if (method !== "PATCH" || !path.includes("/configmaps/")) return undefined;
      turnedAway = true;
      return { status: 503, body: "" };
    };
    const unwritten = await scene.fleet.move(1, 1);
    await eventually("it tries to write it", patience, () => turnedAway);
    leader.kill("SIGSTOP");
    const stopped = performance.now();
    await lists(unwritten, longPatience);
    assert.ok(other.leads(), "another agent writes it");
    await lists(await scene.fleet.move(2, 1), patience);
    await eventually(
      "it has stood still",
      pause * 1_000,
      () => performance.now() - stopped >= pause * 1_000 - 100,
    );
    const asleep = written.length;
    const published = leader.logged("peers.published").length;
    proxy.fault = () => undefined;
    leader.kill("SIGCONT");
    await eventually("it leads no longer", patience, () => leader.logged("leader.lost").length === 1);
    await eventually(
      "it follows",
      patience,
      () => leader.logged("leader.changed").at(-1)?.["holder"] === other.identity,
    );
    const last = await scene.fleet.move(3, 1);
    await eventually("the watch shows the last change", patience, () =>
      written.some(({ text }) => text.includes(`${last}:`)),
    );
    assert.ok(leader.alive);
    assert.equal(leader.logged("peers.published").length, published);
    assert.deepEqual(new Set(written.slice(asleep).map(({ holder }) => holder)), new Set([other.identity]));
    assert.notEqual(other.identity, identity);
    const revisions = written
      .map(({ revision }) => parseRevision(revision))
      .filter((each) => each !== undefined);
    for (const [index, revision] of revisions.slice(1).entries()) {
      const before = revisions[index];
      assert.ok(before && compareRevisions(revision, before) > 0, JSON.stringify(written));
    }
  });
});
