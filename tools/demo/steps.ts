import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { annotations, labels, names } from "../../lib/contract/names.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import type { Pod, RunningAgent } from "../../testkit/cluster/Kubelet.ts";
import { peersObjects } from "../../testkit/api/peersObjects.ts";
import type { LocalCluster } from "../../testkit/cluster/LocalCluster.ts";
import { wasHealthy } from "../../testkit/core/fake/CoreModel.ts";
import type { Report } from "./Report.ts";
import { longPatience, patience } from "../../testkit/time/eventually.ts";

const three = ["alpha-0", "beta-0", "gamma-0"];

const four = ["alpha-0", "beta-0", "delta-0", "gamma-0"];

const cutFor = 20_000;

type Say = (line: string) => void;

async function createFrom(cluster: LocalCluster, examples: string, file: string): Promise<readonly string[]> {
  const documents = parseAllDocuments(await readFile(join(examples, file), "utf8"));
  const created: string[] = [];
  for (const document of documents) {
    const object = document.toJS() as KubeObject;
    await cluster.api.create(
      { ...object, metadata: { ...object.metadata, namespace: cluster.namespace } },
      { signal: cluster.signal },
    );
    created.push(`${object.kind} ${cluster.namespace}/${object.metadata.name}`);
  }
  return created;
}

function stopwatch(): () => number {
  const start = performance.now();
  return () => performance.now() - start;
}

/** The cluster that the steps run on, and the report that shows their progress. */
interface Play {
  readonly cluster: LocalCluster;
  readonly report: Report;
}

/** Waits until the published list has exactly these pods, and returns its revision. */
async function published(
  { cluster, report }: Play,
  pods: readonly string[],
  within = patience,
): Promise<string> {
  return report.until(`the list has ${pods.join(", ")}`, within, async () => {
    const { data } = await cluster.configMap();
    const peers = JSON.parse(data?.["peers.json"] ?? "[]") as { readonly pod?: string }[];
    const listed = peers
      .map(({ pod = "" }) => pod)
      .sort()
      .join();
    return listed === [...pods].sort().join() && data?.["revision"];
  });
}

async function meshed({ cluster, report }: Play, pods: readonly string[], say: Say): Promise<void> {
  await report.until("each Core is connected to all others", longPatience, () => cluster.meshed(pods));
  say(await cluster.connections(pods));
}

async function currentLeader({ cluster, report }: Play): Promise<RunningAgent> {
  return report.until("an agent leads", longPatience, () => cluster.leader());
}

async function leaderOtherThan({ cluster, report }: Play, ...gone: readonly string[]): Promise<string> {
  const leader = await report.until("another agent leads", longPatience, async () => {
    const current = await cluster.leader();
    return current && !gone.includes(current.name) ? current : undefined;
  });
  return leader.name;
}

/** Picks a follower's StellarNode, so that removing it has no other visible effect. */
async function chooseFollower(play: Play): Promise<string> {
  const leader = await currentLeader(play);
  return ["gamma", "delta", "beta"].find((name) => `${name}-0` !== leader.name) ?? "";
}

async function showInjection({ cluster, report }: Play, say: Say): Promise<void> {
  for (const name of three) {
    const reference = { apiVersion: "v1", kind: "Pod", namespace: cluster.namespace, name };
    const pod = await report.until(`the operator has made ${name}`, longPatience, () =>
      cluster.api.get<Pod>(reference, { signal: cluster.signal }).catch(() => undefined),
    );
    assert.equal(pod.metadata.labels?.[labels.injected], "true", `${name} was not injected`);
    if (name !== three[0]) continue;
    const containers = pod.spec.containers.map((container) => container.name).join(", ");
    say(`pod ${name}: containers ${containers}; label ${labels.injected}=true`);
    const by = cluster.plane.injection === "policy" ? "the API server, by a policy of" : "webhook";
    say(`injected by ${by} version ${pod.metadata.annotations?.[annotations.injectedVersion] ?? "?"}`);
  }
}

