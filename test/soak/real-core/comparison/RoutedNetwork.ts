import { appendFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { knownPassphrases } from "../../../../lib/contract/networks.ts";
import { openSlowLink } from "./openSlowLink.ts";
import { Outsider } from "./Outsider.ts";
import { ranges, type Router } from "./Router.ts";
import {
  type CoreConfiguration,
  type CoreIdentity,
  makeCoreIdentity,
} from "../../../../testkit/core/real/coreConfiguration.ts";
import { RealCore } from "../../../../testkit/core/real/RealCore.ts";
import { namespaces } from "../MemoryCluster.ts";
import { PrivateNetwork, type PrivateNetworkOptions } from "../PrivateNetwork.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";
import { RoutedHost, routerAddress } from "./RoutedHost.ts";

/** Testnet's, to match the StellarNodes. No Core here can reach testnet. */
export const passphrase = knownPassphrases.get("testnet") ?? "";

/** Follows a quorum that does not exist. Such a Core holds a slot like any other, for a third of the processor time. */
export const idle = { quorum: [makeCoreIdentity("absent")] };

/** Every Core has an address of its own, so all have the default ports. */
export const peerPort = 11_625;

const [httpPort, healthPort] = [11_626, 11_627];

/** Until the kubelet updates a mounted list. A real one took 60 to 89 s. */
const syncDelayMs = 60_000;

export type CoreSettings = Omit<CoreConfiguration, "httpPort" | "peerPort">;

/** The two addresses of a validator that outlast its pods. */
export interface StableAddresses {
  readonly clusterIp: string;
  /** The pod's name under a headless Service that publishes addresses that are not ready. */
  readonly dnsName: string;
}

export interface RoutedNetworkOptions extends PrivateNetworkOptions {
  /** From 1 to 255: the third byte of its addresses. */
  readonly number: number;
  /** Which repetition of its scenario it is, from 0. */
  readonly run: number;
  readonly router: Router;
}

type Quorum = Pick<CoreSettings, "quorum" | "thresholdPercent">;

type Sibling = StableAddresses & CoreIdentity;

export interface Population {
  readonly count: number;
  /** The agents' DROP_PEERS; undefined for Core alone. */
  readonly agents: "auto" | "dead" | "never" | undefined;
  /** Whether the StellarNodes advertise their ClusterIPs. */
  readonly advertised?: boolean;
  /** Cores that accept calls. Each validator has them all in KNOWN_PEERS. */
  readonly publicPeers?: number;
  /** How many of them follow the validators and relay their messages; one by default. The others are idle. */
  readonly relays?: number;
  /** The quorum set has one more member, whose StellarNode is suspended. */
  readonly hasSuspended?: boolean;
  /** By default, all are in one namespace. */
  readonly namespaceOf?: (index: number) => string;
  /** The API shows no validator until its `report` is called. */
  readonly unreported?: boolean;
  /** A validator outside the cluster, without which the quorum closes no ledger. */
  readonly needs?: CoreIdentity;
  /** A validator's own settings. Its `knownPeers` are added to the public peers. */
  readonly configure: (siblings: readonly Sibling[], publicPeers: readonly string[]) => Partial<CoreSettings>;
}

export interface Caller {
  readonly core: RealCore;
  readonly stop: () => Promise<void>;
}

export function atClusterIp({ clusterIp }: StableAddresses): string {
  return `${clusterIp}:${peerPort}`;
}

/**
 * One run of one side of a comparison: validators whose pods each get a new IP, and Cores that represent the public
 * network. Each host is a network namespace.
 */
export class RoutedNetwork extends PrivateNetwork {
  readonly run: number;
  /** The public peers of `populate` that follow the validators. */
  readonly relays: RealCore[] = [];
  readonly #options: RoutedNetworkOptions;
  #addresses = 0;
  #members = 0;
  #quorum: Quorum = { quorum: [] };

  constructor(options: RoutedNetworkOptions) {
    super(options);
    this.run = options.run;
    this.#options = options;
  }

  /** Starts the public peers, and schedules the validators' pods, in which nothing runs yet. */
  async populate(population: Population): Promise<void> {
    await mkdir(this.#options.directory, { recursive: true });
    const members = this.#makeMembers("v", population.count);
    const suspended = population.hasSuspended ? [makeCoreIdentity("suspended")] : [];
    const quorum = [...members, ...suspended];
    this.#quorum = population.needs
      ? { quorum: [...quorum, population.needs], thresholdPercent: 100 }
      : { quorum };
    const publicPeers = await this.#startPublicPeers(population);
    if (population.agents)
      await this.enableAgents({ ip: routerAddress, syncDelayMs }, { DROP_PEERS: population.agents });
    for (const { name } of suspended) await this.cluster?.addSuspended({ name, namespace: namespaces.own });
    for (const [index, member] of members.entries()) {
      const own = population.configure(
        members.filter((other) => other !== member),
        publicPeers,
      );
      const settings = { ...own, knownPeers: [...publicPeers, ...(own.knownPeers ?? [])] };
      const namespace = population.namespaceOf?.(index) ?? namespaces.own;
      this.validators.push(await this.#schedule(member, namespace, settings, population));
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
  async addOutsider(
    identity: CoreIdentity,
    { isPrivate = false, relay }: { readonly isPrivate?: boolean; readonly relay?: RealCore } = {},
  ): Promise<Outsider> {
    const { router } = this.#options;
    const core = await this.#create(identity, {
      quorum: [identity],
      knownPeers: relay ? [relay.address] : [],
    });
    const range = isPrivate ? ranges.privatePeer : ranges.publicPeer;
    const host = await this.#addHost(relay ? ranges.caller : range);
    if (relay) await router.allow(host.ip, relay.host.ip);
    return new Outsider(core, host, router);
  }

  /** Starts a watcher that accepts calls and makes none. */
  async startPublicPeer(name: string, settings: Partial<CoreSettings> = {}): Promise<RealCore> {
    const core = await this.#create(makeCoreIdentity(name), { watcher: true, ...settings });
    core.launch(await this.#addHost(ranges.publicPeer));
    return core;
  }

  /**
   * Starts a Core that calls every validator that it is not connected to, and accepts no calls. Without an inbound
   * peer, a Core fills only three outbound slots (availableOutboundAuthenticatedSlots, v27.1.0). With an identity it
   * votes.
   */
  async startCaller(identity?: CoreIdentity): Promise<Caller> {
    const core = await this.#create(identity ?? makeCoreIdentity("caller"), { watcher: !identity });
    const host = await this.#addHost(ranges.caller);
    core.launch(host);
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
    const stop = async (): Promise<void> => {
      stopping.abort();
      await host.stop();
    };
    return { core, stop };
  }

  /** Starts a watcher that calls one running Core over a slow link, and accepts no calls. */
  async startDistantCaller(
    name: string,
    quorum: Quorum,
    called: RealCore,
    roundTripMs: number,
  ): Promise<void> {
    const ip = this.#nextAddress(ranges.caller);
    await this.#options.router.addAddress(ip);
    const target = { host: called.host.ip, port: peerPort };
    const link = await openSlowLink({ ip, target, roundTripMs, signal: this.signal });
    const core = await this.#create(makeCoreIdentity(name), { watcher: true, ...quorum });
    core.launch(await this.#addHost(ranges.caller));
    await this.until(`${name} answers`, async () => (await core.info()).ledger > 0);
    await core.dial(link);
    await this.until(`${name} is connected`, () => called.hasPeer(core));
  }

  /** The current pods of two groups can't reach each other until `act` settles. All still reach the API. */
  async partition(
    one: readonly ValidatorPod[],
    other: readonly ValidatorPod[],
    act: () => Promise<void>,
  ): Promise<void> {
    const ips = (group: readonly ValidatorPod[]): readonly string[] => group.map(({ host }) => host.ip);
    await this.#options.router.partition(ips(one), ips(other), act);
    this.note("the partition ends");
  }

  /** The validator's current pod can no longer call other pods. */
  async forbidCalls({ host }: ValidatorPod): Promise<void> {
    await this.#options.router.forbidCalls(host.ip);
  }

  /** The validator's node is lost: the pod's sockets never close, and the API shows it until the next is scheduled. */
  async loseNode(validator: ValidatorPod): Promise<void> {
    const host = validator.abandon();
    if (!(host instanceof RoutedHost)) throw new Error(`${validator.name} is of another network`);
    await host.vanish();
  }

  /** Adds a line to the network's log, with a time like those in the logs of Cores and agents. */
  note(line: string): void {
    appendFileSync(join(this.#options.directory, "network.log"), `${new Date().toISOString()} ${line}\n`);
  }

  async pass(seconds: number): Promise<void> {
    await delay(seconds * 1_000, undefined, { signal: this.signal });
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

  /** Resolves with their addresses. */
  async #startPublicPeers({ publicPeers = 0, relays = 1 }: Population): Promise<readonly string[]> {
    const addresses: string[] = [];
    for (let index = 1; index <= publicPeers; index += 1) {
      const core = await this.startPublicPeer(`public${index}`, index <= relays ? {} : idle);
      if (index <= relays) this.relays.push(core);
      addresses.push(core.address);
    }
    return addresses;
  }

  #makeMembers(prefix: string, count: number): readonly Sibling[] {
    const { number } = this.#options;
    const before = this.#members;
    this.#members += count;
    return Array.from({ length: count }, (_, index) => ({
      ...makeCoreIdentity(`${prefix}${index + 1}`),
      clusterIp: `${ranges.service}.${number}.${before + index + 1}`,
      dnsName: `${prefix}${index + 1}-0.network-${number}.test`,
    }));
  }

  async #schedule(
    member: Sibling,
    namespace: string,
    settings: Partial<CoreSettings>,
    { advertised, unreported }: Pick<Population, "advertised" | "unreported"> = {},
  ): Promise<ValidatorPod> {
    const { router } = this.#options;
    const { clusterIp, dnsName, name } = member;
    const validator = this.makeValidator({
      namespace,
      name,
      ...(advertised && { advertise: atClusterIp(member) }),
      core: await this.#create(member, settings),
      healthPort,
      newHost: () => this.#addHost(ranges.pod),
      route: async (ip) =>
        void (await Promise.all([router.forward(clusterIp, ip), router.name(dnsName, ip)])),
    });
    await (unreported ? validator.scheduleUnreported() : validator.schedule());
    return validator;
  }

  #create(identity: CoreIdentity, settings: Partial<CoreSettings>): Promise<RealCore> {
    const { binary, directory } = this.#options;
    this.signal.throwIfAborted();
    const ports = { httpPort, peerPort, publicHttp: true };
    const configuration = { identity, passphrase, ...this.#quorum, ...settings, ...ports };
    return RealCore.create({ binary, directory: join(directory, identity.name), configuration });
  }

  async #addHost(range: string): Promise<RoutedHost> {
    return this.own(await this.#options.router.addHost(this.#nextAddress(range)));
  }

  #nextAddress(range: string): string {
    this.#addresses += 1;
    return `${range}.${this.#options.number}.${this.#addresses}`;
  }
}
