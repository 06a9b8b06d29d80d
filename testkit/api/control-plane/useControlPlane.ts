import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { after } from "node:test";
import type { KubeConnection } from "../../../lib/kube/KubeConnection.ts";
import { tokenConnection } from "../tokenConnection.ts";
import { findBinaries } from "./binaries.ts";
import { callServer } from "./callServer.ts";
import { borrowPlane } from "./PlanePool.ts";
import {
  type ControlPlaneOptions,
  type RunningControlPlane,
  runTool,
  startControlPlane,
} from "./startControlPlane.ts";

/** A real kube-apiserver on etcd, as one test file sees it. There is no controller, scheduler or kubelet with it. */
export interface ControlPlane extends RunningControlPlane {
  /** False if the control plane is available. Otherwise the reason, for a suite's `skip`; all other members throw. */
  readonly skip: string | false;
  readonly adminConnection: KubeConnection;
  /** The Kubernetes minor version: 37 for 1.37. */
  readonly minor: number;
  /** The prefix of this file's namespaces, unique across files and runs. */
  readonly prefix: string;
  /** A connection with the rights of this token. */
  readonly connection: (token: string) => KubeConnection;
  /** Creates the namespace `PREFIX-SUFFIX` with its service account `default`, and returns its name. */
  readonly namespace: (suffix: string, labels?: Readonly<Record<string, string>>) => Promise<string>;
  /** Runs kubectl as administrator. Resolves with its output, or rejects with its error message. */
  readonly kubectl: (args: readonly string[], stdin?: string) => Promise<string>;
  /** Runs helm in the same way. */
  readonly helm: (args: readonly string[]) => Promise<string>;
  /** Stops anything started only for this file. Called automatically after the file's tests. */
  readonly close: () => Promise<void>;
}

/** The environment variables that pass a test run's control plane to its test files. */
export const controlPlaneEnvironment = {
  /** Path of a RunningControlPlane as JSON. */
  file: "TEST_CONTROL_PLANE",
  /** Socket of a PlanePool, for files that need their own control plane. */
  pool: "TEST_CONTROL_PLANE_POOL",
  /** The reason why no control plane is available. */
  missing: "TEST_CONTROL_PLANE_MISSING",
} as const;

const howToBuild =
  "no control plane: run `npm run control-plane -- --build-only` once, or set KUBEBUILDER_ASSETS";

interface UseOptions extends ControlPlaneOptions {
  readonly alone?: boolean | "fresh";
  readonly since?: number;
}

/**
 * Returns this test run's control plane, or starts one if the file runs by itself. If none is available, `skip` gives
 * the reason; with CI=true this rejects instead.
 * - `file`: the test's `import.meta.url`.
 * - `alone`: no other file uses it at the same time. For tests of agents, which see validators in all namespaces.
 * - `alone: "fresh"`: no file has used it before either. For tests of API server state. Server options imply this.
 * - `since`: the oldest Kubernetes minor version with the feature under test.
 */
export async function useControlPlane(
  file: string,
  { alone = false, since = 0, ...options }: UseOptions = {},
): Promise<ControlPlane> {
  const prefix = prefixOf(file);
  const missing = (reason: string): ControlPlane => {
    if (process.env["CI"] === "true") throw new Error(`CI=true demands a control plane: ${reason}`);
    return missingControlPlane(reason, prefix);
  };
  const { found, close } = await findControlPlane(process.env, alone, options);
  if (typeof found === "string") return missing(found);
  after(close);
  const minor = await readMinorVersion(found);
  if (minor < since) return missing(`this needs Kubernetes 1.${since}, the server is 1.${minor}`);
  return openControlPlane(found, { prefix, minor, close });
}

export async function readMinorVersion({ url, ca, token }: RunningControlPlane): Promise<number> {
  const { text } = await callServer({ url, ca, token, method: "GET", path: "/version" });
  return Number((JSON.parse(text) as { readonly minor: string }).minor);
}

/** Short enough to leave 30 of a namespace's 63 characters to the suffix. */
function prefixOf(file: string): string {
  const name = basename(file)
    .replace(/\..*$/, "")
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, "");
  return `${name.slice(0, 24)}-${randomBytes(3).toString("hex")}`;
}

interface Found {
  readonly found: RunningControlPlane | string;
  readonly close: () => Promise<void>;
}

async function findControlPlane(
  environment: NodeJS.ProcessEnv,
  alone: boolean | "fresh",
  options: ControlPlaneOptions,
): Promise<Found> {
  const close = async (): Promise<void> => undefined;
  const missing = environment[controlPlaneEnvironment.missing];
  if (missing) return { found: missing, close };
  const file = environment[controlPlaneEnvironment.file];
  const shared = file ? (JSON.parse(await readFile(file, "utf8")) as RunningControlPlane) : undefined;
  const isUsual = !options.auditPolicy && !options.serverFlags;
  if (shared && !alone && isUsual) return { found: shared, close };
  const pool = environment[controlPlaneEnvironment.pool];
  if (pool && alone === true && isUsual) {
    const borrowed = await borrowPlane(pool);
    const running = JSON.parse(await readFile(borrowed.file, "utf8")) as RunningControlPlane;
    return { found: running, close: borrowed.close };
  }
  const binaries = shared?.binaries ?? (await findBinaries(environment));
  if (!binaries) return { found: howToBuild, close };
  const started = await startControlPlane(binaries, options);
  return { found: started.running, close: async () => started.close() };
}

function missingControlPlane(skip: string, prefix: string): ControlPlane {
  const target = { skip, prefix, close: async () => undefined };
  return new Proxy(target as unknown as ControlPlane, {
    get(object, key) {
      if (key in object || typeof key === "symbol" || key === "then")
        return Reflect.get(object, key) as unknown;
      throw new Error(`${key} needs a control plane: ${skip}`);
    },
  });
}

/** A view of a running control plane whose namespaces start with `prefix`. The bench uses it outside of a test. */
export function openControlPlane(
  running: RunningControlPlane,
  own: Pick<ControlPlane, "prefix" | "minor" | "close">,
): ControlPlane {
  const connection = (token: string): KubeConnection => tokenConnection({ ...running, token });
  return {
    ...running,
    ...own,
    skip: false,
    adminConnection: connection(running.token),
    connection,
    namespace: async (suffix, labels = {}) => createNamespace(running, `${own.prefix}-${suffix}`, labels),
    kubectl: async (args, stdin) => runTool(running, "kubectl", args, stdin),
    helm: async (args) => runTool(running, "helm", args),
  };
}

async function createNamespace(
  { url, ca, token }: RunningControlPlane,
  name: string,
  labels: Readonly<Record<string, string>>,
): Promise<string> {
  const create = async (path: string, body: unknown): Promise<void> => {
    const { status, text } = await callServer({ url, ca, token, method: "POST", path, body });
    if (status !== 201) throw new Error(`POST ${path}: ${status} ${text}`);
  };
  await create("/api/v1/namespaces", { metadata: { name, labels } });
  // Made by the controller manager on a cluster; without it the ServiceAccount admission plugin refuses pods.
  await create(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "default" } });
  return name;
}
