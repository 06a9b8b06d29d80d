import { knownPassphrases } from "../../lib/contract/networks.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { majority } from "./fake/Consensus.ts";
import { FakeCore, type FakeCoreOptions } from "./fake/FakeCore.ts";
import { FakeNetwork } from "./fake/FakeNetwork.ts";

/** A request to a Core, and the Core's state at that moment. */
export interface CoreRequest {
  /** Path and query. */
  readonly target: string;
  readonly state: string;
  /** The ledger number. */
  readonly ledger: number;
  /** Seconds. */
  readonly ledgerAgeSeconds: number;
  readonly authenticatedPeers: number;
  /** Something that Core logs an error for, or that stalls it. */
  readonly complaint?: string;
}

/** A validator's fake or real Core in a LocalCluster. */
export interface LocalCore {
  /** `ip:port` for peers. */
  readonly address: string;
  /** The admin HTTP port on 127.0.0.1. */
  readonly port: number;
  /** Includes at least the config-reload and connect requests. */
  readonly requests: readonly CoreRequest[];
  /** Addresses of the peers that it has authenticated, from either side; none while it is stopped. */
  connected(): Promise<readonly string[]>;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Makes the Cores of one network. */
export interface LocalCores<Core extends LocalCore> {
  /** Creates and starts a Core for this pod. */
  make(pod: string): Promise<Core>;
}

/** A fake Core in a LocalCluster. */
export class LocalFakeCore extends FakeCore implements LocalCore {
  readonly #options: FakeCoreOptions;

  constructor(options: FakeCoreOptions) {
    super(options);
    this.#options = options;
  }

  get address(): string {
    return this.#options.address;
  }

  get requests(): readonly CoreRequest[] {
    return this.model.requests;
  }

  async connected(): Promise<readonly string[]> {
    return this.#options.network.connectionsOf(this.model).map(({ address }) => address);
  }
}

/** Fake Cores on one fake network, each with its own address, on which nothing listens. */
export class FakeCores implements LocalCores<LocalFakeCore> {
  readonly #network = new FakeNetwork({ quorum: majority });
  readonly #passphrase: string;
  #addresses = 0;

  constructor(passphrase = knownPassphrases.get("testnet") ?? "") {
    this.#passphrase = passphrase;
  }

  async make(pod: string): Promise<LocalFakeCore> {
    this.#addresses += 1;
    const core = new LocalFakeCore({
      clock: systemClock,
      network: this.#network,
      name: pod,
      address: `10.244.0.${this.#addresses + 10}:11625`,
      passphrase: this.#passphrase,
    });
    await core.start();
    return core;
  }
}
