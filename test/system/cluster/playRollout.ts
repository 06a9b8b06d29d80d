import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { labels } from "../../../lib/contract/names.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import type { Cluster, Pod } from "./Cluster.ts";
import { clusterNames } from "./clusterSettings.ts";
import { installChart } from "./installChart.ts";
import { prepareNamespaces, removeRun } from "./prepareRun.ts";
import type { Run, Say } from "./Run.ts";
import { validatorPodSpec } from "./validatorObjects.ts";

const { validators: namespace, nextTag } = clusterNames;
const five = ["v-0", "v-1", "v-2", "v-3", "v-4"];
const cli = fileURLToPath(new URL("../../../dist/cli.js", import.meta.url));

/** Five fake Cores, of which three must agree. */
function statefulSet(image: string): object {
  const { containers, ...pod } = validatorPodSpec("v", { image });
  const withQuorum = containers.map((container) => {
    const { env } = container as { readonly env: readonly { readonly name: string }[] };
    return {
      ...container,
      env: env.map((one) => (one.name === "QUORUM" ? { ...one, value: five.join() } : one)),
    };
  });
  const metadata = { labels: { app: "v", [labels.nodeType]: "Validator" } };
  const spec = {
    serviceName: "v",
    replicas: five.length,
    podManagementPolicy: "Parallel",
    selector: { matchLabels: { app: "v" } },
    template: { metadata, spec: { ...pod, containers: withQuorum } },
  };
  return { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { namespace, name: "v" }, spec };
}

/** Runs the built command, shows its output, and resolves with its exit code and that output. */
async function rollout(say: Say, ...args: readonly string[]): Promise<{ code: unknown; text: string }> {
  const child = spawn(process.execPath, [cli, "rollout", "--yes", "--timeout=120s", ...args]);
  const lines: string[] = [];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => {
      lines.push(line);
      say(`| ${line}`);
    });
  const [code] = (await once(child, "close")) as readonly unknown[];
  return { code, text: lines.join("\n") };
}

/** Sends commands to a fake Core from inside its container, and resolves with the last answer. */
function askCore(cluster: Cluster, pod: string, ...paths: readonly string[]): Promise<string> {
  const script = `let text; for (const path of ${JSON.stringify(paths)}) text = await (await fetch("http://127.0.0.1:11626" + path)).text(); console.log(text)`;
  const command = ["node", "--input-type=module", "-e", script];
  return cluster.kubectl("exec", pod, "-c", "stellar-node", "-n", namespace, "--", ...command);
}

/** What stays the same while Core is not restarted. */
async function cores(cluster: Cluster): Promise<readonly string[]> {
  return (await cluster.pods(namespace)).map(({ metadata, status }) => {
    const core = status.containerStatuses?.find(({ name }) => name === "stellar-node");
    return `${metadata.uid} ${status.podIP} ${core?.containerID} ${core?.restartCount}`;
  });
}

function agentImage({ spec }: Pod): string | undefined {
  return spec.containers.find(({ name }) => name === "peer-agent")?.image;
}

/** Starts five validators without agents, and connects them as their KNOWN_PEERS would. */
async function startBare(cluster: Cluster, image: string): Promise<void> {
  await removeRun(cluster);
  await prepareNamespaces(cluster);
  await cluster.apply([statefulSet(image)]);
  const pods = await eventually("five Cores run", 90_000, async () => {
    const all = await cluster.pods(namespace);
    return all.filter(({ status }) => status.containerStatuses?.[0]?.ready).length === five.length && all;
  });
  for (const [index, { metadata }] of pods.slice(0, -1).entries()) {
    const dials = pods.slice(index + 1).map(({ status }) => `/connect?peer=${status.podIP}&port=11625`);
    await eventually("Core takes /connect", 30_000, () => askCore(cluster, metadata.name ?? "", ...dials));
  }
}

async function adopt({ cluster, report }: Run, image: string): Promise<boolean> {
  return report.step(
    "rollout: five running validators get their first agents with one command",
    async (say) => {
      await startBare(cluster, image);
      await installChart(cluster, { networkPolicy: false });
      const { code, text } = await rollout(say, "--restart");
      assert.equal(code, 0);
      assert.equal(text.match(/evicted: the others have a quorum without it/g)?.length, five.length);
      assert.match(text, /Done: 0 upgraded in place, 5 restarted/);
      assert.equal((await cluster.pods(namespace)).filter(agentImage).length, five.length);
      for (const pod of five)
        await eventually(`the agent of ${pod} reports four connections`, 60_000, async () => {
          const { apply } = await cluster.status(namespace, pod);
          return apply.peers.filter(({ state }) => state === "connected").length === five.length - 1;
        });
      return undefined;
    },
  );
}

async function upgrade({ cluster, report }: Run): Promise<boolean> {
  return report.step("rollout: five agents are upgraded in place", async (say) => {
    await installChart(cluster, { networkPolicy: false, agentTag: nextTag });
    const [before, start] = [await cores(cluster), performance.now()];
    const { code, text } = await rollout(say);
    assert.equal(code, 0);
    assert.match(text, /Done: 5 upgraded in place, 0 restarted/);
    assert.deepEqual(await cores(cluster), before);
    const seconds = Math.floor((performance.now() - start) / 1_000);
    for (const pod of await cluster.pods(namespace)) {
      assert.ok(agentImage(pod)?.endsWith(`:${nextTag}`));
      const peers = await askCore(cluster, pod.metadata.name ?? "", "/peers");
      const ages = [...peers.matchAll(/"elapsed" : (\d+)/g)].map(([, age]) => Number(age));
      assert.equal(ages.filter((age) => age >= seconds).length, 4, `after ${seconds} s: ${peers}`);
    }
    say(`same pods, addresses and Cores; all 10 connections are older than the rollout's ${seconds} s`);
    const status = await eventually("status finds no problem", 30_000, () =>
      runCommand([process.execPath, cli, "status", "-n", namespace]),
    );
    assert.doesNotMatch(status, /agent-outdated/);
    return undefined;
  });
}

async function putBack({ cluster, report }: Run): Promise<boolean> {
  return report.step("rollout: an image that can't be pulled is put back", async (say) => {
    await installChart(cluster, { networkPolicy: false, agentTag: "absent" });
    const before = await cores(cluster);
    const { code, text } = await rollout(say);
    assert.equal(code, 1);
    assert.match(text, /v-0: the new image can't be pulled .*; the old image is back, and its agent answers/);
    assert.deepEqual(await cores(cluster), before);
    for (const pod of await cluster.pods(namespace)) assert.ok(agentImage(pod)?.endsWith(`:${nextTag}`));
    return undefined;
  });
}

/** `rollout` on a real kubelet, with port-forward to Cores without an agent. Starts from an empty cluster. */
export async function playRollout(run: Run, fakeImage: string): Promise<void> {
  if ((await adopt(run, fakeImage)) && (await upgrade(run))) await putBack(run);
}
