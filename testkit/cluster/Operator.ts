import { labels } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";

interface StellarNode extends KubeObject {
  readonly spec: { readonly nodeType: string; readonly network: string; readonly suspended?: boolean };
}

interface StatefulSet extends KubeObject {
  readonly spec: {
    readonly template: {
      readonly metadata: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: { readonly containers: readonly { readonly name: string }[] };
    };
  };
}

type Workload = StellarNode | StatefulSet;

const apiVersions = { StellarNode: "stellar.org/v1alpha1", StatefulSet: "apps/v1" };

export type WorkloadKind = keyof typeof apiVersions;

interface Pod extends KubeObject {
  readonly spec: unknown;
}

interface Service extends KubeObject {
  readonly spec?: { readonly selector?: Readonly<Record<string, string>> };
}

/** A validator pod's cluster address, and the local ports that stand in for its containers. */
export interface PodPlace {
  readonly ip: string;
  readonly peerPort: number;
  readonly coreHttpPort: number;
  readonly healthPort: number;
  /** Starts or stops the pod's Core, unless it is already in that state. */
  readonly runCore: (isWanted: boolean) => Promise<void>;
}

/** The labels of a workload's pod, and the name of its Core's container. */
function templateOf({ metadata, spec }: Workload): {
  podLabels: Readonly<Record<string, string>>;
  container: string;
} {
  if ("template" in spec)
    return {
      podLabels: spec.template.metadata.labels,
      container: spec.template.spec.containers[0]?.name ?? "",
    };
  const podLabels = {
    "app.kubernetes.io/name": "stellar-node",
    "app.kubernetes.io/instance": metadata.name ?? "",
    "app.kubernetes.io/component": spec.nodeType.toLowerCase(),
    "app.kubernetes.io/managed-by": "stellar-operator",
    [labels.nodeType]: spec.nodeType,
    [labels.network]: spec.network.toLowerCase(),
    // Users set this label on pods whose Core is not a validator.
    ...(spec.nodeType !== "Validator" && { [labels.injection]: "enabled" }),
  };
  return { podLabels, container: "stellar-node" };
}

function sliceName(service: Service, pod: string): string {
  return `${service.metadata.name}-${pod}`;
}

/**
 * Stands in for the parts of a cluster that turn a StellarNode into a running validator: the operator, which makes a
 * pod but no Service (Stellar-K8s 7397825, reconciler.rs, apply_stellar_node), and the endpoint slice controller. A
 * suspended node has neither pod, Core nor endpoints, and a deleted pod is replaced. With the kind StatefulSet, it
 * makes the first pod of each StatefulSet instead.
 */
export class Operator {
  readonly #api: KubeApi;
  readonly #node: string;
  readonly #namespace: string;
  readonly #place: (namespace: string, pod: string) => Promise<PodPlace>;
  readonly #places = new Map<string, PodPlace>();
  readonly #created = new Set<string>();
  readonly #nodes: Reflector<Workload>;
  readonly #services: Reflector<Service>;
  readonly #pods: Reflector<Pod>;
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
    for (;;) {
      await this.#changed.wait(systemClock, 60_000, signal);
      for (const node of this.#nodes.items().values()) await this.#reconcile(node, signal);
      const wanted = new Set([...this.#nodes.items().values()].map(({ metadata }) => `${metadata.name}-0`));
      for (const [pod, place] of this.#places)
        if (!wanted.has(pod)) await this.#removePod(pod, place, signal);
    }
  }

  async #reconcile(node: Workload, signal: AbortSignal): Promise<void> {
    const name = node.metadata.name ?? "";
    const pod = `${name}-0`;
    const place = this.#places.get(pod) ?? (await this.#place(this.#namespace, pod));
    this.#places.set(pod, place);
    if ("suspended" in node.spec && node.spec.suspended) return this.#removePod(pod, place, signal);
    const { metadata } =
      (await this.#findPod(pod, signal)) ?? (await this.#replacePod(node, pod, place, signal));
    for (const service of this.#services.items().values())
      if (
        service.spec?.selector &&
        matchesSelector(metadata.labels ?? {}, { matchLabels: service.spec.selector })
      )
        await this.#createSlice(service, metadata, place, signal);
  }

  async #removePod(pod: string, place: PodPlace, signal: AbortSignal): Promise<void> {
    await this.#remove("v1", "Pod", pod, signal);
    for (const service of this.#services.items().values())
      await this.#remove("discovery.k8s.io/v1", "EndpointSlice", sliceName(service, pod), signal);
    if (this.#created.delete(pod)) await place.runCore(false);
  }

  /** Undefined if the pod does not exist or is terminating. */
  async #findPod(name: string, signal: AbortSignal): Promise<Pod | undefined> {
    try {
      const pod = await this.#api.get<Pod>(
        { apiVersion: "v1", kind: "Pod", namespace: this.#namespace, name },
        { signal },
      );
      return pod.metadata.deletionTimestamp === undefined ? pod : undefined;
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined;
      throw error;
    }
  }

  async #replacePod(node: Workload, pod: string, place: PodPlace, signal: AbortSignal): Promise<Pod> {
    if (this.#created.has(pod)) await this.#removePod(pod, place, signal);
    await place.runCore(true);
    this.#created.add(pod);
    const {
      apiVersion,
      kind,
      metadata: { name = "", uid = "" },
    } = node;
    const { podLabels, container } = templateOf(node);
    return this.#api.create<Pod>(
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: {
          namespace: this.#namespace,
          name: pod,
          labels: podLabels,
          ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
          annotations: {
            "peer-discovery.stellar.org/core-http-port": String(place.coreHttpPort),
            "peer-discovery.stellar.org/core-peer-port": String(place.peerPort),
            "peer-discovery.stellar.org/health-port": String(place.healthPort),
          },
        },
        spec: {
          nodeName: this.#node,
          containers: [
            {
              name: container,
              image: "stellar/stellar-core:27.1.0",
              ports: [
                { name: "peer", containerPort: place.peerPort },
                { name: "http", containerPort: 11626 },
              ],
            },
          ],
        },
      },
      { signal },
    );
  }

  /** Each pod gets its own slice, because the pods share a host and each Core has a different port. */
  async #createSlice(
    service: Service,
    { name: pod = "", uid }: KubeObject["metadata"],
    place: PodPlace,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#create(
      {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: {
          namespace: this.#namespace,
          name: sliceName(service, pod),
          labels: { ...service.metadata.labels, [labels.serviceName]: service.metadata.name ?? "" },
        },
        addressType: "IPv4",
        ports: [{ name: "peer", port: place.peerPort, protocol: "TCP" }],
        endpoints: [
          {
            addresses: [place.ip],
            conditions: { ready: false, serving: false, terminating: false },
            targetRef: { kind: "Pod", namespace: this.#namespace, name: pod, uid },
          },
        ],
      } as KubeObject,
      signal,
    );
  }

  async #create(object: KubeObject, signal: AbortSignal): Promise<void> {
    try {
      await this.#api.create(object, { signal });
    } catch (error) {
      if (!(error instanceof ApiError && error.reason === "AlreadyExists")) throw error;
    }
  }

  async #remove(apiVersion: string, kind: string, name: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#api.delete(
        { apiVersion, kind, namespace: this.#namespace, name },
        { signal, gracePeriodSeconds: 0 },
      );
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
    }
  }
}
