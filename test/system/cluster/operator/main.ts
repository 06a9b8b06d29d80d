/** Follows docs/operator.md with the real operator and real Cores. That page lists what the run needs. */
import assert from "node:assert/strict";
import { mkdtemp, readFile } from "node:fs/promises";
import { after, before, it } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { parse } from "yaml";
import type { Workload } from "../../../../testkit/cluster/workloads.ts";
import { runCommand } from "../../../../testkit/process/runCommand.ts";
import { readExamples } from "../../examples/readExamples.ts";
import { blockWith, Reader, until } from "./Reader.ts";

const { PATH, STELLAR_CORE_BIN, STELLAR_OPERATOR } = process.env;
if (!STELLAR_OPERATOR) throw new Error("STELLAR_OPERATOR names no clone of Stellar-K8s");
if (!STELLAR_CORE_BIN) throw new Error("STELLAR_CORE_BIN names no stellar-core");

const build = ["npm", "run", "--silent", "control-plane", "--", "--build-only", "--with-node"];
const programs = (await runCommand(build, { timeout: 3_600_000 })).trim();
const folder = await mkdtemp("/tmp/operator-cluster-");
const reader = new Reader({
  STELLAR_OPERATOR_BIN: `${STELLAR_OPERATOR}/target/debug`,
  ...process.env,
  CLUSTER_DIR: folder,
  K8S_BIN: programs,
  KUBECONFIG: `${folder}/kubeconfig`,
  PATH: `${folder}/bin:${programs}:${PATH}`,
});

const three = ["alpha", "beta", "gamma"];

/** Changes if one of the three pods is deleted or replaced, or if a container restarts. */
async function identities(): Promise<readonly string[]> {
  const fields = "{.metadata.uid} {.metadata.deletionTimestamp} {.status.containerStatuses[*].containerID}";
  return reader.list("pods alpha-0 beta-0 gamma-0", fields);
}

async function ledgers(names = three): Promise<readonly number[]> {
  return Promise.all(names.map((name) => reader.ledger(name)));
}

async function untilClosing(names = three): Promise<void> {
  const first = Math.max(1, ...(await ledgers(names)));
  await until(`${names.join()} close ledgers`, async () => Math.min(...(await ledgers(names))) > first);
}

async function untilPrinted(command: string, pattern: RegExp): Promise<void> {
  await until(`${command} prints ${pattern}`, async () => {
    assert.match(await reader.run(`${command} 2>&1 || true`), pattern);
    return true;
  });
}

async function untilLogged(pattern: RegExp): Promise<void> {
  await untilPrinted("kubectl -n stellar-system logs deployment/stellar-operator --since=1m", pattern);
}

const status = "kubectl stellar-peers status";

const allFour = /( healthy .* 3 of 3\n.*){4}/;

const account = "--serviceaccount=stellar-system:stellar-operator";

const operatorsServices = "services -l app.kubernetes.io/managed-by=stellar-operator";

const peerCount = blockWith("peer_count").commands.trim();

async function install(): Promise<void> {
  for (const words of ["docker build", "helm install", "rollout status"])
    await reader.follow(words, "docs/quick-start.md");
  await reader.follow("helm install");
  const log = await reader.run("kubectl -n stellar-system logs deployment/stellar-operator");
  assert.match(log, /Spot Drain Handler disabled/, "it must poll no metadata address");
  await reader.follow("without-apparmor.yaml");
}

async function createThree(): Promise<void> {
  await reader.follow("validators.yaml");
  await untilClosing();
  await until("the list has three", () => reader.follow("peer_count"));
  await until("status is as on the page", () => reader.follow(status));
  assert.deepEqual(await reader.list("pdb"), three);
  assert.deepEqual(await reader.list(operatorsServices), []);
}

