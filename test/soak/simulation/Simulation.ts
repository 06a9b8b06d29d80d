import { freshForMs } from "../../../agent/PeerView.ts";
import { formatLeaseHolder } from "../../../lib/contract/leaseHolder.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { defaultQuorum, majority } from "../../../testkit/core/fake/Consensus.ts";
import type { CoreModel, RecordedDrop } from "../../../testkit/core/fake/CoreModel.ts";
import { ModelProbe } from "../../../testkit/core/fake/ModelProbe.ts";
import { CoreOrigins } from "./CoreOrigins.ts";
import { CoreRules } from "./CoreRules.ts";
import { DroppedPeerRules } from "./DroppedPeerRules.ts";
import { DropRules } from "./DropRules.ts";
import { Peering } from "./Peering.ts";
import { ProcessClock } from "../../../testkit/time/ProcessClock.ts";
import { QuorumRules } from "./QuorumRules.ts";
import { RoomRules } from "./RoomRules.ts";
import { Rules, ObservedEntries } from "./Rules.ts";
import { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { SimulatedAgent } from "./SimulatedAgent.ts";
import { SimulatedCluster } from "./SimulatedCluster.ts";
import { hiddenNetwork, networkChoices } from "./SimulatedNetwork.ts";
import { SimulatedProcess } from "./SimulatedProcess.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { SimulatedWebhook } from "./SimulatedWebhook.ts";
import { SourceRules } from "./SourceRules.ts";
import { Trace } from "./Trace.ts";
import { addressOf, truthEntry } from "./Truth.ts";
import { type Validator, validatorNames, type ValidatorPod } from "./Validator.ts";
import { AuditedApi } from "./WriteAudit.ts";
import type { Fault } from "./Fault.ts";
import { swapMount } from "./Mount.ts";

const hour = 3_600_000;

/** Fault durations in milliseconds. Occasionally a fault lasts longer than any view is valid. */
const lengths = [500, 60_000] as const;

const longest = 150_000;

const isLong = 0.15;

/** Probability that a world starts with enough validators on one network for that network to split. */
const isLarge = 0.1;

const largest = 9;

/** Probability that a world has a Core that is not a validator. */
const isWatched = 0.2;

/** Probability that a world that would read StellarNodes starts without their CRD. */
const lacksCrd = 0.15;

/** Milliseconds between kubelet syncs: during faults, and in calm periods. */
const slowVisits = [60_000, 90_000] as const;

const quickVisits = [2_000, 5_000] as const;

/** Probability that a kubelet mounts stale data, and the age of that data in milliseconds. */
const isBehind = 0.3;

const lateness = [10_000, 90_000] as const;

/** A whole fleet in one process. Owns, starts and stops its components. */
export class Simulation {
  readonly random: SeededRandom;
  /** The true time is its `monotonic()`. Each process has its own view of it. */
  readonly time: VirtualClock;
  readonly clock: ProcessClock;
  readonly trace: Trace;
  readonly cluster: SimulatedCluster;
  readonly rules: Rules;
  readonly sourceRules: SourceRules;
  readonly origins = new CoreOrigins();
  readonly droppedPeerRules = new DroppedPeerRules(this);
  readonly roomRules = new RoomRules(this);
  readonly dropRules: DropRules = new DropRules(this, this.droppedPeerRules, this.roomRules);
  readonly quorumRules = new QuorumRules(this);
  readonly peering: Peering;
  readonly source: "auto" | "endpointslices";
  /** Without the fence, editing the Lease can do harm, so only fenced worlds edit it. */
  readonly fenced: boolean;
  readonly webhooks: SimulatedWebhook[] = [];
  /** Pods that are about to come back or to end. That happens at the latest when the faults end. */
  readonly starting = new Set<() => Promise<void>>();
  readonly call = { signal: new AbortController().signal };
  calm = false;
  readonly #coreRules: CoreRules;
  readonly #cores = new Map<string, CoreModel>();
  readonly #addresses = new Map<string, Set<string>>();
  #starts = 0;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.random = random;
    this.time = new VirtualClock(random.fork());
    this.clock = new ProcessClock(this.time, { speed: 1, wallOffset: 0 });
    this.trace = new Trace(() => this.time.monotonic());
    this.fenced = random.chance(0.8);
    this.source = random.chance(0.8) ? "auto" : "endpointslices";
    this.cluster = new SimulatedCluster({
      clock: this.clock,
      quorum: random.chance(0.5) ? defaultQuorum : majority,
      random: random.fork(),
      reloads: random.chance(0.3),
      podNames: this.source === "endpointslices",
      configure: (validator) => ({
        ...this.peering.configure(validator),
        onDrop: (drop) => validator.pod && this.#onDrop(validator.pod, drop),
      }),
      onPod: (validator, pod) => this.#onPod(validator, pod),
      onPodGone: (pod) => this.#onPodGone(pod),
    });
    this.peering = new Peering({ random: random.fork(), cluster: this.cluster, clock: this.clock });
    this.cluster.staticEntries = this.peering.staticPeers.map(truthEntry);
    for (const core of this.peering.publicPeers.cores)
      if (this.peering.isStatic(core)) this.#cores.set(core.address, core);
    this.rules = new Rules(this.cluster.truth, this.trace, this.cluster.namespaces, () =>
      this.time.monotonic(),
    );
    this.sourceRules = new SourceRules(this.rules, () => this.time.monotonic());
    this.#coreRules = new CoreRules({ rules: this.rules, truth: this.cluster.truth, cores: this.#cores });
  }

  async open(): Promise<void> {
    await this.cluster.open();
    if (this.source === "auto" && this.random.chance(lacksCrd)) {
      this.cluster.hasNodes = false;
      this.cluster.crd.serve(false);
    }
    for (let index = 0; index < 2; index += 1) this.startWebhook(index);
    const large = this.random.chance(isLarge);
    const count = large ? largest : this.random.integer(3, 6);
    for (let index = 0; index < count; index += 1)
      await this.createValidator(large || this.peering.outside !== undefined);
    if (this.random.chance(isWatched)) await this.createValidator(true, true);
  }

  agents(): readonly SimulatedAgent[] {
    return this.cluster.running().flatMap(({ pod }) => (pod.agent?.process.alive ? [pod.agent] : []));
  }

  processes(): readonly SimulatedProcess[] {
    const all = [...this.agents(), ...this.webhooks].map(({ process }) => process);
    return all.filter(({ alive }) => alive);
  }

  /** `usual`: use the network that most validators are on. `watches`: run a Core that is not a validator. */
  async createValidator(usual = false, watches = false): Promise<void> {
    const { cluster, random } = this;
    const network = usual || random.chance(0.7) ? networkChoices[0] : random.pick(this.networks());
    const taken = new Set(cluster.validators.map(({ name }) => name));
    const name = validatorNames.find((free) => !taken.has(free));
    if (!name || !network) return;
    const bare =
      !cluster.hasNodes || (!watches && this.networks(true).includes(network) && random.chance(0.35));
    const unnamed = bare && !watches && random.chance(0.6);
    const actual =
      unnamed && !usual && random.chance(0.5) ? random.pick([...networkChoices, hiddenNetwork]) : network;
    await cluster.create(random.pick(cluster.namespaces), name, actual, { watches, bare, unnamed });
  }

  /** An EndpointSlice can't name a custom network with its passphrase. */
  networks(bare = !this.cluster.hasNodes): typeof networkChoices {
    return this.source === "auto" && !bare ? networkChoices : networkChoices.slice(0, 2);
  }

  /** Starts the pod's agent, unless it runs or the pod is gone. */
  startAgent(validator: Validator, pod: ValidatorPod): void {
    if (validator.pod !== pod || pod.agent?.process.alive) return;
    // Files that return after the agent starts are new to it.
    if (!pod.mounted) delete pod.lastMounted;
    const identity = formatLeaseHolder({
      namespace: validator.namespace,
      pod: `${validator.name}-0`,
      uid: pod.uid,
    });
    const process = this.#process(validator.name, this.fenced ? identity : undefined, true, () => {
      this.time.after(this.random.integer(1_000, 10_000), () => this.startAgent(validator, pod));
    });
    const probe = new ModelProbe(this.cluster.network, pod.core);
    const agent = new SimulatedAgent({
      process,
      random: this.random.fork(),
      validator,
      pod,
      source: this.source,
      staticPeers: this.peering.staticPeers,
      probe,
      onConnect: (from, address) => this.#onConnect(from, validator, pod, address),
      time: () => this.time.monotonic(),
      hearsQuorum: () => this.cluster.network.hearsQuorum(pod.core),
      onLook: (looking) => {
        this.droppedPeerRules.looked(looking);
        this.roomRules.looked(looking, pod, probe.calls);
        this.quorumRules.looked(looking, pod);
      },
      onReload: (reloading) => {
        this.#coreRules.reloading(reloading.process.name, pod.core);
        this.sourceRules.reloading(reloading, pod);
      },
    });
    pod.agent = agent;
    process.run((signal) => agent.agent.run(signal));
  }

  startWebhook(index: number): void {
    if (this.webhooks[index]?.process.alive) return;
    const process = this.#process(`webhook-${index}`, undefined, false, () => {
      this.time.after(this.random.integer(1_000, 10_000), () => this.startWebhook(index));
    });
    const webhook = new SimulatedWebhook(process, this.random.fork(), String((this.#starts += 1)));
    this.webhooks[index] = webhook;
    process.run((signal) => webhook.elector.run(signal));
  }

  /** Injects a fault, and schedules its end if it has one. */
  async befall(fault: Fault | undefined): Promise<void> {
    if (!fault) return;
    const { random, time, trace } = this;
    const { what, begin, end, longest: own } = fault;
    trace.add("world", what);
    await begin();
    const [shortest, long] = random.chance(isLong) ? [lengths[1], longest] : lengths;
    const lasting = own === undefined ? random.integer(shortest, long) : random.integer(own / 2, own);
    if (end) time.after(lasting, () => void end());
  }

  async read<T extends KubeObject>(namespace: string): Promise<T | undefined> {
    return this.cluster.api
      .get<T>({ ...peersObjects.configMap, namespace }, this.call)
      .catch(() => undefined);
  }

  #process(
    name: string,
    fenced: string | undefined,
    publishes: boolean,
    restart: () => void,
  ): SimulatedProcess {
    const { cluster, random, rules, time, trace } = this;
    const api = new AuditedApi(cluster.crd, cluster.audit, {
      fenced,
      onList: (before, after) => {
        if (publishes) rules.published(name, process.clock, before, after);
        else rules.provisioned(name, before, after);
      },
      onLease: ({ spec }) => {
        if (spec?.renewTime === spec?.acquireTime)
          trace.add(name, `wrote the Lease: ${spec?.holderIdentity || "nobody"}, ${spec?.leaseTransitions}`);
      },
    });
    const observedEntries = new ObservedEntries({ who: name, rules, altered: cluster.altered });
    const process = new SimulatedProcess({
      name,
      time,
      random: random.fork(),
      trace,
      api,
      past: (milliseconds) => cluster.past(milliseconds),
      speed: 0.9 + random.next() / 5,
      // An agent shares its Core's clock, and compares it with Core's start when it leaves Core room.
      wallOffset: this.peering.outside ? 0 : random.integer(-hour, hour),
      onLine: ({ event, ...fields }) => {
        if (event === "discovery.changed") {
          const { added, removed } = fields as Readonly<Record<"added" | "removed", readonly string[]>>;
          if (!this.#isOutdated(process)) rules.unseen(name, process.clock, added, removed);
          observedEntries.changed(added, removed);
          this.dropRules.viewChanged(process, added.map(addressOf), removed.map(addressOf));
        }
        if (event === "core.drop" && fields["reason"] === "room") {
          const pod = cluster.running().find((each) => each.pod.agent?.process === process)?.pod;
          if (pod) this.dropRules.madeRoom(pod, String(fields["peer"]));
          if (!this.calm) void this.befall(this.peering.outside?.drawAfterDrop());
        }
        if (event === "core.drop.undone") process.undoReportedAt = time.monotonic();
        if (event === "discovery.synced") process.syncedAt = time.monotonic();
        if (event === "discovery.failed") process.hasFailed = true;
      },
      onCrash: (error) => {
        rules.violated(`${name} crashed: ${error instanceof Error ? error.message : String(error)}`);
        restart();
      },
    });
    return process;
  }

  /** A watch that resumes after a long failure passes through old states: the agent says that its view is old. */
  #isOutdated(process: SimulatedProcess): boolean {
    const agent = this.agents().find((each) => each.process === process);
    return (agent?.status().discovery.ageSeconds ?? 0) * 1_000 >= freshForMs;
  }

  #onPod(validator: Validator, pod: ValidatorPod): void {
    const key = `${validator.namespace}/${validator.name}`;
    const { address } = pod.core;
    pod.dropPeers = this.peering.drawDropPeers();
    if (this.peering.outside?.tellsSlots === true) pod.maxDialedPeers = pod.core.outboundSlots;
    this.origins.add(pod.core, { validator, since: this.time.monotonic() });
    this.#cores.set(address, pod.core);
    this.#addresses.set(key, (this.#addresses.get(key) ?? new Set()).add(address));
    this.time.after(this.random.integer(0, 3_000), () => this.startAgent(validator, pod));
    this.visit(validator, pod, this.random.integer(0, 1_000));
  }

  #onPodGone(pod: ValidatorPod): void {
    const { agent } = pod;
    if (!agent) return;
    if (this.random.chance(0.5)) agent.process.kill();
    else agent.process.terminate();
    this.time.after(15_000, () => agent.process.kill());
  }

  /** Starts the kubelet's periodic sync of the pod's mounted files. */
  visit(validator: Validator, pod: ValidatorPod, delay: number): void {
    this.time.after(delay, () => {
      if (validator.pod !== pod) return;
      if (!pod.stuck) void this.#bring(validator.namespace, pod);
      const [low, high] = this.calm ? quickVisits : slowVisits;
      this.visit(validator, pod, this.random.integer(low, high));
    });
  }

  async #bring(namespace: string, pod: ValidatorPod): Promise<void> {
    const behind = !this.calm && this.random.chance(isBehind) ? this.random.integer(...lateness) : 0;
    const copy = await this.cluster
      .past(behind)
      .get<KubeObject & { readonly data?: Readonly<Record<string, string>> }>(
        { ...peersObjects.configMap, namespace },
        this.call,
      )
      .catch(() => undefined);
    const { data } = copy ?? {};
    if (pod.agent) pod.agent.mount.bring(data);
    else swapMount(pod, data, this.time.monotonic());
  }

  /** Core's own tick may come between the drop and the dial of an undo (seen with v27.1.0), but not twice in a row. */
  #onDrop(pod: ValidatorPod, drop: RecordedDrop): void {
    const { agent, core } = pod;
    const { address, other } = drop.connection;
    const mayRace =
      agent !== undefined &&
      this.droppedPeerRules.mayUndo(agent, other) &&
      core.drops.at(-2)?.connection.other !== other;
    this.dropRules.dropped(pod, drop);
    if (!mayRace || !this.random.chance(0.5)) return;
    this.trace.add(core.key, `dials ${address} by itself`);
    this.cluster.network.connect(core, address);
  }

  #onConnect(agent: SimulatedAgent, validator: Validator, pod: ValidatorPod, address: string): void {
    const own = this.#addresses.get(`${validator.namespace}/${validator.name}`) ?? new Set();
    const { ageSeconds } = agent.status().discovery;
    // The agent decided on this dial at its last `/info` request.
    const decided = pod.core.requests.findLast(({ target }) => target === "/info")?.at ?? 0;
    const fresh = ageSeconds !== null && ageSeconds < 50 && agent.process.syncedAt < decided;
    this.trace.add(agent.process.name, `dials ${address}`);
    const other = this.#cores.get(address);
    const isListed = other !== undefined && (this.origins.isValidator(other) || this.peering.isStatic(other));
    const isSearch = this.roomRules.isSearch(agent, pod, address);
    if (isListed) this.roomRules.dialing(agent, pod, other);
    else if (this.droppedPeerRules.dialing(agent, pod, address, isSearch) || isSearch) return;
    if (this.dropRules.offersUnseen(agent, address)) return;
    this.#coreRules.connecting(agent.process.name, pod.core, own, address, fresh);
    this.sourceRules.dialing(agent, pod, address, this.#cores.has(address));
  }
}

/** Draws a fault for a running pod; undefined if no pod is running. */
export function faultOfPod(draw: (world: Simulation, pod: ValidatorPod, name: string) => Fault) {
  return (world: Simulation): Fault | undefined => {
    const running = world.cluster.running();
    if (running.length === 0) return undefined;
    const { pod, validator } = world.random.pick(running);
    return draw(world, pod, validator.name);
  };
}
