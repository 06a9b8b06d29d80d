import { labels } from "../../../lib/contract/names.ts";
import type { ProvisionError } from "../../../lib/contract/status/ProvisionError.ts";
import type { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { Collection, KubeApi } from "../../../lib/kube/KubeApi.ts";
import type {
  ClusterPod,
  ConfigMap,
  EndpointSlice,
  KubeObject,
  NetworkPolicy,
  RoleBinding,
  Service,
} from "../../../lib/kube/KubeObject.ts";
import { Reflector } from "../../../lib/kube/reflector/Reflector.ts";
import { inNamespaces, ReflectorSet } from "../../../lib/kube/reflector/ReflectorSet.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { runTasks } from "../../../lib/runtime/runTasks.ts";
import { ownLabels } from "../plan/ownership.ts";
import type { PodObservation } from "../survey/surveyPods.ts";
import type { LinkedClusters } from "../links/LinkedClusters.ts";
import type { ListMemory } from "./ListMemory.ts";
import type { ListCopy } from "../plan/list/ListCopy.ts";
import {
  type LinksObservation,
  type ProvisionObservation,
  type ProvisionSettings,
  readServiceAccount,
} from "../plan/ProvisionObservation.ts";
import { RecentAccounts } from "./RecentAccounts.ts";

export interface ProvisionViewOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: ProvisionSettings;
  /**
   * Label selectors of the webhook configuration: for namespaces besides `injection=enabled`, and for pods; empty
   * selects all.
   */
  readonly namespaceSelector: string;
  readonly podSelector: string;
  readonly memory: ListMemory;
  /** Undefined without linked clusters; the chart grants rights to what is mirrored only with them. */
  readonly links: LinkedClusters | undefined;
  readonly onChange: () => void;
  /** The pods that should have an agent have changed. */
  readonly onPods: () => void;
  /** A watch fails; called once until it recovers. */
  readonly onFailure: (what: string, error: ApiError) => void;
}

type Watches = Readonly<Record<string, Pick<Reflector<KubeObject>, "run" | "synced" | "failure">>>;

/** Milliseconds after which watches are reopened; a dead watch goes unnoticed for no longer. */
const watchAge = 30_000;

const rbac = "rbac.authorization.k8s.io/v1";

const networkPolicies: Collection = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" };

function joinSelectors(...selectors: readonly string[]): string {
  return selectors.filter((selector) => selector !== "").join(",");
}

function selectorOf(wanted: Readonly<Record<string, string>>): string {
  return joinSelectors(...Object.entries(wanted).map(([name, value]) => `${name}=${value}`));
}

function collectionsOf({ settings, namespaceSelector, podSelector }: ProvisionViewOptions) {
  const { peersNamespace: namespace, peersConfigMap, peersLease } = settings;
  const labelSelector = selectorOf(ownLabels(namespace));
  const pods = (...selectors: readonly string[]): Collection => ({
    apiVersion: "v1",
    kind: "Pod",
    labelSelector: joinSelectors(...selectors),
  });
  const enabled = `${labels.injection}=enabled`;
  const withoutAgent = joinSelectors(`!${labels.injected}`, podSelector);
  return {
    namespaces: {
      apiVersion: "v1",
      kind: "Namespace",
      labelSelector: joinSelectors(enabled, namespaceSelector),
    },
    injected: pods(`${labels.injected}=true`),
    validatorsWithoutAgent: pods(labels.nodeType, withoutAgent),
    podsRequestingAgent: pods(enabled, withoutAgent),
    original: { apiVersion: "v1", kind: "ConfigMap", namespace, name: peersConfigMap },
    lease: { apiVersion: "coordination.k8s.io/v1", kind: "Lease", namespace, name: peersLease },
    // By name, which needs no right to read other ConfigMaps.
    copies: { apiVersion: "v1", kind: "ConfigMap", name: peersConfigMap, labelSelector },
    services: { apiVersion: "v1", kind: "Service", labelSelector },
    roleBindings: { apiVersion: rbac, kind: "RoleBinding", labelSelector },
    clusterRoleBindings: { apiVersion: rbac, kind: "ClusterRoleBinding", labelSelector },
    mirrors: {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      namespace,
      labelSelector: labels.cluster,
    },
    linkServices: { apiVersion: "v1", kind: "Service", namespace, labelSelector: labels.cluster },
  } satisfies Readonly<Record<string, Collection>>;
}