async function compareRecording(): Promise<void> {
  type Template = { readonly metadata: object; readonly spec: { readonly containers: unknown } };
  const file = "test/lib/inject/golden/pods/operator-validator-with-sidecar.yaml";
  const recorded = parse(await readFile(file, "utf8")) as Template;
  const [alpha = ""] = await reader.list("statefulsets", "{.spec.template}");
  const { metadata, spec } = JSON.parse(alpha) as Template;
  assert.deepEqual({ generateName: "alpha-", ...metadata }, recorded.metadata);
  assert.deepEqual(spec.containers, recorded.spec.containers);
  const load =
    "kubectl -n stellar exec alpha-0 -- stellar-core --conf /config/stellar-core.cfg offline-info >&2";
  await assert.rejects(reader.run(load), /Failed to parse.*CATCHUP_/);
}

async function addFourth(): Promise<void> {
  await until("the ledger is beyond what peers remember", async () => (await reader.ledger("alpha")) > 16);
  const running = await identities();
  await reader.follow("fourth-validator.yaml");
  await untilClosing(["delta"]);
  await untilPrinted(status, allFour);
  assert.equal(await reader.run(peerCount), "4");
  assert.deepEqual(await identities(), running);
}

async function suspendFourth(): Promise<void> {
  await reader.follow("suspended");
  await untilPrinted(peerCount, /^3$/);
  assert.doesNotMatch(await reader.run(peerCount.replace("peer_count", "peers\\.json")), /delta/);
  await until("its pod is gone", async () => !(await reader.list("pods")).includes("delta-0"));
  assert.deepEqual(await reader.list(operatorsServices), ["delta"]);
}

async function resumeFourth(): Promise<void> {
  await reader.run(blockWith("suspended").commands.replace("true", "false"));
  await untilPrinted(status, allFour);
  assert.equal(await reader.run(peerCount), "4");
  await suspendFourth();
}

async function restartAll(): Promise<void> {
  const ready = await reader.list("pods", '{.status.conditions[?(@.type=="Ready")].status}');
  assert.deepEqual(ready, ["False", "False", "False"]);
  const old = await identities();
  const rollout = reader.follow("--restart=all");
  const samples = [await ledgers()];
  while ((await Promise.race([rollout, delay(2_000)])) === undefined) samples.push(await ledgers());
  console.log(`ledgers of the synced Cores: ${samples.join(" ")}`);
  for (const sample of samples) assert.ok(sample.filter(Boolean).length >= 2, "a quorum stays synced");
  assert.ok(new Set(samples.map((sample) => Math.max(...sample))).size > three.length, "ledgers go on");
  assert.doesNotMatch(await rollout, /Still down/);
  assert.equal(new Set([...old, ...(await identities())]).size, 6);
  assert.equal(await reader.run("kubectl stellar-peers rollout"), "Nothing to do for 3 pods.\n");
}

async function upgradeOne(): Promise<void> {
  const running = await identities();
  for (const image of ["stellar/stellar-core", "stellar/stellar-k8s"])
    await reader.run(
      `docker tag ${image}:30.0.0-operator ${image}:next; kind load docker-image ${image}:next`,
    );
  await reader.run(
    `kubectl -n stellar patch stellarnode gamma --type=merge -p '{"spec":{"version":"next"}}'`,
  );
  await untilPrinted(status, /update-stuck/);
  assert.deepEqual(await identities(), running);
  assert.match(await reader.follow("--restart=outdated"), / 1 restarted/);
  assert.equal((await reader.list("pods", "{.spec.containers[0].image}"))[2], "stellar/stellar-core:next");
}

async function cordonWithBudgets(): Promise<void> {
  const running = await identities();
  await reader.run("kubectl cordon NODE");
  for (const name of three) await untilLogged(new RegExp(`Failed to evict pod ${name}-0.*disruption budget`));
  await reader.run("kubectl uncordon NODE");
  assert.deepEqual(await identities(), running);
}

