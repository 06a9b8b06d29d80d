import { annotations, labels } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi, ObjectReference } from "../../lib/kube/KubeApi.ts";
import { type ClusterPod, type KubeObject, objectKey, type Service } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";
import { SliceController } from "./SliceController.ts";
import { operatorLabels, podOf, runningPod, serviceOf, type Workload } from "./workloads.ts";

const apiVersions = { StellarNode: "stellar.org/v1alpha1", StatefulSet: "apps/v1" };

export type WorkloadKind = keyof typeof apiVersions;

/** A validator pod's cluster address, and the local ports that stand in for its containers. */
export interface PodPlace {
  readonly ip: string;
  readonly peerPort: number;
  readonly coreHttpPort: number;
  readonly healthPort: number;
  /** Starts or stops the pod's Core, unless it is already in that state. */
  readonly runCore: (isWanted: boolean) => Promise<void>;
}

function ownedBy({ apiVersion, kind, metadata: { name = "", uid = "" } }: Workload) {
  return { apiVersion, kind, name, uid, controller: true };
}

/** The workload's first pod, with the ports of this machine in place of Core's and the agent's. */
function localPod(workload: Workload, node: string, place: PodPlace): ClusterPod {
  const { metadata, spec, ...pod } = podOf(workload);
  // Users set this label on pods whose Core is not a validator.
  const isOther = workload.kind === "StellarNode" && workload.spec?.nodeType !== "Validator";
  const ports = [
    { name: "peer", containerPort: place.peerPort },
    { name: "http", containerPort: 11_626 },
  ];
  const { name: container = "", image = "" } = spec?.containers[0] ?? {};
  return {
    ...pod,
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, ...(isOther && { [labels.injection]: "enabled" }) },
      ownerReferences: [ownedBy(workload)],
      annotations: {
        [annotations.coreHttpPort]: String(place.coreHttpPort),
        [annotations.corePeerPort]: String(place.peerPort),
        [annotations.healthPort]: String(place.healthPort),
      },
    },
    spec: { nodeName: node, containers: [{ name: container, image, ports }] },
  };
}

/** Cores that share a host have different ports, so a Service leads to the port that each pod declares. */
function withLocalPorts(service: Service): Service {
  if (!service.spec?.ports?.length) return service;
  return {
    ...service,
    spec: { ...service.spec, ports: [{ name: "peer", port: 11_625, targetPort: "peer" }] },
  };
}

/**
 * Stands in for the operator: it gives each StellarNode a pod and a running Core, and shows the pod in the slices of
 * all Services that select it. A suspended node has neither pod, Core nor endpoints, and a deleted pod is replaced.
 * As with Stellar-K8s 76a25f3, no pod becomes ready, and a node gets its Service when it is first suspended. It makes no
 * budgets, like an operator without the rights for them, and ignores cordons.
 *
 * With the kind StatefulSet, it makes the first pod of each StatefulSet instead.
 */
export class Operator {
  readonly #api: KubeApi;
  readonly #node: string;
  readonly #namespace: string;
  readonly #place: (namespace: string, pod: string) => Promise<PodPlace>;
  readonly #places = new Map<string, PodPlace>();
  /** The pods that it has created, by name. None is ever ready, which agents must not wait for. */
  readonly #running = new Map<string, ClusterPod>();
  readonly #nodes: Reflector<Workload>;
  readonly #services: Reflector<Service>;
  readonly #pods: Reflector<ClusterPod>;
  readonly #changed = new Notifier();

  constructor(options: {
    readonly api: KubeApi;
    /** The node that pods are bound to. */
    readonly node: string;
    readonly namespace: string;
    readonly kind: WorkloadKind;
    readonly place: (namespace: string, pod: string) => Promise<PodPlace>;
  }) {
    this.#api = options.api;
    this.#node = options.node;
    this.#namespace = options.namespace;
    this.#place = options.place;
    const { api, namespace } = options;
    const follow = <T extends KubeObject>(apiVersion: string, kind: string): Reflector<T> =>
      new Reflector<T>({
        api,
        clock: systemClock,
        random: systemRandom,
        collection: { apiVersion, kind, namespace },
        maxAge: 30_000,
        onChange: () => this.#changed.notify(),
      });
    this.#nodes = follow(apiVersions[options.kind], options.kind);
    this.#services = follow("v1", "Service");
    this.#pods = follow("v1", "Pod");
  }

  async run(signal: AbortSignal): Promise<void> {
    const watches = [this.#nodes, this.#services, this.#pods].map((reflector) => reflector.run(signal));
    await Promise.all([...watches, this.#reconcileForever(signal)]);
  }

  async #reconcileForever(signal: AbortSignal): Promise<void> {
    const slices = new SliceController(this.#api, signal);
    const showPods = async (): Promise<void> => {
      for (const service of this.#services.items().values())
        await slices.sync(withLocalPorts(service), [...this.#running.values()]);
    };
    for (;;) {
      await this.#changed.wait(systemClock, 60_000, signal);
      for (const [pod, place] of this.#places) {
        if (!this.#running.has(pod) || (this.#wanted().has(pod) && (await this.#exists(pod, signal))))
          continue;
        await this.#deletePod(pod, signal);
        await showPods();
        await place.runCore(false);
      }
      for (const [pod, workload] of this.#wanted()) {
        if (!this.#running.has(pod)) await this.#createPod(pod, workload, signal);
        await showPods();
      }
      for (const node of this.#nodes.items().values())
        if (node.spec?.suspended) await this.#ensureService(node, signal);
    }
  }

  async #ensureService(node: Workload, signal: AbortSignal): Promise<void> {
    if (this.#services.items().has(objectKey(node))) return;
    const service = serviceOf(node, { labels: operatorLabels(node) });
    const metadata = { ...service.metadata, ownerReferences: [ownedBy(node)] };
    try {
      await this.#api.create({ ...service, metadata }, { signal });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
    }
  }

  /** The workloads that are not suspended, by the name of their pod. */
  #wanted(): ReadonlyMap<string, Workload> {
    const active = [...this.#nodes.items().values()].filter(({ spec }) => !spec?.suspended);
    return new Map(active.map((workload) => [`${workload.metadata.name}-0`, workload]));
  }

  /** False for a pod that is terminating. */
  async #exists(name: string, signal: AbortSignal): Promise<boolean> {
    try {
      const { metadata } = await this.#api.get(this.#reference(name), { signal });
      return metadata.deletionTimestamp === undefined;
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return false;
      throw error;
    }
  }

  async #createPod(name: string, workload: Workload, signal: AbortSignal): Promise<void> {
    const place = this.#places.get(name) ?? (await this.#place(this.#namespace, name));
    this.#places.set(name, place);
    await place.runCore(true);
    const pod = await this.#api.create(localPod(workload, this.#node, place), { signal });
    this.#running.set(name, runningPod(pod, { ip: place.ip, ready: false }));
  }

  async #deletePod(name: string, signal: AbortSignal): Promise<void> {
    this.#running.delete(name);
    try {
      await this.#api.delete(this.#reference(name), { signal, gracePeriodSeconds: 0 });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
    }
  }

  #reference(name: string): ObjectReference {
    return { apiVersion: "v1", kind: "Pod", namespace: this.#namespace, name };
  }
}
