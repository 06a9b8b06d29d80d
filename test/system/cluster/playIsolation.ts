import assert from "node:assert/strict";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { AgentStatus } from "./Cluster.ts";
import { clusterNames } from "./clusterSettings.ts";
import { describeRest, readContainerUse } from "./containerUse.ts";
import { installChart } from "./installChart.ts";
import type { Run, Say } from "./Run.ts";
import { validatorObjects } from "./validatorObjects.ts";

const { cut: namespace, validators } = clusterNames;

const name = "eta";

const pod = `${name}-0`;

const restFor = 120_000;

/** True while the agent's view is no older than one poll interval. */
function seesTheApi({ discovery }: AgentStatus): boolean {
  return (discovery.ageSeconds ?? Infinity) < 30 && Object.keys(discovery.failures).length === 0;
}

/**
 * Adds a validator to `six` connected validators. A NetworkPolicy blocks its agent from the API server, so it uses only
 * its mounted file. This step also measures the kubelet's delay and the resource usage of idle agents.
 */
export async function playIsolation(run: Run, six: readonly string[]): Promise<void> {
  let enforced = false;
  let arrival: Arrival = { revision: "", hash: "", since: 0 };
  await run.report.step(
    "a validator more, in a namespace whose NetworkPolicy denies egress to the API server",
    async (say) => {
      arrival = await arrive(run, six, say);
      enforced = await isCutOff(run, say);
      return undefined;
    },
  );
  if (run.rest)
    await run.report.step("two minutes at rest: the kubelet brings the files", async (say) => {
      await atRest(run, six, { ...arrival, enforced }, say);
      return undefined;
    });
  await run.report.step("provisioner.networkPolicy lets the agent reach the API server", async (say) => {
    await heal(run, enforced, say);
    await run.cluster.kubectl("delete", "statefulset,stellarnode", name, "-n", namespace, "--timeout=60s");
    await run.fleet.settle(six, performance.now());
    return undefined;
  });
}

/** The list that includes the new validator, and when its creation began. */
interface Arrival {
  readonly revision: string;
  readonly hash: string;
  readonly since: number;
}

async function arrive({ cluster, core, spreads }: Run, six: readonly string[], say: Say): Promise<Arrival> {
  await installChart(cluster, { networkPolicy: false });
  await eventually("the namespace has its copy of the list", 30_000, () =>
    cluster.get(`/api/v1/namespaces/${namespace}/configmaps/stellar-peers`),
  );
  const since = performance.now();
  await cluster.apply(validatorObjects({ namespace, name, core }));
  const { revision, hash } = await eventually("it is listed", 60_000, async () => {
    const list = await cluster.list();
    return list.pods.includes(pod) && list;
  });
  const published = performance.now() - since;
  for (const other of six)
    await eventually(`${other} sees it`, 60_000, async () => {
      const { peers } = await cluster.status(validators, `${other}-0`);
      return peers.source === "picture" && peers.hash === hash;
    });
  const received = performance.now() - since;
  const { status } = await cluster.pod(namespace, pod);
  for (const other of six)
    await eventually(`${other} is connected to it`, 60_000, async () => {
      const { apply } = await cluster.status(validators, `${other}-0`);
      return apply.peers.some(
        ({ peerString, state }) => peerString === `${status.podIP}:11625` && state === "connected",
      );
    });
  const spread = { published, received, connected: performance.now() - since, revision };
  say(spreads.add("a validator in another namespace, cut off from the API", spread));
  return { revision, hash, since };
}

/** True if the cluster enforces the policy. In that case, the agent must report that it is cut off. */
async function isCutOff({ cluster }: Run, say: Say): Promise<boolean> {
  const says = async (): Promise<string | undefined> => {
    const { discovery } = await cluster.status(namespace, pod);
    // The agent may get its permissions after it starts. A denial shows that it reached the server.
    return Object.values(discovery.failures).find((failure) => !failure.includes("forbidden"));
  };
  const check = async (): Promise<string | boolean | undefined> =>
    (await says()) ?? seesTheApi(await cluster.status(namespace, pod));
  let found = await eventually("it sees the API server, or says that it does not", 60_000, check);
  if (found === true) {
    // The agent may have connected before the policy took effect. Established connections often survive.
    const inAgent = ["exec", pod, "-n", namespace, "-c", "peer-agent", "--"];
    await cluster.kubectl(...inAgent, "node", "-e", "process.kill(1)");
    await eventually("its agent was restarted", 60_000, async () => {
      const statuses = (await cluster.pod(namespace, pod)).status.containerStatuses ?? [];
      return statuses.some(
        ({ name, restartCount, ready }) => name === "peer-agent" && restartCount > 0 && ready,
      );
    });
    found = await eventually("it sees the API server, or says that it does not", 60_000, check);
  }
  if (found === true) say("THIS CLUSTER DOES NOT ENFORCE NETWORKPOLICIES: the agent reaches the API server");
  else {
    say(`its agent says: ${found}`);
    const log = await cluster.kubectl("logs", pod, "-c", "peer-agent", "-n", namespace);
    assert.match(log, /"event":"discovery.failed"/);
  }
  return found !== true;
}

async function atRest(
  { cluster, fleet, spreads }: Run,
  six: readonly string[],
  { revision, hash, since, enforced }: Arrival & { readonly enforced: boolean },
  say: Say,
): Promise<void> {
  const agents = () =>
    readContainerUse(cluster, validators, "peer-agent").catch((error: unknown) => {
      say(`the kubelets' Summary API can't be read: ${String(error)}`);
      return new Map<never, never>();
    });
  const before = await agents();
  const [files] = await Promise.all([
    fleet.files(six, revision, since),
    systemClock.sleep(restFor, new AbortController().signal),
  ]);
  say(spreads.addFiles(files));
  const used = describeRest(before, await agents());
  if (used !== undefined) say(used);
  await eventually("the validator cut off is connected as planned", 60_000, async () => {
    const { apply, peers } = await cluster.status(namespace, pod);
    if (enforced) assert.equal(peers.source, "file");
    return apply.confirmed === hash && apply.peers.every(({ state }) => state === "connected");
  });
  const { peers } = await cluster.status(namespace, pod);
  say(`${name}'s agent, too, confirms the peers of ${revision}, from its ${peers.source}`);
}

async function heal({ cluster }: Run, enforced: boolean, say: Say): Promise<void> {
  await installChart(cluster);
  const start = performance.now();
  await eventually("its namespace has the provisioner's NetworkPolicy", 60_000, () =>
    cluster.get(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies/peer-agent`),
  );
  await eventually("its agent sees the API server", 90_000, async () => {
    const status = await cluster.status(namespace, pod);
    return seesTheApi(status) && status.peers.source === "picture";
  });
  say(
    enforced
      ? `the agent follows the API ${seconds(start)} after the upgrade`
      : "the policy is there; nothing was to be healed",
  );
}

function seconds(since: number): string {
  return `${((performance.now() - since) / 1_000).toFixed(1)} s`;
}