async function showElection(play: Play, say: Say): Promise<void> {
  const { cluster } = play;
  const leader = await currentLeader(play);
  const { spec } = await cluster.lease();
  say(
    `${leader.name} holds the Lease ${names.namespace}/${names.lease}, epoch ${spec.leaseTransitions ?? 0}`,
  );
  const revision = await published(play, three, longPatience);
  const { data } = await cluster.configMap();
  say(
    `ConfigMap ${names.namespace}/${names.configMap}: revision ${revision}, peer_count ${data?.["peer_count"]}`,
  );
  for (const line of (data?.["peers.txt"] ?? "").trim().split("\n")) say(`  ${line}`);
}

/** On a graceful shutdown, an agent releases the Lease and logs no failure. */
function assertEndedWell({ name, process }: RunningAgent): void {
  const last = process.lines.slice(process.lines.findLastIndex(({ event }) => event === "agent.stopping"));
  const complaint = last.find(({ event }) => event === "leader.failed");
  assert.equal(complaint, undefined, `${name} logged ${complaint?.msg ?? ""}`);
  assert.ok(
    last.some(({ event }) => event === "leader.released"),
    `${name} did not release the Lease`,
  );
}

/**
 * Ends the leader and suspends a follower during the handover. Returns the milliseconds until the list shows that.
 *
 * The follower may win the released Lease just before its pod is deleted. The stand-in for the operator deletes pods
 * without a grace period, which voids the pod's token, so the Lease may then have to expire as after a crash. The
 * outcome is the same in either order. `beforeSuspension` lets a test force one.
 */
export async function handOver(
  play: Play,
  say: Say,
  beforeSuspension?: (follower: RunningAgent) => Promise<void>,
): Promise<number> {
  const { cluster } = play;
  const leader = await currentLeader(play);
  const suspended = await chooseFollower(play);
  const follower = cluster.agent(`${suspended}-0`);
  const rest = four.filter((pod) => pod !== follower.name);
  const time = stopwatch();
  leader.process.kill("SIGTERM");
  await beforeSuspension?.(follower);
  await cluster.suspend(suspended, true);
  const revision = await published(play, rest, longPatience);
  const took = time();
  const exit = await leader.process.exited;
  const next = await leaderOtherThan(play, leader.name, follower.name);
  say(`${leader.name} ended with code ${exit.code}; ${next} leads, and ${revision} is without ${suspended}`);
  assertEndedWell(leader);
  leader.restart();
  await cluster.suspend(suspended, false);
  say(`${suspended} is resumed; published as revision ${await published(play, four)}`);
  await meshed(play, four, say);
  return took;
}

/** Checks in each Core's request log that it received config-reload only while healthy. */
function assertReloadsWereHealthy(cluster: LocalCluster, say: Say): void {
  let reloads = 0;
  for (const [pod, core] of cluster.cores) {
    for (const request of core.requests.filter(({ target }) => target.includes("config-reload"))) {
      reloads += 1;
      assert.ok(wasHealthy(request), `${pod} was asked to reload while ${request.state}`);
    }
    const complaints = core.requests.filter(
      // Two Cores that learn about each other at the same moment both dial.
      ({ complaint }) => complaint !== undefined && complaint !== "connected meanwhile",
    );
    assert.equal(complaints.length, 0, `${pod} complains: ${complaints[0]?.complaint ?? ""}`);
  }
  assert.ok(reloads > 0, "no Core was ever asked to reload");
  say(`${reloads} config-reloads were asked, each of a healthy Core; no Core had anything to complain of`);
}