/** Watches the objects that the provisioner maintains. */
export class ProvisionView {
  readonly #options: ProvisionViewOptions;
  readonly #recentAccounts = new RecentAccounts();
  readonly #namespaces: Reflector<KubeObject>;
  readonly #pods: Reflector<ClusterPod>;
  readonly #validatorsWithoutAgent: Reflector<ClusterPod>;
  readonly #podsRequestingAgent: Reflector<ClusterPod>;
  readonly #original: Reflector<ConfigMap>;
  readonly #lease: Reflector<Lease>;
  readonly #copies: Reflector<ConfigMap | ListCopy>;
  readonly #services: Reflector<Service>;
  readonly #roleBindings: Reflector<RoleBinding>;
  readonly #clusterRoleBindings: Reflector<RoleBinding>;
  readonly #networkPolicies: ReflectorSet | undefined;
  readonly #mirrors: Reflector<EndpointSlice> | undefined;
  readonly #linkServices: Reflector<KubeObject> | undefined;
  #originalSince = 0;
  #leaseSeen = false;
  #epoch: number | undefined;

  constructor(options: ProvisionViewOptions) {
    const { settings, onChange, onPods } = options;
    const onBoth = (): void => {
      onChange();
      onPods();
    };
    this.#options = options;
    const collections = collectionsOf(options);
    this.#namespaces = this.#follow(collections.namespaces, onBoth, true);
    this.#pods = this.#follow(collections.injected, onBoth);
    this.#validatorsWithoutAgent = this.#follow(collections.validatorsWithoutAgent, onBoth);
    this.#podsRequestingAgent = this.#follow(collections.podsRequestingAgent, onPods);
    this.#original = this.#follow(collections.original, () => this.#remember());
    this.#lease = this.#follow(collections.lease, () => this.#noteLease());
    this.#copies = this.#follow(collections.copies, onChange);
    this.#services = this.#follow(collections.services, onChange);
    this.#roleBindings = this.#follow(collections.roleBindings, onChange);
    this.#clusterRoleBindings = this.#follow(collections.clusterRoleBindings, onChange);
    // The chart grants the right to read policies only with this setting.
    if (settings.apiPorts.length > 0)
      this.#networkPolicies = new ReflectorSet({
        ...options,
        maxAge: watchAge,
        onFailure: ({ kind }, error) => options.onFailure(`${kind}s`, error),
      });
    if (options.links) {
      this.#mirrors = this.#follow(collections.mirrors, onChange);
      this.#linkServices = this.#follow(collections.linkServices, onChange, true);
    }
  }

  /** Watches until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const policies = this.#networkPolicies && { "watches of network policies": this.#networkPolicies };
    const all = { ...this.#provisioned(), ...this.#bare(), ...policies };
    const tasks = Object.entries(all).map(
      ([name, reflector]) => [name, async (inner: AbortSignal) => reflector.run(inner)] as const,
    );
    await runTasks(Object.fromEntries(tasks), signal);
  }

  /**
   * Undefined until every watch has synced: an incomplete view would lead to deletions. Does not wait for pods without
   * an agent, so that a tenant with many large ones delays only the survey.
   *
   * While the watch of pods fails, no account expires. While that of namespaces fails, others may be enabled, too: what
   * is there stays out of sight, so that nobody deletes it.
   */
  observe(): ProvisionObservation | undefined {
    if (!Object.values(this.#provisioned()).every((reflector) => reflector.synced())) return undefined;
    const now = this.#options.clock.monotonic();
    const { links, memory } = this.#options;
    const original = this.#original.items().values().next().value;
    const namespaces = this.#enabledNamespaces();
    const policies = this.#observePolicies(namespaces);
    if (!policies) return undefined;
    const enabled = new Set(namespaces);
    const seesAll = this.#namespaces.failure() === undefined;
    const isInSight = (namespace = ""): boolean => seesAll || enabled.has(namespace);
    const bindings = [...this.#roleBindings.items().values(), ...this.#clusterRoleBindings.items().values()];
    return {
      namespaces,
      accounts: this.#recentAccounts.update(
        [...this.#pods.items().values()].flatMap(readServiceAccount),
        now,
        this.#pods.failure() === undefined,
      ),
      original,
      originalAge: this.#original.age(),
      originalUnchangedFor: now - this.#originalSince,
      remembered: memory.last,
      lease: this.#lease.items().values().next().value,
      injected: [...this.#pods.items().values()],
      bare: [...this.#validatorsWithoutAgent.items().values()],
      networkPolicies: policies.filter(({ metadata }) => isInSight(metadata.namespace)),
      services: [...this.#services.items().values()].filter(({ metadata }) => isInSight(metadata.namespace)),
      copies: [...this.#copies.items().values()].filter(({ metadata }) => isInSight(metadata.namespace)),
      bindings: bindings.filter(({ subjects = [] }) => subjects.every((one) => isInSight(one.namespace))),
      ...(links && { links: this.#observeLinks(links.observe(original?.metadata.uid)) }),
    };
  }

  /** Undefined until every watch has synced, and while one fails: a pod may be evicted because the others are ready. */
  observePods(): PodObservation | undefined {
    const needed = [this.#namespaces, this.#pods, this.#validatorsWithoutAgent, this.#podsRequestingAgent];
    if (!needed.every((reflector) => reflector.synced() && reflector.failure() === undefined))
      return undefined;
    const enabled = [...this.#namespaces.items().values()].filter(
      ({ metadata }) => metadata.deletionTimestamp === undefined,
    );
    const bare = new Map([...this.#validatorsWithoutAgent.items(), ...this.#podsRequestingAgent.items()]);
    return {
      namespaces: new Map(enabled.map(({ metadata }) => [metadata.name ?? "", metadata.labels ?? {}])),
      injected: [...this.#pods.items().values()],
      bare: [...bare.values()],
    };
  }

  /** Those of these namespaces, and the provisioner's own elsewhere. Undefined until their watches have synced. */
  #observePolicies(namespaces: readonly string[]): readonly NetworkPolicy[] | undefined {
    const set = this.#networkPolicies;
    if (!set) return [];
    const own = {
      ...networkPolicies,
      labelSelector: selectorOf(ownLabels(this.#options.settings.peersNamespace)),
    };
    const caches = [own, ...inNamespaces(networkPolicies, namespaces)].map((collection) =>
      set.get({ collection }),
    );
    set.prune();
    if (!caches.every(({ reflector }) => reflector.synced())) return undefined;
    return [...new Map(caches.flatMap(({ reflector }) => [...reflector.items()])).values()];
  }

  /** The watches that fail now. */
  errors(): readonly ProvisionError[] {
    return Object.entries({ ...this.#provisioned(), ...this.#bare() }).flatMap(([name, reflector]) => {
      const error = reflector.failure();
      return error ? [{ detail: `the ${name} fails: ${error.message}` }] : [];
    });
  }

  #observeLinks(clusters: LinksObservation["clusters"]): LinksObservation {
    const slices = [...(this.#mirrors?.items().values() ?? [])];
    return { clusters, slices, services: [...(this.#linkServices?.items().values() ?? [])] };
  }

  #enabledNamespaces(): readonly string[] {
    return [...this.#namespaces.items().values()]
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ metadata }) => metadata.name ?? "")
      .sort();
  }

  #remember(): void {
    this.#originalSince = this.#options.clock.monotonic();
    this.#options.memory.see(this.#original.items().values().next().value);
    this.#options.onChange();
  }

  /** Ignores renewals, which come every few seconds. */
  #noteLease(): void {
    const lease = this.#lease.items().values().next().value;
    const epoch = lease && (lease.spec?.leaseTransitions ?? 0);
    if (this.#leaseSeen && epoch === this.#epoch) return;
    this.#leaseSeen = true;
    this.#epoch = epoch;
    this.#options.onChange();
  }

  #follow<T extends KubeObject>(
    collection: Collection,
    onChange: () => void,
    metadataOnly = false,
  ): Reflector<T> {
    const { api, clock, random, onFailure } = this.#options;
    const { kind, name, namespace } = collection;
    const kinds = namespace === undefined ? `${kind}s` : kind;
    const what = name === undefined ? kinds : `${kinds} ${name}`;
    return new Reflector<T>({
      api,
      clock,
      random,
      collection,
      metadataOnly,
      maxAge: watchAge,
      onChange,
      onFailure: (error) => onFailure(what, error),
      // The provisioner waits for current data.
      onRecovery: onChange,
    });
  }

  #bare(): Watches {
    return {
      "watch of bare validators": this.#validatorsWithoutAgent,
      "watch of bare pods that ask for an agent": this.#podsRequestingAgent,
    };
  }

  /** The watches that call onChange. */
  #provisioned(): Watches {
    return {
      "watch of namespaces": this.#namespaces,
      "watch of injected pods": this.#pods,
      "watch of the peer list": this.#original,
      "watch of the Lease": this.#lease,
      "watch of copies": this.#copies,
      "watch of validators' Services": this.#services,
      "watch of role bindings": this.#roleBindings,
      "watch of cluster role bindings": this.#clusterRoleBindings,
      ...(this.#mirrors && { "watch of linked validators": this.#mirrors }),
      ...(this.#linkServices && { "watch of linked clusters' Services": this.#linkServices }),
    };
  }
}
