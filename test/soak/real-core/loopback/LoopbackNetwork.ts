import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { RealCores } from "../../../../testkit/core/real/RealCores.ts";
import { freePort } from "../../../../testkit/network/freePort.ts";
import { namespaces } from "../MemoryCluster.ts";
import { PrivateNetwork, type PrivateNetworkOptions } from "../PrivateNetwork.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";
import { CoreWatch } from "./CoreWatch.ts";
import { SilentPeer } from "./SilentPeer.ts";

export interface LoopbackNetworkOptions extends PrivateNetworkOptions {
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

const ip = "127.0.0.1";

/**
 * Real Cores and their agents on the loopback interface, each on ports of its own. It needs no privileges. Every Core
 * is watched, and its agent's requests are recorded.
 */
export class LoopbackNetwork extends PrivateNetwork {
  readonly silent: SilentPeer[] = [];
  readonly #cores: RealCores;
  readonly #watches = new Map<ValidatorPod, CoreWatch>();

  private constructor(options: LoopbackNetworkOptions, cores: RealCores) {
    super(options);
    this.#cores = cores;
  }

  static async open(options: LoopbackNetworkOptions): Promise<LoopbackNetwork> {
    const cores = await RealCores.open({ ...options, thresholdPercent });
    const network = new LoopbackNetwork(options, cores);
    await network.enableAgents({ ip, syncDelayMs: 1_000 }, { RELOAD: "auto", LOOPBACK_PEERS: "true" });
    return network;
  }

  /** Adds a validator with an empty database, without starting or listing it. */
  async add(name: string, passphrase?: string): Promise<ValidatorPod> {
    const core = await this.#cores.create(name, passphrase);
    const validator = this.makeValidator({
      namespace: namespaces.own,
      name,
      core,
      healthPort: await freePort(),
      newHost: () => Promise.resolve(this.own(core.host)),
    });
    await validator.scheduleUnreported();
    const watch = new CoreWatch(core, pollInterval);
    this.validators.push(validator);
    this.#watches.set(validator, watch);
    void watch.run(this.signal);
    return validator;
  }

  /** Returns the watch on a validator's Core. */
  watch(validator: ValidatorPod): CoreWatch {
    const watch = this.#watches.get(validator);
    if (!watch) throw new Error(`${validator.name} is of another network`);
    return watch;
  }

  /** Lists the validators at their current addresses, and starts all their Cores and agents at once. */
  async start(validators: readonly ValidatorPod[]): Promise<Start> {
    for (const validator of validators) await validator.report();
    return this.startUnlisted(validators);
  }

  async startUnlisted(validators: readonly ValidatorPod[]): Promise<Start> {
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
    await this.cluster?.show({ namespace: namespaces.own, name }, { ip, peerPort: peer.port });
    return peer;
  }

  /** Also saves the requests to each Core beside its log. */
  override async close(): Promise<void> {
    await super.close();
    await Promise.all(this.silent.map((peer) => peer.close()));
    for (const { core } of this.validators) {
      await core.stop();
      const lines = core.requests.map((request) =>
        JSON.stringify({ ...request, at: Math.round(request.at) }),
      );
      await writeFile(join(core.directory, "requests"), `${lines.join("\n")}\n`);
    }
  }
}
