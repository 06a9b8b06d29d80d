import { appendFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { knownPassphrases } from "../../../../lib/contract/networks.ts";
import { type CoreIdentity, makeCoreIdentity } from "../../../../testkit/core/real/coreConfiguration.ts";
import { Cluster, namespaces } from "./Cluster.ts";
import type { Host } from "./Host.ts";
import { type CoreSettings, HostedCore, peerPort } from "./HostedCore.ts";
import { Outsider } from "./Outsider.ts";
import { ranges, type Router } from "./Router.ts";
import { type Agents, type StableAddresses, ValidatorPod } from "./ValidatorPod.ts";

/** Testnet's, to match the StellarNodes. No Core here can reach testnet. */
export const passphrase = knownPassphrases.get("testnet") ?? "";

/** Follows a quorum that does not exist. Such a Core holds a slot like any other, for a third of the processor time. */
export const idle = { quorum: [makeCoreIdentity("absent")] };

export interface WorldOptions {
  /** From 1 to 255: the third byte of its addresses. */
  readonly number: number;
  /** Which repetition of its scenario it is, from 0. */
  readonly run: number;
  readonly router: Router;
  /** The paths of stellar-core and of the bundled agent. */
  readonly binary: string;
  readonly agent: string;
  readonly directory: string;
  readonly signal: AbortSignal;
}

type Quorum = Pick<CoreSettings, "quorum" | "thresholdPercent">;

type Sibling = StableAddresses & CoreIdentity;

export interface Fleet {
  readonly count: number;
  /** The agents' DROP_PEERS; undefined for Core alone. */
  readonly agents: Agents["dropPeers"] | undefined;
  /** Whether the StellarNodes advertise their ClusterIPs. */
  readonly advertised?: boolean;
  /** Cores that accept calls. Each validator has them all in KNOWN_PEERS. Only the first relays consensus. */
  readonly publicPeers?: number;
  /** A validator outside the cluster, without which the quorum closes no ledger. */
  readonly needs?: CoreIdentity;
  /** A validator's own settings. Its `knownPeers` are added to the public peers. */
  readonly configure: (siblings: readonly Sibling[], publicPeers: readonly string[]) => Partial<CoreSettings>;
}

export function atClusterIp({ clusterIp }: StableAddresses): string {
  return `${clusterIp}:${peerPort}`;
}

/** One run of one side of a scenario: validators in pods, and Cores that represent the public network. */
export class World {
  readonly run: number;
  readonly validators: ValidatorPod[] = [];
  readonly #options: WorldOptions;
  readonly #hosts: Host[] = [];
  readonly #ending = new AbortController();
  readonly #signal: AbortSignal;
  #addresses = 0;
  #members = 0;
  #agents: Agents | undefined;
  #quorum: Quorum = { quorum: [] };

  constructor(options: WorldOptions) {
    this.run = options.run;
    this.#options = options;
    this.#signal = AbortSignal.any([options.signal, this.#ending.signal]);
  }

  /** Starts the public peers, and schedules the validators' pods, in which nothing runs yet. */
  async populate(fleet: Fleet): Promise<void> {
    const { agent: program, directory } = this.#options;
    await mkdir(directory, { recursive: true });
    const members = this.#makeMembers("v", fleet.count);
    this.#quorum = fleet.needs
      ? { quorum: [...members, fleet.needs], thresholdPercent: 100 }
      : { quorum: members };
    const publicPeers: string[] = [];
    for (let index = 1; index <= (fleet.publicPeers ?? 0); index += 1)
      publicPeers.push((await this.startPublicPeer(`public${index}`, index === 1 ? {} : idle)).address);
    this.#agents = fleet.agents && {
      program,
      cluster: await Cluster.open(directory),
      dropPeers: fleet.agents,
    };
    for (const member of members) {
      const own = fleet.configure(
        members.filter((other) => other !== member),
        publicPeers,
      );
      const settings = { ...own, knownPeers: [...publicPeers, ...(own.knownPeers ?? [])] };
      this.validators.push(await this.#schedule(member, namespaces.own, settings, fleet.advertised));
    }
  }

  /**
   * After `populate`: schedules validators of another namespace, with the same passphrase and a quorum of their own.
   * All of them trust the first three.
   */
  async addNeighbors(count: number): Promise<readonly ValidatorPod[]> {
    const members = this.#makeMembers("n", count);
    const quorum = members.slice(0, 3);
    const neighbors: ValidatorPod[] = [];
    for (const member of members)
      neighbors.push(await this.#schedule(member, namespaces.neighbors, { quorum }));
    return neighbors;
  }

  /**
   * Prepares a validator outside the cluster that closes ledgers by itself. Without a relay, it accepts calls and makes
   * none. With one, it calls that relay and accepts no calls.
   */
  async addOutsider(identity: CoreIdentity, relay?: HostedCore): Promise<Outsider> {
    const { router } = this.#options;
    const core = await this.#create(identity, {
      quorum: [identity],
      knownPeers: relay ? [relay.address] : [],
    });
    const host = await this.#addHost(relay ? ranges.caller : ranges.publicPeer);
    if (relay) await router.allow(host.ip, relay.ip);
    return new Outsider(core, host, router);
  }

  /** Starts a watcher that accepts calls and makes none. */
  async startPublicPeer(name: string, settings: Partial<CoreSettings> = {}): Promise<HostedCore> {
    const core = await this.#create(makeCoreIdentity(name), { watcher: true, ...settings });
    core.start(await this.#addHost(ranges.publicPeer));
    return core;
  }

  /**
   * Starts a Core that calls every validator that it is not connected to, and accepts no calls. Without an inbound
   * peer, a Core fills only three outbound slots (availableOutboundAuthenticatedSlots, v27.1.0). With an identity it
   * votes. Resolves with a function that stops it.
   */
  async startCaller(identity?: CoreIdentity): Promise<() => Promise<void>> {
    const core = await this.#create(identity ?? makeCoreIdentity("caller"), { watcher: !identity });
    const host = await this.#addHost(ranges.caller);
    core.start(host);
    const stopping = new AbortController();
    const call = async (): Promise<void> => {
      for (; !stopping.signal.aborted; await this.pass(2)) {
        const { outbound } = await core.peers();
        for (const validator of this.validators)
          if (validator.ip && !outbound.some(({ id }) => id === validator.core.key))
            await core.dial(`${validator.ip}:${peerPort}`).catch(() => undefined);
      }
    };
    call().catch(() => undefined);
    return async () => {
      stopping.abort();
      await host.stop();
    };
  }

  /** Adds a line to the world's log, with a time like those in the logs of Cores and agents. */
  note(line: string): void {
    appendFileSync(join(this.#options.directory, "world.log"), `${new Date().toISOString()} ${line}\n`);
  }

  async pass(seconds: number): Promise<void> {
    await delay(seconds * 1_000, undefined, { signal: this.#signal });
  }

  /** The seconds until `check` is true, or Infinity if it is not within `limit` seconds. Polls often at first. */
  async time(what: string, limit: number, check: () => Promise<boolean>): Promise<number> {
    const start = performance.now();
    const elapsed = (): number => (performance.now() - start) / 1_000;
    let held = await check();
    for (; !held && elapsed() < limit; held = await check()) await this.pass(elapsed() < 5 ? 0.1 : 0.5);
    this.note(`${what}: ${held ? "after" : "not within"} ${elapsed().toFixed(1)} s`);
    return held ? elapsed() : Infinity;
  }

  /** Waits for something that the scenario presumes, and fails it otherwise. */
  async until(what: string, check: () => Promise<boolean>): Promise<void> {
    const limit = 180;
    if ((await this.time(what, limit, check)) === Infinity) throw new Error(`not within ${limit} s: ${what}`);
  }

  /** Programs that exited unexpectedly. */
  get crashes(): readonly string[] {
    return this.#hosts.flatMap(({ crashes }) => crashes);
  }

  async close(): Promise<void> {
    this.#ending.abort(new Error("the world has ended"));
    await Promise.all(this.#hosts.map((host) => host.kill()));
    await this.#agents?.cluster.close();
  }

  #makeMembers(prefix: string, count: number): readonly Sibling[] {
    const { number } = this.#options;
    const before = this.#members;
    this.#members += count;
    return Array.from({ length: count }, (_, index) => ({
      ...makeCoreIdentity(`${prefix}${index + 1}`),
      clusterIp: `${ranges.service}.${number}.${before + index + 1}`,
      dnsName: `${prefix}${index + 1}-0.world-${number}.test`,
    }));
  }

  async #schedule(
    member: Sibling,
    namespace: string,
    settings: Partial<CoreSettings>,
    advertised = false,
  ): Promise<ValidatorPod> {
    const { directory, router } = this.#options;
    const { name } = member;
    const core = await this.#create(member, settings);
    await this.#agents?.cluster.add({ namespace, name }, advertised ? atClusterIp(member) : undefined);
    const validator = new ValidatorPod({
      ...member,
      namespace,
      core,
      directory: join(directory, name),
      router,
      agents: this.#agents,
      newHost: () => this.#addHost(ranges.pod),
    });
    await validator.schedule();
    return validator;
  }

  #create(identity: CoreIdentity, settings: Partial<CoreSettings>): Promise<HostedCore> {
    const { binary, directory } = this.#options;
    this.#signal.throwIfAborted();
    const all = { identity, passphrase, ...this.#quorum, ...settings };
    return HostedCore.create(binary, join(directory, identity.name), all);
  }

  async #addHost(range: string): Promise<Host> {
    const { number, router } = this.#options;
    this.#addresses += 1;
    const host = await router.addHost(`${range}.${number}.${this.#addresses}`);
    this.#hosts.push(host);
    return host;
  }
}
