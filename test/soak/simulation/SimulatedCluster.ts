import { labels, names } from "../../../lib/contract/names.ts";
import { networkOf, knownPassphrases, unknownNetwork } from "../../../lib/contract/networks.ts";
import { parsePeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import { provisionedNodeType } from "../../../lib/contract/validatorServices.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { CoreDatabase } from "../../../testkit/core/fake/CoreDatabase.ts";
import { CoreModel, type CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import type { ValidatedWrite } from "../../../testkit/api/memory/ObjectWriter.ts";
import { openNamespace } from "../../../testkit/api/memory/openNamespace.ts";
import { promptCore } from "./FaultyCore.ts";
import type { SimulatedNetwork } from "./SimulatedNetwork.ts";
import { StellarNodeCrd } from "./StellarNodeCrd.ts";
import { Truth, truthEntry } from "./Truth.ts";
import { TwinNetwork } from "./TwinNetwork.ts";
import { type Dated, keyOf, type Validator, type ValidatorPod } from "./Validator.ts";
import { WriteAudit } from "./WriteAudit.ts";

const peerPort = 11_625;

/** Milliseconds for which a watcher may see a new address on the previous network: two watches, one of them late. */
const skew = 180_000;

const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" };

const slice = { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" };

export interface SimulatedClusterOptions {
  /** True time. */
  readonly clock: Clock;
  /** Cores have a config-reload, unlike any released so far. */
  readonly reloads: boolean;
  /** Returns the threshold for a network with this many validators. */
  readonly quorum: (members: number) => number;
  /** For Cores' back-offs. */
  readonly random: Random;
  /** Validators are named after their pods, as in a cluster without StellarNodes. */
  readonly podNames: boolean;
  /** Further options of a validator's Core. */
  readonly configure?: (validator: Validator) => Partial<CoreModelOptions>;
  readonly onPod: (validator: Validator, pod: ValidatorPod) => void;
  readonly onPodGone: (pod: ValidatorPod) => void;
}

/** Simulates the API server, the operator, Kubernetes controllers and the Cores. Changes take effect immediately. */
export class SimulatedCluster {
  readonly api: MemoryApi;
  /** The API as agents and webhooks reach it. */
  readonly crd: StellarNodeCrd;
  readonly audit = new WriteAudit();
  readonly truth: Truth;
  readonly network: TwinNetwork;
  readonly namespaces = ["east", "west"];
  readonly validators: Validator[] = [];
  /** Validators that changed after their creation, by namespace and listed name. */
  readonly altered = new Set<string>();
  /** No write of the shared list is accepted. */
  refusesLists = false;
  /** False from the moment the CRD is deleted: no StellarNode can be created. */
  hasNodes = true;
  /** When a Core last vanished. */
  vanishedAt = -Infinity;
  /** Entries that every list has beside the validators. */
  staticEntries: readonly string[] = [];
  readonly #options: SimulatedClusterOptions;
  readonly #call = { signal: new AbortController().signal };
  /** Each version, and when it was superseded. */
  readonly #versions: { readonly until: number; readonly version: number }[] = [];
  readonly #pasts = new Map<string, Pick<Validator, "networks" | "addresses">>();
  /** When each StellarNode was last deleted, by namespace and name. */
  readonly #nodeDeletedAt = new Map<string, number>();
  #pods = 0;

  constructor(options: SimulatedClusterOptions) {
    this.#options = options;
    this.network = new TwinNetwork({ quorum: options.quorum, random: options.random });
    this.api = new MemoryApi({ clock: options.clock, validate: (write) => this.#check(write) });
    this.crd = new StellarNodeCrd(this.api);
    this.truth = new Truth(() => options.clock.monotonic());
  }

  async open(): Promise<void> {
    await openNamespace(this.api, names.namespace);
    for (const namespace of this.namespaces)
      await openNamespace(this.api, namespace, { [labels.injection]: "enabled" });
  }

  /** The API server's state `milliseconds` ago. */
  past(milliseconds: number): Pick<KubeApi, "get" | "list"> {
    const then = this.#options.clock.monotonic() - milliseconds;
    const next = this.#versions.findLastIndex(({ until }) => until <= then) + 1;
    return this.api.asOf(this.#versions[next]?.version ?? this.api.version);
  }

  /** The validators that have a pod. */
  running(): readonly { readonly validator: Validator; readonly pod: ValidatorPod }[] {
    return this.validators.flatMap((validator) => (validator.pod ? [{ validator, pod: validator.pod }] : []));
  }

  async create(
    namespace: string,
    name: string,
    network: SimulatedNetwork,
    { watches = false, bare = false, unnamed = false } = {},
  ): Promise<void> {
    // A validator that returns under its old name keeps its history.
    const past = this.#pasts.get(`${namespace}/${name}`) ?? { networks: [], addresses: [] };
    this.#pasts.set(`${namespace}/${name}`, past);
    const validator: Validator = {
      namespace,
      name,
      watches,
      bare,
      unnamed,
      network,
      ...past,
      suspended: false,
      pod: undefined,
      core: undefined,
    };
    this.validators.push(validator);
    validator.networks.push({ value: statedNetwork(validator), since: this.#now() });
    const nodeType = watches ? "SorobanRpc" : "Validator";
    const made = objects.node(name, { namespace, nodeType });
    const spec = { ...(made["spec"] as object), ...network.spec };
    if (!bare) await this.api.create({ ...made, spec } as KubeObject, this.#call);
    const sliceLabels = this.#sliceLabels(validator);
    await this.api.create(objects.slice(name, [], { namespace, labels: sliceLabels }), this.#call);
    await this.startPod(validator);
  }

  async delete(validator: Validator): Promise<void> {
    const { namespace, name } = validator;
    this.#alter(validator);
    await this.stopPod(validator);
    if (this.#listedName(validator) === name) {
      this.#glimpse(validator, true);
      this.#nodeDeletedAt.set(`${namespace}/${name}`, this.#now());
    }
    this.#retire(validator);
    this.validators.splice(this.validators.indexOf(validator), 1);
    if (!validator.bare) await this.api.delete({ ...node, namespace, name }, this.#call);
    await this.api.delete({ ...slice, namespace, name: `${name}-x1` }, this.#call);
  }

  /** Deletes all StellarNodes, as the deletion of their CRD does, and leaves their pods running. */
  async orphanPods(): Promise<void> {
    this.hasNodes = false;
    for (const validator of this.validators.filter(({ bare }) => !bare)) {
      const { namespace, name } = validator;
      this.#alter(validator);
      this.#glimpse(validator, true);
      this.#nodeDeletedAt.set(`${namespace}/${name}`, this.#now());
      validator.bare = true;
      const { network } = validator;
      if (!knownPassphrases.has(network.name)) this.truth.labeledOnly.add(network.passphrase);
      await this.api.delete({ ...node, namespace, name }, this.#call);
    }
    this.#note();
  }

  async suspend(validator: Validator): Promise<void> {
    validator.suspended = true;
    await this.#patchNode(validator, { suspended: true });
    await this.stopPod(validator);
  }

  async resume(validator: Validator): Promise<void> {
    validator.suspended = false;
    await this.#patchNode(validator, { suspended: false });
    await this.startPod(validator);
  }

  /** Replaces the validator's pod with a pod whose Core is on `network`. */
  async move(validator: Validator, network: SimulatedNetwork): Promise<void> {
    const { namespace, name } = validator;
    await this.stopPod(validator);
    this.#retire(validator);
    validator.network = network;
    validator.networks.push({ value: statedNetwork(validator), since: this.#now() });
    this.#glimpse(validator);
    await this.#patchNode(validator, { customNetworkPassphrase: null, ...network.spec });
    const body = { metadata: { labels: this.#sliceLabels(validator) } };
    await this.api.patch({ ...slice, namespace, name: `${name}-x1` }, { type: "merge", body }, this.#call);
    await this.startPod(validator);
  }

  async startPod(validator: Validator): Promise<void> {
    const { namespace, name, network } = validator;
    this.#pods += 1;
    const ip = `10.0.${Math.floor(this.#pods / 250)}.${(this.#pods % 250) + 1}`;
    const core = this.#core(validator, ip);
    const made = await this.api.create(this.#podObject(namespace, name), this.#call);
    const uid = made.metadata.uid ?? "";
    const pod: ValidatorPod = {
      uid,
      ip,
      core,
      network,
      dropPeers: "never",
      maxDialedPeers: 8,
      mounted: undefined,
      mountedAt: -Infinity,
      presentSince: -Infinity,
      coreLatency: promptCore,
      stuck: false,
      agent: undefined,
    };
    validator.pod = pod;
    if (validator.unnamed) this.truth.unnamed.set(core.address, core);
    core.start();
    await this.#setEndpoints(validator, [objects.endpoint(ip, { pod: `${name}-0` })]);
    validator.addresses.push({ value: ip, since: this.#now() });
    this.#glimpse(validator);
    this.#options.onPod(validator, pod);
  }

  /** The validator's node loses power: its processes end, and no socket is closed. The API shows nothing yet. */
  vanish({ agent, core }: ValidatorPod): void {
    agent?.process.kill();
    this.vanishedAt = this.#now();
    this.network.vanish(core);
  }

  /** `lingers`: the pod is deleted by force, and its Core keeps running. The next pod gets a new volume. */
  async stopPod(validator: Validator, lingers = false): Promise<void> {
    const { namespace, name, pod } = validator;
    if (!pod) return;
    validator.pod = undefined;
    if (lingers) validator.core = undefined;
    else pod.core.stop();
    this.#options.onPodGone(pod);
    const reference = { apiVersion: "v1", kind: "Pod", namespace, name: `${name}-0` };
    await this.api.delete(reference, { ...this.#call, gracePeriodSeconds: 0 });
    await this.#setEndpoints(validator, []);
  }

  #check(write: ValidatedWrite): void {
    const { after, before } = write;
    if (
      this.refusesLists &&
      before &&
      after?.kind === "ConfigMap" &&
      after.metadata.namespace === names.namespace
    )
      throw new ApiError({
        status: 422,
        reason: "Invalid",
        message: "field is immutable when `immutable` is set",
      });
    this.audit.check(write);
    if (!write.dryRun)
      this.#versions.push({ until: this.#options.clock.monotonic(), version: this.api.version });
  }

  /** Removes it from the quorum set and deletes its volume. */
  #retire(validator: Validator): void {
    if (validator.core) this.network.remove(validator.core);
    validator.core = undefined;
  }

  /** A new validator starts with its network's last ledger. Several at genesis could start a network of their own. */
  #copied(network: SimulatedNetwork): CoreDatabase {
    const copy = new CoreDatabase();
    for (const { core } of this.validators) {
      if (core?.options.passphrase !== network.passphrase || core.options.quorumSet) continue;
      if (core.ledger <= copy.ledger) continue;
      copy.ledger = core.ledger;
      copy.closedAt = core.database.closedAt;
    }
    return copy;
  }

  #core(validator: Validator, ip: string): CoreModel {
    const { network } = validator;
    const reload = { onConfigReload: () => mountedPeers(validator) };
    const database = validator.core?.database ?? this.#copied(network);
    if (validator.core) this.network.remove(validator.core);
    validator.core = new CoreModel({
      clock: this.#options.clock,
      network: this.network,
      name: keyOf(validator),
      address: `${ip}:${peerPort}`,
      passphrase: network.passphrase,
      database,
      quorumMember: !validator.watches,
      ...this.#options.configure?.(validator),
      ...(this.#options.reloads && reload),
    });
    return validator.core;
  }

  async #setEndpoints(validator: Validator, endpoints: readonly unknown[]): Promise<void> {
    const { namespace, name } = validator;
    const reference = { ...slice, namespace, name: `${name}-x1` };
    await this.api.patch(reference, { type: "merge", body: { endpoints } }, this.#call);
    this.#note();
  }

  async #patchNode(validator: Validator, spec: Readonly<Record<string, unknown>>): Promise<void> {
    const { namespace, name } = validator;
    this.#alter(validator);
    if (!validator.bare)
      await this.api.patch({ ...node, namespace, name }, { type: "merge", body: { spec } }, this.#call);
  }

  /** Those of a user's Service, or of the provisioner's: the operator creates none for a validator. */
  #sliceLabels({ name, network, unnamed, watches }: Validator): Readonly<Record<string, string>> {
    if (this.#options.podNames || watches)
      return {
        [labels.nodeType]: watches ? "SorobanRpc" : "Validator",
        ...(!unnamed && { [labels.network]: network.name }),
        [labels.serviceName]: name,
      };
    return {
      [labels.nodeType]: provisionedNodeType,
      [labels.provisionedFor]: names.namespace,
      ...(!unnamed && { [labels.podNetwork]: network.name }),
      [labels.serviceName]: names.validatorsService,
    };
  }

  #podObject(namespace: string, name: string): KubeObject {
    const operators = { [labels.managedBy]: "stellar-operator", [labels.nodeType]: "Validator" };
    const own = { ...(this.#options.podNames ? {} : operators), [labels.injected]: "true" };
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name: `${name}-0`, labels: own },
      spec: {
        serviceAccountName: "default",
        nodeName: "node",
        containers: [{ name: "core", image: "core" }],
      },
    };
    return pod;
  }

  #now(): number {
    return this.#options.clock.monotonic();
  }

  /**
   * A watcher whose second watch is late may see any recent address on any recent network, a pod without its
   * StellarNode, and a pod with the deleted StellarNode whose name it took.
   */
  #glimpse(validator: Validator, onlyPod = false): void {
    if (validator.watches) return;
    const deletedAt = this.#nodeDeletedAt.get(`${validator.namespace}/${validator.name}`) ?? -Infinity;
    for (const ip of recentValues(validator.addresses, this.#now()))
      for (const network of recentValues(validator.networks, this.#now()))
        for (const name of new Set([
          ...(onlyPod ? [] : [this.#listedName(validator)]),
          ...(this.#now() - deletedAt <= skew ? [validator.name] : []),
          `${validator.name}-0`,
        ])) {
          const entry = this.#entry(validator, ip, network, name);
          if (!this.truth.current.has(entry))
            this.truth.glimpse(entry, !onlyPod && name === this.#listedName(validator));
        }
  }

  #alter({ name, namespace }: Validator): void {
    this.altered.add(`${namespace}/${name}`).add(`${namespace}/${name}-0`);
  }

  #listedName({ bare, name }: Validator): string {
    return this.#options.podNames || bare ? `${name}-0` : name;
  }

  #entry(
    validator: Validator,
    ip: string,
    network: SimulatedNetwork,
    name = this.#listedName(validator),
  ): string {
    const { namespace } = validator;
    const peerString = `${ip}:${peerPort}`;
    return truthEntry({ namespace, name, peerString, network: network.name });
  }

  #note(): void {
    const listed = this.running().filter(({ validator }) => !validator.watches);
    const entries = listed.map(({ validator, pod }) =>
      this.#entry(validator, pod.ip, statedNetwork(validator)),
    );
    this.truth.set(new Set([...entries, ...this.staticEntries]));
  }
}

/** Its network as the API shows it. */
function statedNetwork({ network, unnamed }: Validator): SimulatedNetwork {
  return unnamed ? { ...network, name: unknownNetwork } : network;
}

/** The values that were current at any time in the last few minutes. */
function recentValues<T>(all: readonly Dated<T>[], now: number): readonly T[] {
  return all.filter((_one, index) => (all[index + 1]?.since ?? now) >= now - skew).map(({ value }) => value);
}

/** The peers that a Core with config-reload reads from its files: those of its network in the mounted list. */
function mountedPeers({ network, pod }: Validator): readonly string[] {
  const parsed = parsePeerDocument(pod?.mounted ?? {});
  const peers = parsed.ok ? parsed.document.peers : [];
  return peers
    .filter((peer) => [network.name, networkOf(network.passphrase)].includes(peer.network))
    .map(({ peerString }) => peerString);
}
