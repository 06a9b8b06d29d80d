import { isNamed } from "../../lib/contract/Peer.ts";
import { agentVariables } from "../../lib/contract/settings/agentVariables.ts";
import type { SourceName } from "../../lib/contract/status/AgentStatus.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { AgentSettings } from "../agentSettings.ts";
import { type CountedNamespaces, explainExclusion } from "./plan/CountedNamespaces.ts";
import type { Observation } from "./plan/planPeers.ts";
import { isValidator } from "./plan/planStellarNode.ts";
import { isExternal } from "./plan/resolveAdvertisedAddress.ts";
import { compareWritten, type ObservedSlice, readEndpointSlice } from "./read/readEndpointSlice.ts";
import { type LoadBalancer, readLoadBalancer } from "./read/readLoadBalancer.ts";
import { type ObservedNode, readStellarNode } from "./read/readStellarNode.ts";
import type { Cache, ReflectorSet } from "../../lib/kube/reflector/ReflectorSet.ts";
import { type ChartPeers, StaticPeerSource } from "./StaticPeerSource.ts";
import * as watches from "./watches.ts";

export type SourceSettings = Pick<
  AgentSettings,
  | "pod"
  | "discoverySource"
  | "discoverySelector"
  | "discoveryNamespaces"
  | "peersNamespace"
  | "peersConfigMap"
  | "staticPeersFromChart"
  | "pollInterval"
  | "staticPeers"
  | "loopbackPeers"
>;

/** The input of a picture, and where its static peers come from. */
interface SourceObservation extends Observation {
  readonly chart: ChartPeers;
}

/** Milliseconds of 404s after which StellarNodes count as gone. A replaced CRD or a starting API server causes some. */
const goneAfter = 60_000;

/** Milliseconds of 403s after which an agent does without a kind. A starting API server may refuse anything. */
const forbiddenAfter = 30_000;

/** Makes a function that reads the objects of a cache, each version once. */
function reader<T>(read: (object: KubeObject) => T | undefined): (cache: Cache) => T[] {
  const known = new WeakMap<KubeObject, T | undefined>();
  return ({ reflector }) => {
    const all: T[] = [];
    for (const object of reflector.items().values()) {
      if (!known.has(object)) known.set(object, read(object));
      const value = known.get(object);
      if (value !== undefined) all.push(value);
    }
    return all;
  };
}

const [nodesIn, slicesIn, balancersIn] = [
  reader(readStellarNode),
  reader(readEndpointSlice),
  reader(readLoadBalancer),
];

function isSynced({ reflector }: Cache): boolean {
  return reflector.synced();
}

/** The latest version of each slice: two watches may deliver the same one. */
function latest(lists: readonly (readonly ObservedSlice[])[]): readonly ObservedSlice[] {
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length < 2) return filled[0] ?? [];
  const versions = Map.groupBy(filled.flat(), ({ name, namespace }) => `${namespace}/${name}`);
  return [...versions.values()].map((all) => all.reduce((a, b) => (compareWritten(a, b) < 0 ? b : a)));
}

/** Turns the caches of a ReflectorSet into the input of a picture. What they hold decides which others it needs. */
export class Sources {
  readonly #caches: ReflectorSet;
  readonly #clock: Clock;
  readonly #settings: SourceSettings;
  readonly #static: StaticPeerSource;
  /** The caches whose age is the last observation's. */
  #basis: readonly Cache[] = [];
  /** When the slices last became readable, in monotonic milliseconds. */
  #readableSince = Infinity;
  readonly #forbidden = new WeakSet<Cache>();
  /** The StellarNodes that neither labeled Services nor their own showed, when that was last known. */
  #unnamed: readonly ObservedNode[] = [];
  #nodesServed: boolean | undefined;
  #counted: CountedNamespaces | undefined;

