import { labels } from "../../lib/contract/names.ts";
import { defaultElectionTiming } from "../../lib/kube/election/electionTiming.ts";
import type { Lease } from "../../lib/kube/election/Lease.ts";
import type { Collection } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { ClusterPod, ConfigMap, KubeObject } from "../../lib/kube/KubeObject.ts";
import type { InjectionSettings } from "../../webhook/inject/injectionSettings.ts";
import type { LinkStatus } from "../../lib/contract/LinkStatus.ts";
import {
  chooseInstallation,
  deployedSettings,
  type Installation,
  observeInstallations,
} from "../cluster/Installation.ts";
import { observe, type Observed } from "../cluster/observe.ts";
import type { ClusterApi } from "../cluster/openCluster.ts";
import { observeLinks } from "../link/observeLinks.ts";
import { type AgentAnswer, observeAgents } from "./observeAgents.ts";

/** The parts of a StellarNode (stellar.org/v1alpha1) that are read here. */
export interface StellarNode extends KubeObject {
  readonly spec?: { readonly nodeType?: unknown; readonly suspended?: unknown };
}

/** All that a status depends on. */
export interface StatusObservation {
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Where the list and the Lease are. */
  readonly peersNamespace: string;
  readonly peersConfigMap: string;
  readonly peersLease: string;
  readonly discoverySource: "auto" | "stellarnodes" | "endpointslices";
  /** What pods made now get, with a version and an image of `unknown` where that can't be seen. */
  readonly settings: InjectionSettings;
  /** Absent: all namespaces. */
  readonly onlyNamespace?: string;
  readonly installations: Observed<readonly Installation[]>;
  readonly list: Observed<ConfigMap>;
  readonly lease: Observed<Lease>;
  /** The Lease was renewed while it was looked at, whatever the clocks say. */
  readonly isLeaseRenewed?: boolean;
  /** `absent`: the resource is not served. */
  readonly stellarNodes: Observed<readonly StellarNode[]>;
  /** Those that agents look at without StellarNodes. */
  readonly endpointSlices: Observed<readonly KubeObject[]>;
  /** Enabled ones, or the one asked for. */
  readonly namespaces: Observed<readonly KubeObject[]>;
  /** ConfigMaps of the list's name, wherever they are. */
  readonly copies: Observed<readonly ConfigMap[]>;
  /** Validators, those that ask for an agent, and those that have one. */
  readonly pods: Observed<readonly ClusterPod[]>;
  /** What the agents of these say, by `namespace/pod`. */
  readonly agents: ReadonlyMap<string, AgentAnswer>;
  /** `absent`: the release follows no other clusters. */
  readonly links: Observed<readonly LinkStatus[]>;
}

interface StatusQuestion {
  readonly clock: Pick<Clock, "now" | "sleep">;
  /** Only what is in this one. */
  readonly namespace?: string | undefined;
  readonly signal: AbortSignal;
}

/** Milliseconds in which a leader renews its Lease, with some to spare. */
const renewalWait = defaultElectionTiming.renewPeriod + 1_000;

class StatusReader {
  readonly #api: ClusterApi;
  readonly #clock: StatusQuestion["clock"];
  readonly #signal: AbortSignal;
  /** For the address of a collection: one namespace or all. */
  readonly #scope: { readonly namespace?: string };

  constructor(api: ClusterApi, { clock, namespace, signal }: StatusQuestion) {
    this.#api = api;
    this.#clock = clock;
    this.#signal = signal;
    this.#scope = namespace === undefined ? {} : { namespace };
  }

