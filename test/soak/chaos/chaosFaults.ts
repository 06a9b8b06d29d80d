import { names } from "../../../lib/contract/names.ts";
import type { Secret } from "../../../lib/kube/KubeObject.ts";
import { authoritySecret } from "../../../webhook/tls/authoritySecret.ts";
import { issueAuthority } from "../../../webhook/tls/CertificateAuthority.ts";
import type { RunningAgent } from "../../../testkit/cluster/Kubelet.ts";
import type { ProcessCircumstances } from "../../../testkit/process/ManagedProcess.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import type { TcpProxy } from "../../../testkit/network/TcpProxy.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { agentRights } from "./AgentRights.ts";
import type { ChaosCluster } from "./ChaosCluster.ts";
import type { Restarter } from "./Restarter.ts";

/** A cluster fault. Lasting faults have an `end`. */
export interface ChaosFault {
  readonly kind: string;
  readonly what: string;
  readonly begin: () => void | Promise<void>;
  readonly end?: () => void | Promise<void>;
  /** Maximum duration in milliseconds. Defaults to 8,000. */
  readonly longest?: number;
}

export interface FaultContext {
  readonly cluster: ChaosCluster;
  readonly random: SeededRandom;
  readonly restarter: Restarter;
}

type Draw = (context: FaultContext) => ChaosFault | Promise<ChaosFault | undefined> | undefined;

const hour = 3_600_000;

const year = 365 * 24 * hour;

function anyAgent({ cluster, random }: FaultContext): RunningAgent | undefined {
  const alive = cluster.agents().filter(({ process }) => process.alive);
  return alive.length > 0 ? random.pick(alive) : undefined;
}

async function leader({ cluster }: FaultContext): Promise<RunningAgent | undefined> {
  const found = await cluster.leader().catch(() => undefined);
  return found?.process.alive ? found : undefined;
}

function stopped(kind: string, agent: RunningAgent | undefined, longest: number): ChaosFault | undefined {
  return (
    agent && {
      kind,
      what: `${agent.name} stands still`,
      begin: () => agent.process.kill("SIGSTOP"),
      end: () => agent.process.kill("SIGCONT"),
      longest,
    }
  );
}

function killed(
  kind: string,
  { restarter }: FaultContext,
  agent: RunningAgent | undefined,
  how?: ProcessCircumstances,
) {
  return (
    agent && {
      kind,
      what: `${agent.name} is killed${how ? `, and starts again with ${JSON.stringify(how)}` : ""}`,
      begin: () => restarter.kill(agent, how),
    }
  );
}

function line(
  { cluster, random }: FaultContext,
  kind: string,
  spoil: (line: TcpProxy) => void,
  lasts = true,
): ChaosFault {
  const [pod, proxy] = random.pick([...cluster.lines]);
  return {
    kind,
    what: `${kind} of ${pod}`,
    begin: () => spoil(proxy),
    ...(lasts && { end: () => proxy.mend() }),
    longest: 25_000,
  };
}

function server({ cluster }: FaultContext, name: string): readonly [ChaosFault, ChaosFault] {
  const { servers } = cluster.control;
  return [
    {
      kind: `SIGKILL ${name}`,
      what: `${name} is killed`,
      begin: () => servers.command({ name, action: "SIGKILL" }),
    },
    {
      kind: `SIGSTOP ${name}`,
      what: `${name} stands still`,
      begin: () => servers.command({ name, action: "SIGSTOP" }),
      end: () => servers.command({ name, action: "SIGCONT" }),
    },
  ];
}

/** Replaces the webhook's CA with a CA that has at most seconds left. */
async function expireAuthority({ cluster, random }: FaultContext): Promise<void> {
  const reference = { namespace: names.namespace, name: "stellar-peer-discovery-ca" };
  const stored = await cluster.api.get<Secret>({ apiVersion: "v1", kind: "Secret", ...reference }, cluster);
  const signing = await issueAuthority(Date.now() - year + random.integer(-hour, 20_000));
  const expiring = authoritySecret(reference, { signing, next: undefined, previous: [] }, stored);
  await cluster.api.update(expiring, cluster).catch(() => undefined);
}

