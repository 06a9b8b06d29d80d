import type { SourceName } from "../../lib/contract/status/AgentStatus.ts";
import { labels } from "../../lib/contract/names.ts";
import { isNamed } from "../../lib/contract/Peer.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { Collection, KubeApi } from "../../lib/kube/KubeApi.ts";
import { PageDeadline } from "../../lib/kube/reflector/PageDeadline.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { AgentSettings } from "../agentSettings.ts";
import { chooseSource, type SourceChoice } from "./chooseSource.ts";
import { OnDemandReflector } from "./OnDemandReflector.ts";
import { type CountedNamespaces, explainExclusion } from "./plan/omissions.ts";
import type { Observation } from "./plan/planPeers.ts";
import { isExternal } from "./plan/resolveAdvertisedAddress.ts";
import { readEndpointSlice } from "./read/readEndpointSlice.ts";
import { type LoadBalancer, readLoadBalancer } from "./read/readLoadBalancer.ts";
import { readStellarNode } from "./read/readStellarNode.ts";
import { RestingWatch } from "./RestingWatch.ts";
import { SteadyRefusal } from "./SteadyRefusal.ts";

export type SourceSettings = Pick<
  AgentSettings,
  | "pod"
  | "discoverySource"
  | "discoverySelector"
  | "discoveryNamespaces"
  | "peersNamespace"
  | "pollInterval"
  | "staticPeers"
  | "loopbackPeers"
>;

export interface SourcesOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: SourceSettings;
  /**
   * The choice of the source or its content may have changed. For changed content, `previousAge` is the age of the
   * previous content in milliseconds, infinite at first.
   */
  readonly onChange: (before?: number) => void;
  /** Called once when the watch of a collection starts to fail, and once when it works again. */
  readonly onFailure: (collection: Collection, error: ApiError) => void;
  readonly onRecovery: (collection: Collection) => void;
}

const stellarNodes: Collection = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" };

