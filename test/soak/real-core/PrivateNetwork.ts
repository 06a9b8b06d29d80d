import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { names } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { openPeersObjects } from "../../../testkit/api/memory/openNamespace.ts";
import { RealCores } from "../../../testkit/core/real/RealCores.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { CoreWatch } from "./CoreWatch.ts";
import { MountedLists } from "../../../testkit/cluster/MountedLists.ts";
import { Validator } from "./Validator.ts";

/** A listed peer that accepts connections and never sends anything. */
class SilentPeer {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #accepted = 0;

  private constructor(port: number, server: Server) {
    this.port = port;
    this.#server = server;
    server.on("connection", (socket) => this.#accept(socket));
  }

  static async open(): Promise<SilentPeer> {
    const port = await freePort();
    const server = createServer();
    await once(server.listen(port, "127.0.0.1"), "listening");
    return new SilentPeer(port, server);
  }

  /** Connections so far. */
  get accepted(): number {
    return this.#accepted;
  }

  async close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #accept(socket: Socket): void {
    this.#accepted += 1;
    this.#sockets.add(socket);
    socket.on("error", () => undefined);
    socket.once("close", () => this.#sockets.delete(socket));
    socket.resume();
  }
}

export interface PrivateNetworkOptions {
  readonly binary: string;
  readonly directory: string;
  /** The members of the quorum set. It uses Core's default threshold. */
  readonly quorum: readonly string[];
  /** Whether config-reloads are accepted on Core's behalf. Otherwise they get Core's own 404. */
  readonly acceptsReloads: boolean;
  /** Number of ledgers whose consensus a Core can share with peers. Defaults to 100. */
  readonly remembers?: number;
}

/** Milliseconds of performance.now(). */
export interface Start {
  /** When the last process was started. */
  readonly at: number;
  /** When the last Core answered. */
  readonly answered: number;
}

/** Core's default (Config::loadQset in src/main/Config.cpp, v27.1.0): 9 of 12, 3 of 4, 3 of 3. */
const thresholdPercent = 67;

/** Poll interval for each Core, in milliseconds. */
const pollInterval = 250;

const namespace = "val";

const { node, slice, endpoint } = objects;

function call(): { readonly signal: AbortSignal } {
  return { signal: AbortSignal.timeout(10_000) };
}

/**
 * Real Cores and their agents on the loopback interface. An in-memory API lists them, as the operator and the
 * provisioner would. Each peer has its own port.
 */
export class PrivateNetwork {
  readonly api = new MemoryApi({ clock: systemClock });
  readonly validators: Validator[] = [];
  readonly silent: SilentPeer[] = [];
  readonly #directory: string;
  readonly #cores: RealCores;
  readonly #watches = new Map<Validator, CoreWatch>();
  readonly #mounted = new MountedLists({ api: this.api, namespace: names.namespace, syncDelay: 1_000 });
  readonly #ending = new AbortController();
  readonly #loops: Promise<unknown>[] = [];

  private constructor(directory: string, cores: RealCores) {
    this.#directory = directory;
    this.#cores = cores;
    this.#run((signal) => this.#mounted.run(signal));
  }

  static async open({ directory, quorum, ...rest }: PrivateNetworkOptions): Promise<PrivateNetwork> {
    const pods = quorum.map((name) => `${name}-0`);
    const cores = await RealCores.open({ ...rest, directory, quorum: pods, thresholdPercent });
    const network = new PrivateNetwork(directory, cores);
    await openPeersObjects(network.api, namespace);
    return network;
  }

  /** Adds a validator with an empty database, without starting or listing it. */
  async add(name: string, passphrase?: string): Promise<Validator> {
    const core = await this.#cores.create(`${name}-0`, passphrase);
    const directory = join(this.#directory, `${name}-0`);
    const validator = new Validator({ name, namespace, api: this.api, core, directory });
    await mkdir(validator.mount.directory, { recursive: true });
    const watch = new CoreWatch(core, pollInterval);
    this.validators.push(validator);
    this.#watches.set(validator, watch);
    this.#mounted.add(validator.mount);
    this.#run((signal) => watch.run(signal));
    return validator;
  }

  /** Returns the watch on a validator's Core. */
  watch(validator: Validator): CoreWatch {
    const watch = this.#watches.get(validator);
    if (!watch) throw new Error(`${validator.name} is of another network`);
    return watch;
  }

  /** Lists the validators at their current addresses, and starts all their Cores and agents at once. */
  async start(validators: readonly Validator[]): Promise<Start> {
    for (const validator of validators) await this.list(validator);
    return this.startUnlisted(validators);
  }

  /** `ip` is in 127.0.0.0/8, where Core listens on every address. Its outbound connections come from 127.0.0.1. */
  async list({ core, name, pod }: Validator, ip?: string): Promise<void> {
    await this.#list(name, core.peerPort, pod, ip);
  }

  async startUnlisted(validators: readonly Validator[]): Promise<Start> {
    const answers = validators.map((validator) => {
      validator.startAgent();
      return validator.core.start();
    });
    const at = performance.now();
    await Promise.all(answers);
    return { at, answered: performance.now() };
  }

  /** Lists a peer that accepts connections and sends nothing. */
  async addSilent(name: string): Promise<SilentPeer> {
    const peer = await SilentPeer.open();
    this.silent.push(peer);
    await this.#list(name, peer.port, `${name}-0`);
    return peer;
  }

  async close(): Promise<void> {
    this.#ending.abort(new Error("the scenario has ended"));
    const stops = this.validators.map((validator) => validator.stop());
    const closes = this.silent.map((peer) => peer.close());
    await Promise.allSettled([...stops, ...closes, ...this.#loops]);
  }

  /** Creates a StellarNode and its Service's slice, as the operator does. Updates the port if Core has moved. */
  async #list(name: string, port: number, pod: string, ip = "127.0.0.1"): Promise<void> {
    const ports = [{ name: "peer", port, protocol: "TCP" }];
    const object = slice(name, [endpoint(ip, { pod, ready: false })], { ports });
    const { apiVersion, kind } = object;
    const reference = { apiVersion, kind, namespace, name: `${name}-x1` };
    const listed = await this.api.get(reference, call()).catch(() => undefined);
    if (listed) {
      await this.api.patch(reference, { type: "merge", body: { ports } }, call());
      return;
    }
    await this.#create(node(name));
    await this.#create(object);
  }

  async #create(object: KubeObject & Readonly<Record<string, unknown>>): Promise<void> {
    await this.api.create<KubeObject>(object, call());
  }

  #run(loop: (signal: AbortSignal) => Promise<void>): void {
    this.#loops.push(loop(this.#ending.signal).catch(() => undefined));
  }
}