  one<T extends KubeObject>(
    apiVersion: string,
    kind: string,
    name: string,
    namespace?: string,
  ): Promise<Observed<T>> {
    const reference = { apiVersion, kind, name, ...(namespace === undefined ? {} : { namespace }) };
    return observe(this.#api.get<T>(reference, { signal: this.#signal }));
  }

  async all<T extends KubeObject>(
    collection: Collection,
    metadataOnly = false,
  ): Promise<Observed<readonly T[]>> {
    const listed = await observe(this.#api.list<T>(collection, { signal: this.#signal, metadataOnly }));
    return listed.state === "seen" ? { state: "seen", value: listed.value.items } : listed;
  }

  async namespaces(): Promise<Observed<readonly KubeObject[]>> {
    const { namespace } = this.#scope;
    if (namespace === undefined)
      return this.all({ apiVersion: "v1", kind: "Namespace", labelSelector: `${labels.injection}=enabled` });
    const one = await this.one<KubeObject>("v1", "Namespace", namespace);
    return one.state === "seen" ? { state: "seen", value: [one.value] } : one;
  }

  /** A holder that seems silent may only have another clock: then this waits for its next renewal. */
  async lease(name: string, namespace: string): Promise<Pick<StatusObservation, "lease" | "isLeaseRenewed">> {
    const look = () => this.one<Lease>("coordination.k8s.io/v1", "Lease", name, namespace);
    const first = await look();
    if (first.state !== "seen" || !first.value.spec?.holderIdentity) return { lease: first };
    if (readRenewal(first.value, this.#clock.now()).isRecent) return { lease: first };
    await this.#clock.sleep(renewalWait, this.#signal);
    const lease = await look();
    const { resourceVersion } = first.value.metadata;
    const isLeaseRenewed = lease.state === "seen" && lease.value.metadata.resourceVersion !== resourceVersion;
    return { lease, isLeaseRenewed };
  }

  stellarNodes(): Promise<Observed<readonly StellarNode[]>> {
    return this.all({ apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", ...this.#scope });
  }

  copies(name: string): Promise<Observed<readonly ConfigMap[]>> {
    return this.all({ apiVersion: "v1", kind: "ConfigMap", name, ...this.#scope });
  }

  /** In several questions, since a selector has no "or". Whole pods: metadata does not say that one has ended. */
  async pods(): Promise<Observed<readonly ClusterPod[]>> {
    const found = new Map<string, ClusterPod>();
    const bare = `${labels.injected}!=true`;
    const selectors = [
      `${labels.nodeType},${bare}`,
      `${labels.injection},${bare}`,
      `${labels.injected}=true`,
    ];
    for (const labelSelector of selectors) {
      const collection = { apiVersion: "v1", kind: "Pod", labelSelector, ...this.#scope };
      const listed = await this.all<ClusterPod>(collection);
      if (listed.state !== "seen") return listed;
      for (const pod of listed.value) found.set(pod.metadata.uid ?? "", pod);
    }
    return { state: "seen", value: [...found.values()] };
  }
}

/** While no release can be seen, the list's place is the chart's default: that nothing is there says nothing. */
function judgeAbsence<T>(found: Observed<T>, installations: StatusObservation["installations"]): Observed<T> {
  if (found.state !== "absent" || installations.state !== "unknown") return found;
  return { state: "unknown", detail: "it is not there, but the release may be in another namespace" };
}

/** Asks the cluster for all that a status depends on. */
export async function observeStatus(api: ClusterApi, question: StatusQuestion): Promise<StatusObservation> {
  const { clock, namespace, signal } = question;
  const reader = new StatusReader(api, question);
  const installations = await observeInstallations(api, signal);
  const namespaces = await reader.namespaces();
  const [only] = namespace !== undefined && namespaces.state === "seen" ? namespaces.value : [];
  const installation = chooseInstallation(installations, only?.metadata.labels ?? {});
  const settings = deployedSettings(installation);
  const { peersNamespace, peersConfigMap, peersLease, discoverySource, discoverySelector } = settings;
  const slices = {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    labelSelector: discoverySelector,
  };
  const pods = await reader.pods();
  const { lease, ...renewal } = await reader.lease(peersLease, peersNamespace);
  const list = await reader.one<ConfigMap>("v1", "ConfigMap", peersConfigMap, peersNamespace);
  return {
    // Only now: before the first request, a person may have had to sign in.
    now: clock.now(),
    peersNamespace,
    peersConfigMap,
    peersLease,
    discoverySource,
    settings,
    ...(namespace === undefined ? {} : { onlyNamespace: namespace }),
    installations,
    list: judgeAbsence(list, installations),
    lease: judgeAbsence(lease, installations),
    ...renewal,
    stellarNodes: await reader.stellarNodes(),
    endpointSlices: await reader.all<KubeObject>(slices, true),
    namespaces,
    copies: await reader.copies(peersConfigMap),
    pods,
    agents: await observeAgents(api, pods.state === "seen" ? pods.value : [], signal),
    links: await observeLinks(api, installation, signal),
  };
}

/** Seconds, where the Lease says nothing: client-go's. */
const usualDuration = 15;

interface Renewal {
  /** Negative if it is in the future; NaN if there was none. */
  readonly secondsAgo: number;
  /** Further ahead than the Lease lasts, nobody has renewed it then, and it would never count as old. */
  readonly isRecent: boolean;
}

/** When a Lease was renewed, by its holder's clock and this machine's, which may differ. */
export function readRenewal({ spec }: Lease, now: number): Renewal {
  const secondsAgo = Math.round((now - Date.parse(spec?.renewTime ?? "")) / 1000);
  return { secondsAgo, isRecent: Math.abs(secondsAgo) <= (spec?.leaseDurationSeconds ?? usualDuration) };
}