/** Runs the steps of the main use case in order. A failed step does not stop later steps. */
export async function runSteps(cluster: LocalCluster, report: Report, examples: string): Promise<void> {
  const play = { cluster, report };
  let suspended = "gamma";
  await report.step("Label a namespace", async (say) => {
    await report.during("until new pods there get an agent", cluster.labelNamespace());
    const time = stopwatch();
    await report.until("the provisioner has copied the ConfigMap", longPatience, () =>
      cluster.configMap(cluster.namespace).then(
        () => true,
        () => false,
      ),
    );
    say(`namespace ${cluster.namespace} is labeled; its copy of the ConfigMap is there`);
    return time();
  });
  await report.step("Create three validators", async (say) => {
    const time = stopwatch();
    for (const created of await createFrom(cluster, examples, "validators.yaml")) say(created);
    await showInjection(play, say);
    return time();
  });
  await report.step("Election and publication", async (say) => {
    const time = stopwatch();
    await showElection(play, say);
    return time();
  });
  await report.step("Cores connect", async (say) => {
    const time = stopwatch();
    await meshed(play, three, say);
    return time();
  });
  await report.step("Add a fourth validator", async (say) => {
    const time = stopwatch();
    for (const created of await createFrom(cluster, examples, "fourth-validator.yaml")) say(created);
    say(`published as revision ${await published(play, four)} after ${time().toFixed(0)} ms`);
    await meshed(play, four, say);
    return time();
  });
  await report.step("Suspend one that does not lead", async (say) => {
    suspended = await chooseFollower(play);
    const time = stopwatch();
    await cluster.suspend(suspended, true);
    const rest = four.filter((pod) => pod !== `${suspended}-0`);
    const revision = await published(play, rest);
    say(`${suspended} is suspended; published as revision ${revision} after ${time().toFixed(0)} ms`);
    await meshed(play, rest, say);
    return time();
  });
  await report.step("Kill the leader (SIGKILL), resume the suspended one", async (say) => {
    const leader = await currentLeader(play);
    leader.process.kill("SIGKILL");
    await leader.process.exited;
    const time = stopwatch();
    await cluster.suspend(suspended, false);
    const revision = await published(play, four, longPatience);
    const took = time();
    say(`${leader.name} was killed; ${await leaderOtherThan(play, leader.name)} published ${revision}`);
    leader.restart();
    await meshed(play, four, say);
    return took;
  });
  await report.step("End the leader (SIGTERM), suspend another, resume it", (say) => handOver(play, say));
  await report.step(`Cut the API off for ${cutFor / 1000} s, restarting a Core meanwhile`, async (say) => {
    const before = (await cluster.configMap()).data?.["peers.json"];
    for (const line of cluster.agentLines()) line.cut();
    const core = cluster.core("beta-0");
    await core.stop();
    await core.start();
    await report.during("while the API is away", systemClock.sleep(cutFor, cluster.signal));
    try {
      await meshed(play, four, (connections) => say(`while it was away: ${connections}`));
    } finally {
      for (const line of cluster.agentLines()) line.mend();
    }
    const time = stopwatch();
    const leader = await report.until("an agent leads again", longPatience, async () => {
      const agent = await cluster.leader();
      return agent &&
        ((await agent.status()) as { leadership?: { role?: string } }).leadership?.role === "leading"
        ? agent
        : undefined;
    });
    assert.equal((await cluster.configMap()).data?.["peers.json"], before, "the list changed");
    say(`the list is unchanged; ${leader.name} leads again`);
    return time();
  });
  await report.step("What Cores were asked", (say) => {
    assertReloadsWereHealthy(cluster, say);
    return Promise.resolve(undefined);
  });
}

async function listed(cluster: LocalCluster): Promise<number> {
  const { data } = await cluster.configMap();
  try {
    return (JSON.parse(data?.["peers.json"] ?? "") as unknown[]).length;
  } catch {
    return -1;
  }
}

/** The steps that are too slow for the default demo: `npm run demo -- --faults`. */
export async function runFaults(cluster: LocalCluster, report: Report): Promise<void> {
  await report.step("Break the list by hand, twice", async (say) => {
    for (const time of ["first", "second"]) {
      const body = { data: { "peers.json": "no list" } };
      await cluster.api.patch(peersObjects.configMap, { type: "merge", body }, { signal: cluster.signal });
      const start = performance.now();
      await report.until(
        "the leader restores it",
        longPatience,
        async () => (await listed(cluster)) === four.length,
      );
      say(`restored ${((performance.now() - start) / 1000).toFixed(1)} s after the ${time} time`);
    }
    return undefined;
  });
  await report.step("Suspend three of four at once", async (say) => {
    await Promise.all(["beta", "delta", "gamma"].map((name) => cluster.suspend(name, true)));
    await report.until("a second check agrees", longPatience, async () => (await listed(cluster)) === 1);
    say("published after the second check");
    await Promise.all(["beta", "delta", "gamma"].map((name) => cluster.suspend(name, false)));
    await meshed({ cluster, report }, four, say);
    return undefined;
  });
}
