import { generateKeyPairSync, randomBytes } from "node:crypto";
import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { kubeconfigText } from "../kubeconfigText.ts";
import { eventually, patience } from "../../time/eventually.ts";
import { callServer, type ServerAnswer, type ServerCall } from "./callServer.ts";
import { runCommand } from "../../process/runCommand.ts";
import { freePort } from "../../network/freePort.ts";
import { type SupervisedPlan, Supervisor } from "./Supervisor.ts";

/** The connection details of a running control plane, which one process can pass to another. */
export interface RunningControlPlane {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
  /** The HTTP URL of its etcd. */
  readonly etcd: string;
  /** Path of the kubeconfig. */
  readonly kubeconfig: string;
  /** Folder of the binaries. */
  readonly binaries: string;
  /** A temporary folder that is removed with the control plane. */
  readonly directory: string;
}

interface ServerPorts {
  readonly etcdClient: number;
  readonly etcdPeer: number;
  readonly server: number;
}

interface ServerFiles {
  /** The servers' data directory. */
  readonly directory: string;
  readonly binaries: string;
  readonly serverFlags?: readonly string[];
  /** Paths of the audit policy and the audit log. */
  readonly audit?: { readonly policy: string; readonly log: string };
}

/** The command lines of etcd and kube-apiserver for tests: no durability, but otherwise strict. */
function planServers(
  { directory, binaries, audit, serverFlags = [] }: ServerFiles,
  ports: ServerPorts,
): SupervisedPlan {
  const etcdUrl = `http://127.0.0.1:${ports.etcdClient}`;
  const peerUrl = `http://127.0.0.1:${ports.etcdPeer}`;
  const etcd = [
    "--name=test",
    `--data-dir=${join(directory, "etcd")}`,
    `--listen-client-urls=${etcdUrl}`,
    `--advertise-client-urls=${etcdUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=test=${peerUrl}`,
    "--unsafe-no-fsync",
    "--log-level=warn",
  ];
  const server = [
    `--etcd-servers=${etcdUrl}`,
    `--cert-dir=${join(directory, "certificates")}`,
    "--bind-address=127.0.0.1",
    // Without it, the server does not start on a machine that has no default route.
    "--advertise-address=127.0.0.1",
    `--secure-port=${ports.server}`,
    "--endpoint-reconciler-type=none",
    `--service-account-key-file=${join(directory, "service-accounts.pub")}`,
    `--service-account-signing-key-file=${join(directory, "service-accounts.key")}`,
    "--service-account-issuer=https://kubernetes.default.svc",
    "--authorization-mode=RBAC,Node",
    `--token-auth-file=${join(directory, "tokens.csv")}`,
    "--service-cluster-ip-range=10.96.0.0/16",
    "--allow-privileged=true",
    "--profiling=false",
    ...(audit ? [`--audit-policy-file=${audit.policy}`, `--audit-log-path=${audit.log}`] : []),
    ...serverFlags,
  ];
  return {
    directory,
    servers: [
      { name: "etcd", file: join(binaries, "etcd"), args: etcd },
      { name: "kube-apiserver", file: join(binaries, "kube-apiserver"), args: server },
    ],
  };
}

const collection = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