async function taintWithoutBudgets(): Promise<void> {
  const running = await identities();
  await reader.run("kubectl -n stellar delete rolebinding stellar-operator-validators");
  await reader.run("kubectl -n stellar delete pdb --all");
  await untilPrinted(status, /the operator starts to evict them as soon as their node is cordoned/);
  const [taint = "", move] = blockWith(":NoSchedule").commands.split("\n");
  await assert.rejects(reader.run(`${move} --dry-run`), /first run: kubectl taint/);
  await reader.run(taint);
  assert.match(await reader.run(`${move} --dry-run`), /(-0 +restart[^]*){3}/);
  await untilClosing();
  assert.deepEqual(await identities(), running);
  await reader.follow("leave-");
}

async function cordonWithoutBudgets(): Promise<void> {
  await reader.run("kubectl cordon NODE");
  await untilLogged(/Node Drain Orchestrator stopped.*events.* is forbidden/);
  await untilPrinted("kubectl -n stellar get pods", /Pending.*\n.*Running.*\n.*Running/);
  await reader.run("kubectl uncordon NODE");
}

async function cordonWithEvents(): Promise<void> {
  await reader.run(`
    kubectl create clusterrole events --verb=create --resource=events.events.k8s.io
    kubectl create clusterrolebinding events --clusterrole=events ${account}
    kubectl -n stellar-system delete pod -l app.kubernetes.io/name=stellar-operator
    kubectl -n stellar-system rollout status deployment/stellar-operator`);
  await untilClosing();
  await reader.run("kubectl cordon NODE");
  await untilPrinted("kubectl -n stellar get pods", /(Pending[^]*){3}/);
}

/** The node is still cordoned, so none of these pods starts. */
async function createOtherExamples(): Promise<void> {
  const objects = (await readExamples()).flatMap((example) =>
    example.objects.map(({ object }) => object as Workload),
  );
  const nodes = objects.filter(
    ({ metadata, spec }) => spec?.nodeType === "Validator" && metadata.namespace !== "stellar",
  );
  const items = [...objects.filter(({ kind }) => kind === "Namespace"), ...nodes];
  await reader.run("kubectl apply -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await untilLogged(/stellar-operator-ca.* is forbidden/);
  const sets = "kubectl get statefulsets -A --field-selector metadata.namespace!=stellar";
  assert.equal(await reader.run(sets), "");
  await reader.run(
    `kubectl create clusterrolebinding all --clusterrole=stellar-operator-validators ${account}`,
  );
  for (const { metadata } of nodes)
    await untilPrinted(sets, new RegExp(`${metadata.namespace} +${metadata.name} `));
}

const steps = {
  "both charts are installed": install,
  "three StellarNodes close ledgers, and are listed": createThree,
  "their pods are as recorded, and Core refuses the operator's own file": compareRecording,
  "a fourth is connected and catches up, while no other pod restarts": addFourth,
  "suspending it takes it off the list": suspendFourth,
  "it comes back, now with the operator's Service": resumeFourth,
  "rollout restarts the never-Ready pods while ledgers go on": restartAll,
  "a new version reaches a pod only through rollout": upgradeOne,
  "the operator's budgets refuse its evictions from a cordoned node": cordonWithBudgets,
  "without budgets, status warns, and the taint evicts no validator": taintWithoutBudgets,
  "without budgets, a cordon evicts one validator, whose Event the operator may not write":
    cordonWithoutBudgets,
  "with the right to write Events, a cordon evicts all validators": cordonWithEvents,
  "the other examples get StatefulSets, but not with the chart's rights alone": createOtherExamples,
};

before(() => reader.run("test/system/cluster/operator/prepare.sh"));
after(() => reader.run(`[ ! -d ${folder}/pids ] || testkit/cluster/single-node/down.sh; rm -r ${folder}`));

it("StellarNodes with the real operator", async (context) => {
  for (const [title, step] of Object.entries(steps)) {
    const done = step();
    await context.test(title, () => done);
    // Each step builds on the one before, so a failure ends the story.
    await done;
  }
});