  constructor(caches: ReflectorSet, clock: Clock, settings: SourceSettings) {
    this.#caches = caches;
    this.#clock = clock;
    this.#settings = settings;
    this.#static = new StaticPeerSource(
      settings.loopbackPeers,
      settings.staticPeersFromChart ? [] : settings.staticPeers,
    );
  }

  /** Starts the watches that are needed and stops the others. Undefined until all have synced. */
  observe(): SourceObservation | undefined {
    const observation = this.#observe();
    this.#caches.prune();
    return observation;
  }

  /** `stellarnodes` while those count, alone or beside slices. Undefined until known. */
  source(): SourceName | undefined {
    const { discoverySource } = this.#settings;
    if (this.#basis.length === 0) return undefined;
    if (discoverySource !== "auto") return discoverySource;
    return this.#nodesServed === true ? "stellarnodes" : "endpointslices";
  }

  /** Which namespaces count; undefined until known. */
  counted(): CountedNamespaces | undefined {
    return this.#counted;
  }

  /** Milliseconds since the caches of the last observation matched the API. */
  age(): number {
    return this.#basis.length === 0
      ? Infinity
      : Math.max(...this.#basis.map(({ reflector }) => reflector.age()));
  }

  /** Answers, not failures: no StellarNodes with `auto`, and no right to the static peers under an older chart. */
  isExpected(kind: string, { status }: ApiError): boolean {
    if (kind === "ConfigMap") return status === 403;
    return kind === "StellarNode" && status === 404 && this.#settings.discoverySource === "auto";
  }

  /** Of each kind, why it can't be read; undefined if it can, or is not needed. */
  failures(): ReadonlyMap<string, ApiError | undefined> {
    const kinds = ["StellarNode", "EndpointSlice", "Service", "ConfigMap"];
    const failures = new Map<string, ApiError | undefined>(kinds.map((kind) => [kind, undefined]));
    for (const { reflector, watch } of this.#caches.caches()) {
      const [{ kind }, error] = [watch.collection, reflector.failure()];
      const isAnswer =
        error && this.isExpected(kind, error) && !(kind === "StellarNode" && this.#nodesServed === true);
      failures.set(kind, failures.get(kind) ?? (isAnswer ? undefined : error));
    }
    return failures;
  }

  #observe(): SourceObservation | undefined {
    const { discoverySource, loopbackPeers, peersNamespace, pod, staticPeers } = this.#settings;
    const nodeCache =
      discoverySource === "endpointslices" ? undefined : this.#caches.get(watches.stellarNodes);
    const nodes = nodeCache ? this.#nodes(nodeCache) : [];
    const { all, isSelected } = this.#sliceCaches();
    const isReadable = all.every((cache) => isSynced(cache) && cache.errorStreak === undefined);
    this.#readableSince = isReadable ? Math.min(this.#readableSince, this.#clock.monotonic()) : Infinity;
    // Until the provisioner has granted the agent's rights, further requests would be refused, too.
    if (!all.every(isSynced)) return undefined;
    const counted = (this.#counted = this.#countNamespaces());
    const chart = this.#chartPeers();
    if (!nodes || !counted || !chart) return undefined;
    const counts = ({ namespace }: { readonly namespace: string }): boolean =>
      explainExclusion(counted, namespace) === undefined;
    const known = latest(all.map(slicesIn));
    const selected = new Set(known.filter(isSelected));
    const validators = nodes.filter((node) => isValidator(node.nodeType) && counts(node));
    const further = this.#furtherSlices(validators, known);
    const loadBalancers = this.#loadBalancers(
      [...validators, ...selected].filter((owner) => isExternal(owner.advertise) && counts(owner)),
    );
    if (!loadBalancers || !further.every(isSynced)) return undefined;
    const current = further.filter(({ watch }) => watch.longLived !== true);
    this.#basis = [...all, ...current, ...(nodeCache && this.#nodesServed === true ? [nodeCache] : [])];
    return {
      nodes,
      slices: latest([known, ...further.map(slicesIn)]),
      selected,
      loadBalancers,
      counted,
      loopbackPeers,
      peersNamespace,
      ownNamespace: pod.namespace,
      staticPeers: (chart.peers ?? staticPeers).filter((peer) => !isNamed(peer)),
      chart,
    };
  }

  /** The watches of slices that always run, and which of their slices show validators without a StellarNode. */
  #sliceCaches(): { readonly all: readonly Cache[]; readonly isSelected: (slice: ObservedSlice) => boolean } {
    const { discoverySelector, discoverySource } = this.#settings;
    const selector = watches.slicesWith(discoverySelector);
    if (discoverySource === "endpointslices")
      return { all: [this.#caches.get(selector)], isSelected: () => true };
    const all = [this.#caches.get(watches.labeledSlices)];
    if (discoverySource === "stellarnodes") return { all, isSelected: () => false };
    if (discoverySelector === agentVariables.discoverySelector.fallback)
      return { all, isSelected: ({ nodeType, provisioned }) => provisioned || isValidator(nodeType) };
    const custom = this.#caches.get(selector);
    const keys = custom.reflector.items();
    return {
      all: [...all, custom],
      isSelected: ({ name, namespace, provisioned }) => provisioned || keys.has(`${namespace}/${name}`),
    };
  }

  /** The watches of slices without a label that may show these StellarNodes' pods. */
  #furtherSlices(nodes: readonly ObservedNode[], known: readonly ObservedSlice[]): readonly Cache[] {
    const unshown = watches.findUnshown(nodes, known);
    const named = watches
      .slicesNamedAfter(nodes, unshown.length === 0)
      .map((watch) => this.#caches.get(watch));
    const external = nodes.filter(({ advertise, suspended }) => isExternal(advertise) && !suspended);
    if (named.every(isSynced)) this.#unnamed = watches.findUnshown(unshown, named.flatMap(slicesIn));
    return [
      ...named,
      ...watches.slicesBeside([...external, ...this.#unnamed]).map((watch) => this.#caches.get(watch)),
    ];
  }

  /** Undefined until known: one may be suspended. Errors other than 404 never change the answer. */
  #nodes(cache: Cache): readonly ObservedNode[] | undefined {
    const { reflector, errorStreak } = cache;
    const isMissing = errorStreak?.status === 404 && this.#settings.discoverySource === "auto";
    if (isMissing && (!reflector.synced() || errorStreak.last - errorStreak.first > goneAfter))
      this.#nodesServed = false;
    else if (reflector.synced() && (errorStreak === undefined || this.#nodesServed === undefined))
      this.#nodesServed = true;
    if (this.#nodesServed === undefined) return undefined;
    return this.#nodesServed ? nodesIn(cache) : [];
  }

  #countNamespaces(): CountedNamespaces | undefined {
    if (this.#settings.discoveryNamespaces === "all") return { which: "all" };
    const cache = this.#caches.get(watches.enabledNamespaces);
    if (this.#isForbidden(cache)) return { which: "own", name: this.#settings.pod.namespace };
    const names = [...cache.reflector.items().values()].map(({ metadata }) => metadata.name ?? "");
    return isSynced(cache) ? { which: "enabled", names: new Set(names) } : undefined;
  }

  /**
   * Undefined until the first answer, so that a restarted leader does not publish its outdated variable. A failure
   * does not hold up the picture.
   */
  #chartPeers(): ChartPeers | undefined {
    const { peersConfigMap, peersNamespace } = this.#settings;
    const cache = this.#caches.get(watches.staticPeersBeside(peersNamespace, peersConfigMap));
    if (!isSynced(cache) && !cache.reflector.failure()) return undefined;
    const [object] = this.#isForbidden(cache) ? [] : cache.reflector.items().values();
    return this.#static.read(object);
  }

  /** Undefined until known. */
  #loadBalancers(owners: readonly { readonly namespace: string }[]): readonly LoadBalancer[] | undefined {
    const caches = watches.servicesBeside(owners).map((watch) => this.#caches.get(watch));
    const allowed = caches.filter((cache) => !this.#isForbidden(cache));
    return allowed.every(isSynced) ? allowed.flatMap(balancersIn) : undefined;
  }

  /** True from steady 403s, while slices could be read, until a request succeeds. */
  #isForbidden(cache: Cache): boolean {
    const { errorStreak } = cache;
    if (!errorStreak) this.#forbidden.delete(cache);
    else if (
      errorStreak.status === 403 &&
      errorStreak.last - Math.max(errorStreak.first, this.#readableSince) > forbiddenAfter
    )
      this.#forbidden.add(cache);
    return this.#forbidden.has(cache);
  }
}