const endpointSlices = { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" };

/** All slices: the Service of a StellarNode needs no label of ours, and Submariner's slices lack that of Kubernetes. */
const serviceSlices: Collection = endpointSlices;

/** The webhook compares the same value. */
const enabledNamespaces: Collection = {
  apiVersion: "v1",
  kind: "Namespace",
  labelSelector: `${labels.injection}=enabled`,
};

const services: Collection = { apiVersion: "v1", kind: "Service" };

/** In milliseconds. Shorter watches cost more than they are worth. */
const minAge = 5_000;

/** The sources of validators. Watches the collections that the chosen source needs. */
export class Sources {
  readonly #options: SourcesOptions;
  readonly #nodes: OnDemandReflector;
  readonly #nodeSlices: OnDemandReflector;
  readonly #selectedSlices: OnDemandReflector;
  readonly #absence: SteadyRefusal;
  /** Undefined if all namespaces count. */
  readonly #namespaces: RestingWatch | undefined;
  /** Runs from the first validator that advertises its load balancer. */
  readonly #services: RestingWatch;
  readonly #heartbeats: Heartbeat[] = [];
  #used: SourceName | undefined;
  #needsServices = false;

  constructor(options: SourcesOptions) {
    this.#options = options;
    const { api, clock, random, settings, onChange } = options;
    this.#absence = new SteadyRefusal({
      api,
      clock,
      random,
      collection: stellarNodes,
      status: 404,
      needed: () => settings.discoverySource === "auto" && this.#used !== "endpointslices",
      onChange,
    });
    this.#nodes = this.#reflector("stellarnodes", stellarNodes);
    this.#nodeSlices = this.#reflector("service-slices", serviceSlices);
    this.#selectedSlices = this.#reflector("selected-slices", {
      ...endpointSlices,
      labelSelector: settings.discoverySelector,
    });
    if (settings.discoveryNamespaces === "enabled")
      this.#namespaces = this.#restingWatch("namespaces", enabledNamespaces, true);
    this.#services = this.#restingWatch("services", services, false);
    this.#nodes.want(settings.discoverySource !== "endpointslices");
  }

  /** Chooses the source again (see chooseSource), and watches what it needs. */
  choose(): SourceChoice {
    const failure = this.#nodes.failure();
    // At the start, a list is enough: the watch that follows may fail for a while.
    const isForgiven = this.#used === undefined && failure?.status !== 404;
    const served = this.#nodes.synced() && (failure === undefined || isForgiven);
    const choice = chooseSource({
      configured: this.#options.settings.discoverySource,
      current: this.#used,
      nodesServed: served,
      missingFor: this.#absence.lastedFor(),
      ready: {
        stellarnodes: this.#nodes.synced() && this.#nodeSlices.synced(),
        endpointslices: this.#selectedSlices.synced(),
      },
    });
    this.#used = choice.used;
    const needed = new Set([choice.wanted, choice.used]);
    this.#nodeSlices.want(needed.has("stellarnodes"));
    this.#selectedSlices.want(needed.has("endpointslices"));
    if (choice.used !== undefined) this.#namespaces?.want(true);
    return choice;
  }

  /** Which namespaces count; undefined until known. */
  counted(): CountedNamespaces | undefined {
    if (!this.#namespaces) return { which: "all" };
    const found = this.#namespaces.objects();
    if (found === "refused") return { which: "own", name: this.#options.settings.pod.namespace };
    return found && { which: "enabled", names: new Set(found.map(({ metadata }) => metadata.name ?? "")) };
  }

  /** The content of the current source; undefined until it is complete and everything else that it needs is known. */
  observe(): Observation | undefined {
    const { loopbackPeers, peersNamespace, pod, staticPeers } = this.#options.settings;
    const counted = this.counted();
    if (this.#used === undefined || counted === undefined) return undefined;
    const slices = (this.#used === "stellarnodes" ? this.#nodeSlices : this.#selectedSlices)
      .objects()
      .map(readEndpointSlice)
      .filter((slice) => slice !== undefined);
    const nodes =
      this.#used === "stellarnodes"
        ? this.#nodes
            .objects()
            .map(readStellarNode)
            .filter((node) => node !== undefined)
        : undefined;
    const loadBalancers = this.#loadBalancers(
      (nodes ?? slices).some(
        ({ advertise, namespace }) =>
          isExternal(advertise) && explainExclusion(counted, namespace) === undefined,
      ),
    );
    if (loadBalancers === undefined) return undefined;
    const listed = staticPeers.filter((peer) => !isNamed(peer));
    return {
      nodes,
      slices,
      loadBalancers,
      counted,
      loopbackPeers,
      peersNamespace,
      ownNamespace: pod.namespace,
      staticPeers: listed,
    };
  }

  /** Milliseconds since the current source last matched the API. */
  age(): number {
    if (this.#used === undefined) return Infinity;
    if (this.#used === "endpointslices") return this.#selectedSlices.age();
    return Math.max(this.#nodes.age(), this.#nodeSlices.age());
  }

  /** The current failure of each watched kind. */
  failures(): ReadonlyMap<string, ApiError | undefined> {
    return new Map([
      ["StellarNode", this.#nodes.failure()],
      ["EndpointSlice", this.#nodeSlices.failure() ?? this.#selectedSlices.failure()],
      ["Service", this.#needsServices ? this.#services.failure() : undefined],
      ...(this.#namespaces ? [["Namespace", this.#namespaces.failure()] as const] : []),
    ]);
  }

  /** True while every loop makes progress, even if the API fails. */
  alive(): boolean {
    return this.#heartbeats.every((heartbeat) => heartbeat.overdue() === 0);
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const namespaces = this.#namespaces;
    const tasks = {
      stellarnodes: (inner: AbortSignal) => this.#nodes.run(inner),
      "service-slices": (inner: AbortSignal) => this.#nodeSlices.run(inner),
      "selected-slices": (inner: AbortSignal) => this.#selectedSlices.run(inner),
      absence: (inner: AbortSignal) => this.#absence.run(inner),
      services: (inner: AbortSignal) => this.#services.run(inner),
      ...(namespaces && { namespaces: (inner: AbortSignal) => namespaces.run(inner) }),
    };
    await runTasks(tasks, signal);
    signal.throwIfAborted();
  }

  /** True while requests for the current source succeed. */
  #readable(): boolean {
    const reflectors =
      this.#used === "endpointslices" ? [this.#selectedSlices] : [this.#nodes, this.#nodeSlices];
    return this.#used !== undefined && reflectors.every((reflector) => reflector.failure() === undefined);
  }

  /** Undefined until known. */
  #loadBalancers(wanted: boolean): readonly LoadBalancer[] | undefined {
    this.#needsServices = wanted;
    if (wanted) this.#services.want(true);
    const found = wanted ? this.#services.objects() : [];
    return found === "refused" ? [] : found?.map(readLoadBalancer).filter((each) => each !== undefined);
  }

  #restingWatch(name: string, collection: Collection, metadataOnly: boolean): RestingWatch {
    const { api, clock, random, onChange, onFailure, onRecovery } = this.#options;
    const heartbeat = new Heartbeat(name, clock, RestingWatch.watchTerm);
    this.#heartbeats.push(heartbeat);
    return new RestingWatch({
      api,
      clock,
      random,
      collection,
      metadataOnly,
      readable: () => this.#readable(),
      heartbeat,
      onChange,
      onFailure,
      onRecovery,
    });
  }

  #reflector(name: string, collection: Collection): OnDemandReflector {
    const { api, clock, random, settings, onChange, onFailure, onRecovery } = this.#options;
    const maxAge = Math.max(minAge, settings.pollInterval);
    const heartbeat = new Heartbeat(name, clock, maxAge + PageDeadline.longest);
    this.#heartbeats.push(heartbeat);
    const absence = collection === stellarNodes ? this.#absence : undefined;
    return new OnDemandReflector({
      api,
      clock,
      random,
      collection,
      maxAge,
      heartbeat,
      onChange,
      onFailure: (error) => {
        absence?.failed(error);
        onFailure(collection, error);
        onChange();
      },
      onRecovery: () => {
        absence?.recovered();
        onRecovery(collection);
        onChange();
      },
    });
  }
}