interface Definition {
  readonly metadata: { readonly name: string };
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** Creates the StellarNode CRD and waits until the resource is served. */
export async function installStellarNode({
  url,
  ca,
  token,
}: Pick<RunningControlPlane, "url" | "ca" | "token">): Promise<void> {
  const file = new URL("stellarnode-crd.yaml", import.meta.url);
  const definition = parse(await readFile(file, "utf8")) as Definition;
  const call = async (rest: Pick<ServerCall, "method" | "path" | "body">): Promise<ServerAnswer> =>
    callServer({ url, ca, token, ...rest });
  const created = await call({ method: "POST", path: collection, body: definition });
  if (created.status !== 201) throw new Error(`the StellarNode CRD was refused: ${created.text}`);
  await eventually("the StellarNode CRD is established", patience, async () => {
    const { text } = await call({ method: "GET", path: `${collection}/${definition.metadata.name}` });
    const conditions = (JSON.parse(text) as Definition).status?.conditions ?? [];
    return conditions.some(({ type, status }) => type === "Established" && status === "True");
  });
  await eventually("StellarNodes are served", patience, async () => {
    const { status } = await call({ method: "GET", path: "/apis/stellar.org/v1alpha1/stellarnodes" });
    return status === 200;
  });
}

/** The last lines of each server's log, for diagnosing a failed start. */
async function readLogTail(directory: string, names: readonly string[]): Promise<string> {
  const tails = names.map(async (name) => {
    const text = await readFile(join(directory, `${name}.log`), "utf8").catch(() => "");
    return text
      .trimEnd()
      .split("\n")
      .slice(-8)
      .map((line) => `${name}: ${line}`);
  });
  return (await Promise.all(tails)).flat().join("\n");
}

/** An environment with only this control plane configured, and an empty home directory. */
export function toolEnvironment({ directory, kubeconfig }: RunningControlPlane): NodeJS.ProcessEnv {
  return {
    ...process.env,
    // These tools exit before garbage collection pays off.
    GOGC: "400",
    KUBECONFIG: kubeconfig,
    HOME: directory,
    XDG_CACHE_HOME: join(directory, "cache"),
    XDG_CONFIG_HOME: join(directory, "config"),
    XDG_DATA_HOME: join(directory, "data"),
  };
}

/** Runs kubectl or helm as administrator. Resolves with its output, or rejects with its error message. */
export async function runTool(
  running: RunningControlPlane,
  tool: "kubectl" | "helm",
  args: readonly string[],
  stdin = "",
): Promise<string> {
  return runCommand([join(running.binaries, tool), ...args], { env: toolEnvironment(running), stdin });
}

export interface ControlPlaneOptions {
  /** An audit policy (audit.k8s.io/v1): the API server then writes `audit.log` in `running.directory`. */
  readonly auditPolicy?: object;
  /** More flags for the API server. */
  readonly serverFlags?: readonly string[];
}

export interface StartedControlPlane {
  readonly running: RunningControlPlane;
  /** Path of a JSON file that holds `running`. */
  readonly file: string;
  /** Resolves with a message when a server exits unexpectedly. */
  readonly failure: Promise<string>;
  /** Controls the servers by name: `etcd` and `kube-apiserver`. */
  readonly servers: Pick<Supervisor, "command" | "onEnd">;
  readonly close: () => Promise<void>;
}

/**
 * Starts etcd and kube-apiserver from the folder `binaries`, with the StellarNode CRD. They stop on `close`, or when
 * this process exits for any reason. Rejects with the tail of their logs if they are not ready within a minute.
 */
export async function startControlPlane(
  binaries: string,
  options: ControlPlaneOptions = {},
): Promise<StartedControlPlane> {
  const attempts = 3;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await startOnce(binaries, options);
    } catch (error) {
      // Another process may have taken one of the ports.
      if (attempt === attempts) throw error;
    }
  }
}

async function startOnce(
  binaries: string,
  { auditPolicy, serverFlags = [] }: ControlPlaneOptions,
): Promise<StartedControlPlane> {
  const directory = await mkdtemp(join(tmpdir(), "control-plane-"));
  const token = randomBytes(24).toString("hex");
  await writeSecrets(directory, token);
  const ports = { etcdClient: await freePort(), etcdPeer: await freePort(), server: await freePort() };
  const audit = auditPolicy && { policy: join(directory, "audit.json"), log: join(directory, "audit.log") };
  if (audit) await writeFile(audit.policy, JSON.stringify(auditPolicy));
  const supervisor = new Supervisor(
    planServers({ directory, binaries, serverFlags, ...(audit && { audit }) }, ports),
  );
  try {
    const url = `https://127.0.0.1:${ports.server}`;
    const ca = await untilReady(supervisor, directory, url, token);
    const etcd = `http://127.0.0.1:${ports.etcdClient}`;
    const running = await describe(directory, binaries, { url, ca, token, etcd });
    await installStellarNode(running);
    const file = join(directory, "running.json");
    await writeFile(file, JSON.stringify(running));
    return {
      running,
      file,
      failure: supervisor.failure,
      servers: supervisor,
      close: () => supervisor.close(),
    };
  } catch (error) {
    const tail = await readLogTail(directory, ["etcd", "kube-apiserver"]);
    await supervisor.close();
    throw new Error(`the control plane did not start\n${tail}`, { cause: error });
  }
}

async function writeSecrets(directory: string, token: string): Promise<void> {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const key = privateKey.export({ type: "sec1", format: "pem" });
  await writeFile(join(directory, "service-accounts.key"), key, { mode: 0o600 });
  await writeFile(join(directory, "service-accounts.pub"), publicKey.export({ type: "spki", format: "pem" }));
  await writeFile(join(directory, "tokens.csv"), `${token},admin,admin,system:masters\n`, { mode: 0o600 });
}

/** Resolves with the certificate authority that the server made for itself. */
async function untilReady(
  supervisor: Supervisor,
  directory: string,
  url: string,
  token: string,
): Promise<string> {
  let failure: string | undefined;
  void supervisor.failure.then((reason) => (failure = reason));
  const ready = await eventually("the API server is ready", 300_000, async () => {
    if (failure !== undefined) return { failure };
    const ca = await readFile(join(directory, "certificates", "apiserver.crt"), "utf8");
    const { status } = await callServer({ url, ca, token, method: "GET", path: "/readyz" });
    return status === 200 && { ca };
  });
  if ("ca" in ready) return ready.ca;
  throw new Error(ready.failure);
}

async function describe(
  directory: string,
  binaries: string,
  server: Pick<RunningControlPlane, "url" | "ca" | "token" | "etcd">,
): Promise<RunningControlPlane> {
  const kubeconfig = join(directory, "kubeconfig");
  await writeFile(kubeconfig, kubeconfigText(server), { mode: 0o600 });
  return { ...server, kubeconfig, binaries, directory };
}
