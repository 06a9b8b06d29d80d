import assert from "node:assert/strict";
import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { privateNetworkScript } from "../../../testkit/fixtures/printPrivateNetwork.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { type CommandBlock, findUnprinted, readCommandBlocks } from "../docs/readCommandBlocks.ts";
import { clusterNames } from "./clusterSettings.ts";
import { testSettings, withSettings } from "./drainObjects.ts";
import { installChart } from "./installChart.ts";
import { isReady, NetworkWatch } from "./NetworkWatch.ts";
import { cli, until } from "./playDrain.ts";
import { prepareNamespaces, removeRun } from "./prepareRun.ts";
import type { Run, Say } from "./Run.ts";

const page = new URL("../../../docs/private-network.md", import.meta.url);

const namespace = `${clusterNames.label}-private`;

const network = { namespace, name: "validator" };

/** The reader's copy of the script: with the run's Core, in a namespace that the run's webhook serves. */
async function copyScript({ core }: Run): Promise<string> {
  const labels = `${clusterNames.label}: "true", pod-security.kubernetes.io/enforce: restricted`;
  return withSettings(await readFile(privateNetworkScript, "utf8"), testSettings)
    .replace(/stellar\/stellar-core:[^"]+/, core.image)
    .replace('"private"', `"${namespace}"`)
    .replace("injection: enabled", `$&, ${labels}`);
}

/** The page's block that has this text, after the replacements. */
async function blockWith(text: string, replacements: Record<string, string> = {}): Promise<CommandBlock> {
  let content = (await readFile(page, "utf8")).replaceAll(/\bprivate(?=\s)/g, namespace);
  for (const [from, to] of Object.entries(replacements)) content = content.replaceAll(from, to);
  const block = readCommandBlocks(page.pathname, content).find(({ commands }) => commands.includes(text));
  return block ?? assert.fail(`the page has no command with ${text}`);
}

/** Runs a block in a shell, and expects the output that the page shows. */
async function follow(run: Run, block: CommandBlock, say: Say): Promise<void> {
  await using folder = await mkdtempDisposable(join(tmpdir(), "private-network-"));
  const cwd = folder.path;
  await writeFile(join(cwd, "private-network.ts"), await copyScript(run));
  await writeFile(join(cwd, "kubectl-stellar_peers"), `#!/bin/sh\nexec node "${cli}" "$@"\n`, {
    mode: 0o755,
  });
  const env = { ...process.env, PATH: [cwd, dirname(process.execPath), process.env["PATH"]].join(delimiter) };
  for (const line of block.commands.trim().split("\n")) say(`$ ${line}`);
  const commands = `exec 2>&1\n${block.commands.replace("examples/", "")}`;
  const printed = await runCommand(["bash", "-euo", "pipefail", "-c", commands], {
    cwd,
    env,
    timeout: 1_200_000,
  });
  for (const line of new Set(printed.trim().split("\n"))) say(line);
  assert.deepEqual(findUnprinted(block, printed), []);
}

async function isWhole(watch: NetworkWatch): Promise<boolean> {
  return (await watch.sample()).every(({ isUp, pod }) => isUp && pod && isReady(pod));
}

async function create(run: Run, replicas: number, spare: number, say: Say): Promise<undefined> {
  await removeRun(run.cluster);
  await prepareNamespaces(run.cluster);
  await installChart(run.cluster, { networkPolicy: false });
  const start = performance.now();
  const block = await blockWith("kubectl create", {
    ".ts 4": `.ts ${replicas}`,
    "}=4": `}=${replicas}`,
    "1 of its 4": `${spare} of its ${replicas}`,
  });
  assert.ok(block.commands.trim().split("\n").length <= 3);
  await follow(run, block, say);
  say(`the commands took ${Math.round((performance.now() - start) / 1_000)} s`);
  const watch = new NetworkWatch(run.cluster, { ...network, replicas });
  await watch.sample();
  const first = watch.ledger;
  await until("all close ledgers", 120_000, async () => (await isWhole(watch)) && watch.ledger > first);
  return undefined;
}

/** Expects the action to replace this many pods, one at a time, while ledgers close. */
async function survive(
  { cluster }: Run,
  replaced: number,
  say: Say,
  act: () => Promise<unknown>,
): Promise<void> {
  const watch = new NetworkWatch(cluster, network);
  const old = new Set((await watch.sample()).map(({ pod }) => pod?.metadata.uid));
  const first = watch.ledger;
  let isDone = false;
  await Promise.all([
    act().finally(() => (isDone = true)),
    until("the commands end", 1_200_000, () => watch.sample().then(() => isDone)),
  ]);
  await until("all are back", 600_000, () => isWhole(watch));
  const { ledger, longestGapMs, mostDown } = watch;
  say(`from ledger ${first} to ${ledger}; at most ${Math.round(longestGapMs / 1_000)} s without a new one`);
  assert.equal(mostDown, 1);
  assert.ok(ledger > first);
  assert.equal(
    (await cluster.pods(namespace)).filter(({ metadata }) => !old.has(metadata.uid)).length,
    replaced,
  );
}

/** The cluster may have no other node, so the drain takes only validators, and they may return once one is evicted. */
async function drain(run: Run, say: Say): Promise<undefined> {
  const { cluster } = run;
  const nodes = (
    await cluster.kubectl("get", "pods", "-n", namespace, "-o", "jsonpath={.items[*].spec.nodeName}")
  ).split(" ");
  const [node = ""] = nodes;
  const block = await blockWith("kubectl drain", {
    NODE: `${node} --pod-selector=stellar-network=${namespace}`,
  });
  const uncordon = async (): Promise<void> => {
    try {
      await until("a validator is evicted", 120_000, async () =>
        (await cluster.pods(namespace)).some(({ status }) => status.phase === "Pending"),
      );
    } finally {
      await cluster.kubectl("uncordon", node);
    }
  };
  const evicted = nodes.filter((one) => one === node).length;
  await survive(run, evicted, say, () => Promise.all([follow(run, block, say), uncordon()]));
  return undefined;
}

async function upgrade(run: Run, image: string | undefined, say: Say): Promise<undefined> {
  assert.ok(image, "set E2E_NEXT_CORE_IMAGE");
  const block = await blockWith("set image", { IMAGE: image });
  await survive(run, 4, say, () => follow(run, block, say));
  for (const { spec } of await run.cluster.pods(namespace)) assert.equal(spec.containers[0]?.image, image);
  return undefined;
}

async function loseVolume(run: Run, say: Say): Promise<undefined> {
  const { cluster } = run;
  const block = await blockWith("delete pvc");
  await survive(run, 1, say, async () => {
    await follow(run, block, say);
    const looks = await new NetworkWatch(cluster, network).sample();
    assert.ok(
      looks.every(({ isUp }) => isUp),
      "check waits for the catch-up",
    );
  });
  const { status } = await cluster.pod(namespace, "validator-3");
  const checkpoint = "/ledger/00/00/00/ledger-0000003f.xdr.gz";
  const others = "statefulset.kubernetes.io/pod-name!=validator-3";
  const log = await cluster.kubectl(
    "logs",
    "-n",
    namespace,
    "-l",
    others,
    "-c",
    "history",
    "--prefix",
    "--tail=-1",
  );
  const served = log
    .split("\n")
    .find((line) => line.includes(`${status.podIP} `) && line.includes(`${checkpoint} HTTP/1.1" 200`));
  say(served ?? assert.fail(`no other validator served it the first checkpoint:\n${log}`));
  await until("its own archive has that checkpoint again", 60_000, () =>
    cluster.read(`/api/v1/namespaces/${namespace}/pods/validator-3:1570/proxy${checkpoint}`).then(
      () => true,
      () => false,
    ),
  );
  return undefined;
}

/** Follows docs/private-network.md with real Cores. The cluster needs DNS. */
export async function playPrivateNetwork(run: Run, nextImage: string | undefined): Promise<void> {
  const { core, report } = run;
  const isUp = await report.step("private network: three commands give four validators", (say) => {
    assert.ok(core.configuration, "this part needs real Cores: set E2E_CORE_IMAGE");
    return create(run, 4, 1, say);
  });
  if (!isUp) return;
  await report.step("private network: they survive a drain", (say) => drain(run, say));
  await report.step("private network: Core is upgraded", (say) => upgrade(run, nextImage, say));
  await report.step("private network: one that lost its volume catches up", (say) => loseVolume(run, say));
  await report.step("private network: seven start as well", (say) => create(run, 7, 2, say));
}
