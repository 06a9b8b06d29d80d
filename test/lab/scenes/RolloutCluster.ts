import { agentOf, type ContainerStatus, statusOf } from "../../../cli/cluster/podContainers.ts";
import { injectManifests } from "../../../cli/inject/injectManifests.ts";
import type { PodPort } from "../../../cli/cluster/ClusterClient.ts";
import { deployedSettings } from "../../../cli/cluster/Installation.ts";
import type { RolloutApi } from "../../../cli/rollout/RolloutApi.ts";
import { labels, names } from "../../../lib/contract/names.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { DeleteOptions, ObjectReference, Patch, WriteOptions } from "../../../lib/kube/KubeApi.ts";
import type { ClusterPod, KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { MemoryApi } from "../memory-api/MemoryApi.ts";
import { installation } from "../fixtures/installation.ts";

/** The processes in the pods. */
export interface Containers {
  /** Resolves with false if Core crashes at its start. */
  start(pod: string, hasAgent: boolean): Promise<boolean>;
  stop(pod: string): Promise<void>;
  /** The body of Core's answer; undefined if nothing listens. */
  ask(pod: string, path: string): Promise<string | undefined>;
}

export const namespace = "stellar";

const call = { signal: new AbortController().signal };

/** Milliseconds that the kubelet takes to start a container. */
const startAfter = 1_000;

function podReference(name: string): ObjectReference {
  return { apiVersion: "v1", kind: "Pod", namespace, name };
}

function failure(status: number, message: string): ApiError {
  return new ApiError({ status, reason: "Failure", message });
}

/**
 * An in-memory cluster with a release of the chart, and stand-ins for the webhook, the StatefulSet controller and the
 * kubelet. The tag of an agent's image sets its fate: `absent` can't be pulled, `crashes` exits, and `blind` runs but
 * does not reach Core.
 */
export class RolloutCluster extends MemoryApi implements RolloutApi {
  /** What happened to pods, such as `evict a-0`. */
  readonly history: string[] = [];
  /** Rights that the user lacks, such as `patch pods`. */
  readonly denied = new Set<string>();
  /** Whether the webhook is called for new pods. */
  injects = true;
  /** A variable that the webhook does not write, like one of an earlier release. */
  omits: string | undefined;
  readonly #clock: Clock;
  readonly #containers: Containers;
  #release = installation();
  #started = 0;

  constructor(clock: Clock, containers: Containers) {
    super({ clock, admission: { admit: ({ pod }) => Promise.resolve(pod) } });
    this.#clock = clock;
    this.#containers = containers;
  }

  /** Installs the chart, or upgrades it to an agent's tag and version. */
  async install(tag = "1.2.3", { available = 2, version = tag } = {}): Promise<void> {
    const release = installation({
      available,
      environment: { AGENT_IMAGE: `registry.example/agent:${tag}` },
    });
    if (release.deployment.state !== "seen") return;
    const { value } = release.deployment;
    const own = version === "unknown" ? {} : { "app.kubernetes.io/version": version };
    const deployment = { ...value, metadata: { ...value.metadata, labels: own } };
    this.#release = { ...release, deployment: { state: "seen", value: deployment } };
    const reference = { apiVersion: "apps/v1", kind: "Deployment", namespace: names.namespace, name: "spd" };
    if (this.find(reference)) await super.delete(reference, call);
    else {
      await this.add({ apiVersion: "v1", kind: "Namespace", metadata: { name: names.namespace } });
      const enabled = { name: namespace, labels: { [labels.injection]: "enabled" } };
      await this.add({ apiVersion: "v1", kind: "Namespace", metadata: enabled });
      await this.add(release.configuration);
    }
    await this.add(deployment);
    await this.setStatus(reference, deployment.status, call);
  }

  async add<T extends KubeObject>(object: T): Promise<T> {
    return this.create(object, call);
  }

  /** Adds a StatefulSet of one pod, NAME-0. `isRunning`: its containers were started already. */
  async addValidator(name: string, { annotations = {}, isRunning = false } = {}): Promise<void> {
    const metadata = { labels: { app: name, [labels.nodeType]: "Validator" }, annotations };
    const template = { metadata, spec: { containers: [{ name: "core", image: "stellar-core:27" }] } };
    const spec = { replicas: 1, selector: { matchLabels: { app: name } }, template };
    await this.add({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { namespace, name }, spec });
    const pod = await this.#createPod(`${name}-0`);
    if (pod) await this.#run(pod, isRunning);
  }

  pod(name: string): ClusterPod {
    return this.find(podReference(name)) as ClusterPod;
  }

  /** Core exits, and the kubelet reports that. */
  async crash(name: string): Promise<void> {
    await this.#containers.stop(name);
    await this.#report(name, "core", { state: { waiting: { reason: "CrashLoopBackOff" } } });
  }

  override async evict(pod: Parameters<MemoryApi["evict"]>[0], options: WriteOptions): Promise<void> {
    await super.evict(pod, options);
    if (!options.dryRun) await this.#replace("evict", pod.name);
  }

  override async delete(reference: ObjectReference, options: DeleteOptions): Promise<void> {
    await super.delete(reference, options);
    if (reference.kind === "Pod") await this.#replace("delete", reference.name);
  }

  override async patch<T extends KubeObject>(
    reference: ObjectReference,
    patch: Patch,
    options: WriteOptions,
  ): Promise<T> {
    const before = reference.kind === "Pod" ? agentOf(this.pod(reference.name))?.image : undefined;
    const patched = await super.patch<T>(reference, patch, options);
    const image = before && agentOf(this.pod(reference.name))?.image;
    if (image === before) return patched;
    this.history.push(`image ${reference.name} ${image?.split(":")[1]}`);
    this.#later(() => this.#startAgent(reference.name));
    return patched;
  }

  async forwardPod({ name, port }: PodPort, path: string): Promise<unknown> {
    const body = port === 11_626 ? await this.#containers.ask(name, path) : undefined;
    if (body === undefined) throw failure(0, "connection refused");
    return JSON.parse(body) as unknown;
  }

  async proxyPod({ name }: PodPort): Promise<unknown> {
    const { image = "", state } = statusOf(this.pod(name), names.container) ?? {};
    if (!state?.running) throw failure(503, "connection refused");
    const core = image.endsWith(":blind")
      ? { verdict: "waiting", reason: "unreachable" }
      : { verdict: "healthy" };
    return { version: image.split(":")[1], apply: { core } };
  }

  async may({ verb, resource, subresource }: Parameters<RolloutApi["may"]>[0]): Promise<boolean> {
    return !this.denied.has(`${verb} ${resource}${subresource ? `/${subresource}` : ""}`);
  }

  async minorVersion(): Promise<number> {
    return 37;
  }

  async tryCreate(object: KubeObject): Promise<void> {
    await this.create(object, { ...call, dryRun: true });
  }

  lines(): AsyncGenerator<string> {
    throw failure(404, "there are no logs");
  }

  close(): void {
    // There is no connection.
  }

  #later(work: () => Promise<unknown>): void {
    void this.#clock.sleep(startAfter, call.signal).then(work);
  }

  async #replace(how: string, name: string): Promise<void> {
    this.history.push(`${how} ${name}`);
    await this.#containers.stop(name);
    this.#later(async () => {
      const pod = await this.#createPod(name);
      if (pod) this.#later(() => this.#run(pod, false));
    });
  }

  async #createPod(name: string): Promise<ClusterPod | undefined> {
    const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: name.replace(/-0$/, "") };
    const set = this.find({ ...owner, namespace }) as
      | (KubeObject & { spec: { template: ClusterPod } })
      | undefined;
    if (!set) return undefined;
    const { metadata, spec } = set.spec.template;
    const ownerReferences = [{ ...owner, uid: set.metadata.uid, controller: true }];
    const bare = JSON.stringify({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...metadata, namespace, name, ownerReferences },
      spec,
    });
    const context = { settings: deployedSettings(this.#release), serverMinor: 37, namespace, source: name };
    const pod = JSON.parse(this.injects ? injectManifests(bare, context).text : bare) as ClusterPod;
    const agent = agentOf(pod);
    if (agent?.env) Object.assign(agent, { env: agent.env.filter((entry) => entry.name !== this.omits) });
    return this.add(pod);
  }

  async #run(pod: ClusterPod, isRunning: boolean): Promise<void> {
    const { name = "" } = pod.metadata;
    const hasAgent = agentOf(pod) !== undefined;
    const runs = isRunning || (await this.#containers.start(name, hasAgent));
    await this.#report(name, "core", {
      state: runs ? { running: {} } : { waiting: { reason: "CrashLoopBackOff" } },
    });
    if (hasAgent) await this.#startAgent(name);
  }

  async #startAgent(name: string): Promise<void> {
    const { image = "" } = agentOf(this.pod(name)) ?? {};
    const restartCount = (statusOf(this.pod(name), names.container)?.restartCount ?? -1) + 1;
    const started = { image, restartCount, containerID: `containerd://${(this.#started += 1)}` };
    const fates: Readonly<Record<string, Partial<ContainerStatus>>> = {
      absent: { image, state: { waiting: { reason: "ErrImagePull", message: "not found" } } },
      crashes: {
        ...started,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: { terminated: { exitCode: 2 } },
      },
    };
    await this.#report(
      name,
      names.container,
      fates[image.split(":")[1] ?? ""] ?? { ...started, state: { running: {} } },
    );
  }

  async #report(name: string, container: string, change: Partial<ContainerStatus>): Promise<void> {
    const pod = this.pod(name);
    const others = (pod.status?.containerStatuses ?? []).filter((one) => one.name !== container);
    const containerStatuses = [...others, { ...statusOf(pod, container), name: container, ...change }];
    const isReady = containerStatuses.every(({ state }) => state?.running);
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False" }];
    await this.setStatus(podReference(name), { phase: "Running", conditions, containerStatuses }, call);
  }
}
