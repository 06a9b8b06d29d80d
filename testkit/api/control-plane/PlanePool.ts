import { once } from "node:events";
import { rm } from "node:fs/promises";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { eventually, patience } from "../../time/eventually.ts";
import { callServer } from "./callServer.ts";
import { EtcdSnapshot } from "./EtcdSnapshot.ts";
import {
  type RunningControlPlane,
  type StartedControlPlane,
  startControlPlane,
} from "./startControlPlane.ts";

interface Plane extends StartedControlPlane {
  readonly empty: EtcdSnapshot;
}

/**
 * Control planes for test files that need exclusive use. Each file gets an empty control plane and holds it while
 * connected to the pool's socket. The pool starts another only when none is free.
 */
export class PlanePool {
  readonly #binaries: string;
  readonly #server = createServer((socket) => void this.#lend(socket));
  readonly #started: Promise<Plane>[] = [];
  /** These still hold the last file's objects; they are emptied before reuse. */
  readonly #free: Plane[] = [];

  private constructor(binaries: string) {
    this.#binaries = binaries;
  }

  /** `path` is the socket's path. */
  static async open(binaries: string, path: string): Promise<PlanePool> {
    const pool = new PlanePool(binaries);
    pool.#server.listen(path);
    await once(pool.#server, "listening");
    return pool;
  }

  async close(): Promise<void> {
    this.#server.close();
    for (const started of await Promise.allSettled(this.#started))
      if (started.status === "fulfilled") await started.value.close();
  }

  async #lend(socket: Socket): Promise<void> {
    const closed = once(socket, "close");
    socket.on("error", () => undefined);
    const left = this.#free.shift();
    try {
      const plane = await (left ? empty(left) : this.#start());
      socket.write(`${plane.file}\n`);
      await closed;
      this.#free.push(plane);
    } catch (error) {
      console.error("a control plane did not start:", error);
      socket.destroy();
    }
  }

  #start(): Promise<Plane> {
    const started = startControlPlane(this.#binaries).then(async (plane) => {
      await keepLeasesWatched(plane.running);
      return { ...plane, empty: await EtcdSnapshot.take(plane.running.etcd) };
    });
    this.#started.push(started);
    return started;
  }
}

/**
 * A policy that matches nothing, with a Lease as its parameter. Once the last such binding is gone, as after a file
 * whose chart had one, the API server never sees a change of a Lease again (kubernetes/kubernetes issue 130887).
 */
async function keepLeasesWatched(running: RunningControlPlane): Promise<void> {
  const nothing = {
    apiGroups: ["none.test"],
    apiVersions: ["v1"],
    operations: ["CREATE"],
    resources: ["none"],
  };
  const policy = {
    paramKind: { apiVersion: "coordination.k8s.io/v1", kind: "Lease" },
    matchConstraints: { resourceRules: [nothing] },
    validations: [{ expression: "true" }],
  };
  const paramRef = { name: "none", namespace: "default", parameterNotFoundAction: "Allow" };
  const binding = { policyName: "leases", validationActions: ["Audit"], paramRef };
  for (const [plural, spec] of [
    ["validatingadmissionpolicies", policy],
    ["validatingadmissionpolicybindings", binding],
  ] as const) {
    const path = `/apis/admissionregistration.k8s.io/v1/${plural}`;
    const body = { metadata: { name: "leases" }, spec };
    const { status, text } = await callServer({ ...running, method: "POST", path, body });
    // Kubernetes before 1.30 has no such policies.
    if (status === 404) return;
    if (status !== 201) throw new Error(`POST ${path}: ${status} ${text}`);
  }
}

/** Resets a control plane to its initial state for the next file. */
async function empty(plane: Plane): Promise<Plane> {
  const { running } = plane;
  await plane.empty.restore();
  // Remove the discovery caches of kubectl and helm.
  for (const name of ["cache", ".kube"])
    await rm(join(running.directory, name), { recursive: true, force: true });
  await eventually("the API server has noticed", patience, async () => {
    const path = "/apis/stellar.org/v1alpha1/stellarnodes?resourceVersion=0";
    const { status, text } = await callServer({ ...running, method: "GET", path });
    return status === 200 && (JSON.parse(text) as { readonly items: readonly unknown[] }).items.length === 0;
  });
  return plane;
}

/** Borrows a control plane from the pool at this path until `close`. Returns the path of its file. */
export async function borrowPlane(
  path: string,
): Promise<{ readonly file: string; readonly close: () => Promise<void> }> {
  const socket = connect(path);
  const ended = once(socket, "close").then(() => Promise.reject(new Error("there is no control plane")));
  const [file] = (await Promise.race([once(createInterface(socket), "line"), ended])) as [string];
  ended.catch(() => undefined);
  socket.unref();
  return { file, close: async () => void socket.end() };
}
