import { connect } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { ClusterPod, Deployment } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import type { ApiAnswer } from "../api/memory/ApiRequest.ts";
import type { MemoryApi } from "../api/memory/MemoryApi.ts";
import type { LogQuery, PodAccess, PodName, PodPort } from "../api/memory/PodAccess.ts";
import { refusals } from "../api/memory/refusals.ts";
import type { ManagedProcess } from "../process/ManagedProcess.ts";

/** A pod whose containers are processes and servers of this machine. */
export interface LocalPod extends PodName {
  readonly ip: string;
  /** For each port of the pod, the corresponding port on 127.0.0.1. */
  readonly ports: ReadonlyMap<number, number>;
  /** The container that `process` represents. The pod's other containers count as running. */
  readonly container: string;
  readonly image: string | undefined;
  readonly process: ManagedProcess;
  readonly restarts: number;
}

/** Milliseconds between two checks of the processes. */
export const nodePeriod = 100;

function containerStatus({ container, image, process, restarts }: LocalPod): object {
  const state = process.alive
    ? { running: {} }
    : { terminated: { reason: "Error", exitCode: process.exitCode } };
  const containerID = `process://${process.pid}`;
  return { name: container, image, containerID, restartCount: restarts, ready: process.alive, state };
}

function podStatus(local: LocalPod, { spec }: ClusterPod): object {
  const containerStatuses = (spec?.containers ?? []).map(({ image, name }) =>
    name === local.container
      ? containerStatus(local)
      : { name, image, restartCount: 0, ready: true, state: { running: {} } },
  );
  const conditions = [{ type: "Ready", status: local.process.alive ? "True" : "False" }];
  return { phase: "Running", podIP: local.ip, podIPs: [{ ip: local.ip }], conditions, containerStatuses };
}

/**
 * The only node of an in-memory cluster. It routes the API server to the processes that represent pods and Services,
 * and reports their state as a kubelet and the Deployment controller would.
 */
export class LocalNode implements PodAccess {
  /** For each Service, as `namespace/name`, the corresponding port on 127.0.0.1. */
  readonly services: Map<string, number>;
  /** The pods that run now. */
  pods: () => readonly LocalPod[] = () => [];
  readonly #api: MemoryApi;

  constructor(api: MemoryApi, services: Map<string, number>) {
    this.services = services;
    this.#api = api;
  }

  async proxy(pod: PodPort, path: string, signal: AbortSignal): Promise<ApiAnswer> {
    try {
      const port = this.#find(pod)?.ports.get(pod.port);
      if (port === undefined) throw new Error("connection refused");
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { signal });
      const text = await response.text();
      const json = response.headers.get("content-type")?.includes("json") ?? false;
      return { status: response.status, document: json ? (JSON.parse(text) as unknown) : text };
    } catch (error) {
      const cause = error instanceof Error ? error.message : String(error);
      const message = `error trying to reach pod ${pod.name}: ${cause}`;
      throw new ApiError({ status: 503, reason: "ServiceUnavailable", message });
    }
  }

  log(
    pod: PodName,
    container: string | undefined,
    query: LogQuery,
    signal: AbortSignal,
  ): AsyncIterable<string> {
    const local = this.#find(pod);
    if (!local) throw refusals.badRequest(`pod "${pod.name}" is waiting to start: ContainerCreating`);
    if (container !== undefined && container !== local.container)
      throw refusals.badRequest(`container ${container} of pod ${pod.name} is simulated, and has no log`);
    return logOf(local.process, query, signal);
  }

  connect(pod: PodPort): Duplex {
    const port = this.#find(pod)?.ports.get(pod.port);
    if (port === undefined) return new PassThrough().destroy(new Error("connection refused"));
    return connect(port, "127.0.0.1");
  }

  /** Creates a pod from a Deployment's template, unless it exists. */
  async createReplica(deployment: PodName, name: string, signal: AbortSignal): Promise<void> {
    const { namespace } = deployment;
    const api = this.#api;
    if (api.find({ apiVersion: "v1", kind: "Pod", namespace, name })) return;
    const { spec } = await api.get<Deployment>({ ...deployments, ...deployment }, { signal });
    const metadata = { namespace, name, labels: spec?.template.metadata?.labels ?? {} };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: spec?.template.spec };
    await api.create(pod, { signal });
  }

  /** Writes the status of each pod that runs, and that of the webhook's Deployment. */
  async report(deployment: PodName, signal: AbortSignal): Promise<void> {
    const api = this.#api;
    const pods = this.pods();
    for (const local of pods) {
      const reference = { apiVersion: "v1", kind: "Pod", namespace: local.namespace, name: local.name };
      const pod = api.find(reference);
      if (pod) await api.setStatus(reference, podStatus(local, pod), { signal });
    }
    const replicas = pods.filter(({ container }) => container === "webhook");
    const ready = replicas.filter(({ process }) => process.alive).length;
    const reference = { ...deployments, ...deployment };
    const stored = api.find(reference);
    const status = {
      observedGeneration: stored?.metadata.generation,
      replicas: replicas.length,
      updatedReplicas: replicas.length,
      readyReplicas: ready,
      availableReplicas: ready,
    };
    if (stored) await api.setStatus(reference, status, { signal });
  }

  #find({ name, namespace }: PodName): LocalPod | undefined {
    return this.pods().find((pod) => pod.namespace === namespace && pod.name === name);
  }
}

const deployments = { apiVersion: "apps/v1", kind: "Deployment" };

/** The lines of one container. Following them ends with the container. */
async function* logOf(
  process: ManagedProcess,
  { follow, tailLines = Infinity }: LogQuery,
  signal: AbortSignal,
): AsyncGenerator<string> {
  let next = Math.max(0, process.lines.length - tailLines);
  for (;;) {
    const lines = process.lines.slice(next);
    next += lines.length;
    yield* lines.map((line) => (line.event === "" ? line.msg : JSON.stringify(line)));
    if (!follow || !process.alive) return;
    await systemClock.sleep(nodePeriod, signal);
  }
}
