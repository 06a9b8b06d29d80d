import { writeFile } from "node:fs/promises";
import { reportPaths } from "../../../../cli/rollout/CoreReport.ts";
import { rollout } from "../../../../cli/rollout/rolloutCommand.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { RecordedTerminal } from "../../../../testkit/programs/RecordedTerminal.ts";
import { type Containers, RolloutCluster } from "../../../../testkit/cluster/RolloutCluster.ts";
import { NetworkView } from "../NetworkView.ts";
import type { PrivateNetwork } from "../PrivateNetwork.ts";
import type { Scenario, Scene } from "../Scene.ts";

/** Milliseconds between two ledgers (Herder::TARGET_LEDGER_CLOSE_TIME_BEFORE_PROTOCOL_VERSION_23_MS, v27.1.0). */
const oneLedger = 5_000;

/** The network's validators as the containers of pods. Those in `broken` do not start again. */
function containersOf({ validators }: PrivateNetwork, broken: ReadonlySet<string>): Containers {
  const find = (name: string) => validators.find(({ pod }) => pod === name);
  return {
    start: async (pod) => {
      if (broken.has(pod)) return false;
      find(pod)?.startAgent();
      await find(pod)?.core.start();
      return true;
    },
    stop: async (pod) => find(pod)?.stop(),
    ask: (pod, path) =>
      fetch(`http://127.0.0.1:${find(pod)?.core.port}${path}`, { signal: AbortSignal.timeout(5_000) }).then(
        (answer) => answer.text(),
        () => undefined,
      ),
  };
}

/** Starts real Cores with agents, and shows them to `rollout` as pods. */
async function open(scene: Scene, count: number, broken: ReadonlySet<string> = new Set()) {
  const network = await scene.open({ count, acceptsReloads: false });
  const { at } = await scene.start(network);
  await scene.healthy(new NetworkView(network), at);
  const containers = containersOf(network, broken);
  const cluster = new RolloutCluster(systemClock, containers);
  await cluster.install();
  for (const { name } of network.validators) await cluster.addValidator(name, { isRunning: true });
  return { network, cluster, containers };
}

/** Runs the command and shows what it prints. Resolves with the reason why it stopped, or with "". */
async function run({ progress }: Scene, api: RolloutCluster, ...args: readonly string[]): Promise<string> {
  const terminal = new RecordedTerminal();
  const show = (text: string): void => {
    for (const line of text.trimEnd().split("\n")) progress.say(`| ${line}`);
  };
  terminal.stdout = show;
  progress.say(`$ kubectl stellar-peers rollout ${args.join(" ")}`);
  try {
    await rollout(["--yes", ...args], terminal, { clock: systemClock, open: () => ({ api }) });
    return "";
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    show(`error: ${message}`);
    return message;
  }
}

/** The longest time without a new ledger on any Core, from `since` until now, in milliseconds. */
function longestGap(network: PrivateNetwork, since: number): number {
  const observations = network.validators.flatMap((validator) => network.watch(validator).observations);
  const ledgers = [...Map.groupBy(observations, ({ ledger }) => ledger).values()];
  const closes = ledgers.map((seen) => Math.min(...seen.map(({ at }) => at))).toSorted((a, b) => a - b);
  const times = [
    ...closes.slice(
      Math.max(
        0,
        closes.findLastIndex((at) => at <= since),
      ),
    ),
    performance.now(),
  ];
  return Math.max(...times.slice(1).map((at, index) => at - (times[index] ?? at)));
}

/** Each Core's answers to the requests of a rollout. */
async function record({ validators }: PrivateNetwork, containers: Containers): Promise<object> {
  const answers: Record<string, Record<string, unknown>> = {};
  for (const { pod } of validators.filter(({ core }) => core.active))
    for (const [name, path] of Object.entries(reportPaths))
      (answers[pod] ??= {})[name] = JSON.parse((await containers.ask(pod, path)) ?? "null");
  return answers;
}

export const rolloutOfAll: Scenario = {
  name: "rollout-all",
  title: "rollout restarts four validators that need three",
  play: async (scene) => {
    const { find, progress } = scene;
    const { cluster, network } = await open(scene, 4);
    const quietSince = performance.now();
    await progress.pass("a quiet run", 6 * oneLedger);
    const [quiet, since] = [longestGap(network, quietSince), performance.now()];
    find.recordTime("longest gap between ledgers in a quiet run", quiet);
    const reason = await run(scene, cluster, "--restart=all", "--timeout=120s");
    find.none("reasons to stop", reason === "" ? [] : [reason]);
    find.equals("pods restarted", new Set(cluster.history).size, 4);
    find.recordTime("the rollout took", performance.now() - since);
    find.within("longest gap during the rollout", longestGap(network, since), Math.round(quiet) + oneLedger);
  },
};

export const rolloutWithOneDown: Scenario = {
  name: "rollout-one-down",
  title: "rollout restarts no healthy one of four validators while one is down",
  play: async (scene) => {
    const { find, progress } = scene;
    const { cluster, containers, network } = await open(scene, 4, new Set(["v04-0"]));
    const allUp = await record(network, containers);
    await cluster.crash("v04-0");
    const [justStopped, since] = [await record(network, containers), performance.now()];
    // The others still report the stopped Core as agreeing.
    const waited = await run(scene, cluster, "--restart=all", "-l", "app!=v04", "--timeout=25s");
    find.holds(
      "why it waits",
      /no quorum without it; missing: /.test(waited),
      waited,
      "names who is missing",
    );
    const oneDown = await record(network, containers);
    await run(scene, cluster, "--restart=all", "--timeout=10s");
    find.holds(
      "pods restarted",
      cluster.history.join() === "evict v04-0",
      cluster.history.join(),
      "only the one that is down",
    );
    find.recordTime("longest gap between ledgers", longestGap(network, since));
    if (process.env["UPDATE_GOLDEN"] !== "1") return;
    const file = new URL("../../../cli/rollout/recordings/four-that-need-three.json", import.meta.url);
    await writeFile(file, `${JSON.stringify({ allUp, justStopped, oneDown }, null, 2)}\n`);
    progress.say("recorded the Cores' answers for test/cli/rollout");
  },
};

export const rolloutRefused: Scenario = {
  name: "rollout-refused",
  title: "rollout refuses to restart three validators that need three",
  play: async (scene) => {
    const { cluster } = await open(scene, 3);
    const reason = await run(scene, cluster, "--restart=all", "--timeout=30s");
    scene.find.holds(
      "why it stops",
      reason.includes("can never be spared"),
      reason.replace(/; add .*/, ""),
      "can never be spared",
    );
    scene.find.none("pods restarted", cluster.history);
  },
};
