import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import type { LocalCores } from "../LocalCore.ts";
import { type CoreIdentity, makeCoreIdentity } from "./coreConfiguration.ts";
import { RealCore } from "./RealCore.ts";
import { freePort } from "../../network/freePort.ts";
import { Host } from "./Host.ts";

export interface RealCoresOptions {
  readonly binary: string;
  readonly directory: string;
  /** The pods whose Cores have to agree. */
  readonly quorum: readonly string[];
  /** The percentage of the quorum set that must agree. Defaults to two thirds. */
  readonly thresholdPercent?: number;
  /** The number of ledgers whose consensus each Core can send to peers. Defaults to 100. */
  readonly remembers?: number;
  /** Whether the recorder accepts config-reloads on behalf of each Core. */
  readonly acceptsReloads?: boolean;
  /** The local address at which the Cores are listed. Defaults to loopback. */
  readonly host?: string;
}

/**
 * Real Cores on a private loopback network. They use testnet's passphrase to match their StellarNodes, but know no
 * testnet peers.
 */
export class RealCores implements LocalCores<RealCore> {
  readonly #options: RealCoresOptions;
  readonly #quorum: ReadonlyMap<string, CoreIdentity>;

  private constructor(options: RealCoresOptions) {
    this.#options = options;
    this.#quorum = new Map(options.quorum.map((pod) => [pod, makeCoreIdentity(pod)]));
  }

  static async open(options: RealCoresOptions): Promise<RealCores> {
    await mkdir(options.directory, { recursive: true });
    return new RealCores(options);
  }

  async make(pod: string): Promise<RealCore> {
    const core = await this.create(pod);
    await core.start();
    return core;
  }

  /** Creates a Core without starting it. Set `passphrase` to put it on a different network. */
  async create(pod: string, passphrase = knownPassphrases.get("testnet") ?? ""): Promise<RealCore> {
    const { acceptsReloads = false, binary, directory, host, remembers, thresholdPercent } = this.#options;
    return RealCore.create({
      binary,
      directory: join(directory, pod),
      host: new Host(host),
      recorder: { port: await freePort(), acceptsReloads },
      configuration: {
        identity: this.#quorum.get(pod) ?? makeCoreIdentity(pod),
        quorum: [...this.#quorum.values()],
        ...(thresholdPercent !== undefined && { thresholdPercent }),
        ...(remembers !== undefined && { remembers }),
        passphrase,
        httpPort: await freePort(),
        peerPort: await freePort(),
      },
    });
  }
}