/** All cluster faults, with their weights. */
export const chaosFaults: readonly (readonly [number, Draw])[] = [
  [2, (context) => server(context, "kube-apiserver")[0]],
  [2, (context) => server(context, "kube-apiserver")[1]],
  [1, (context) => server(context, "etcd")[0]],
  [2, (context) => server(context, "etcd")[1]],
  [4, async (context) => killed("SIGKILL leader", context, await leader(context))],
  [4, async (context) => stopped("SIGSTOP leader", await leader(context), 20_000)],
  [2, (context) => killed("SIGKILL agent", context, anyAgent(context))],
  [2, (context) => stopped("SIGSTOP agent", anyAgent(context), 20_000)],
  [
    2,
    (context) => {
      const agent = anyAgent(context);
      return (
        agent && {
          kind: "SIGTERM agent",
          what: `${agent.name} is asked to end`,
          begin: () => context.restarter.end(agent),
        }
      );
    },
  ],
  [
    3,
    ({ cluster, random, restarter }) => {
      const name = random.pick([...cluster.webhooks.keys()]);
      return { kind: "SIGKILL webhook", what: `${name} is killed`, begin: () => restarter.killWebhook(name) };
    },
  ],
  [
    2,
    ({ cluster, random }) => {
      const [name, { process }] = random.pick([...cluster.webhooks]);
      return {
        kind: "SIGSTOP webhook",
        what: `${name} stands still`,
        begin: () => process.kill("SIGSTOP"),
        end: () => process.kill("SIGCONT"),
      };
    },
  ],
  [3, (context) => line(context, "cut line", (proxy) => proxy.cut())],
  [3, (context) => line(context, "hung line", (proxy) => proxy.hang())],
  [3, (context) => line(context, "slow line", (proxy) => proxy.slow(context.random.integer(20, 1_500)))],
  [
    2,
    (context) =>
      line(context, "half-closed line", (proxy) => proxy.halfClose(() => context.random.chance(0.5)), false),
  ],
  [
    2,
    (context) =>
      line(context, "connections lost", (proxy) => proxy.lose(() => context.random.chance(0.7)), false),
  ],
  [2, (context) => killed("full disk", context, anyAgent(context), { diskIsFull: true })],
  [
    2,
    (context) =>
      killed("clock off", context, anyAgent(context), { clockOffset: context.random.pick([-hour, hour]) }),
  ],
  [
    1,
    (context) => ({
      kind: "certificates expire",
      what: "the webhook's CA expires",
      begin: () => expireAuthority(context),
    }),
  ],
  [
    2,
    ({ cluster, random }) => {
      const [pod, core] = random.pick([...cluster.cores]);
      return {
        kind: "Core stops",
        what: `the Core of ${pod} stops`,
        begin: () => core.stop(),
        end: () => (cluster.kubelet.agents.size > 0 ? core.start() : undefined),
        longest: 15_000,
      };
    },
  ],
  [
    1,
    ({ cluster }) => {
      const begin = () => cluster.api.delete(peersObjects.lease, cluster).catch(() => undefined);
      return { kind: "Lease deleted", what: "the Lease is deleted", begin };
    },
  ],
  [
    1,
    ({ cluster }) => {
      const body = { data: { "peers.json": "[]\n" } };
      // While the Lease is missing, the policies deny every write.
      const begin = async () =>
        void (await cluster.api
          .patch(peersObjects.configMap, { type: "merge", body }, cluster)
          .catch(() => undefined));
      return { kind: "list edited", what: "an operator empties the list", begin };
    },
  ],
  [
    2,
    ({ cluster }) => {
      const begin = async () =>
        void (await cluster.api
          .patch(peersObjects.configMap, { type: "merge", body: { immutable: true } }, cluster)
          .catch(() => undefined));
      return { kind: "list immutable", what: "an operator makes the list immutable", begin };
    },
  ],
  [
    2,
    ({ cluster, random }) => {
      const right = random.pick(agentRights);
      return {
        kind: "rights taken away",
        what: `agents lose their ${right}`,
        begin: () => cluster.agentRights.take(right, cluster),
        end: () => cluster.agentRights.give(right, cluster),
        longest: 25_000,
      };
    },
  ],
  [
    8,
    ({ cluster, random, restarter }) => {
      const name = random.pick(cluster.validators);
      return {
        kind: "validator suspended",
        what: `${name} is suspended for a while`,
        begin: () => cluster.suspend(name, true),
        end: () => restarter.resume(name),
        longest: 15_000,
      };
    },
  ],
];
