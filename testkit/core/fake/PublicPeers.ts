import { CoreModel, type CoreModelOptions } from "./CoreModel.ts";

type Surroundings = Pick<CoreModelOptions, "clock" | "network" | "passphrase">;

/** Running Cores outside the cluster. They are in no quorum set, and have no agent. */
export class PublicPeers {
  readonly cores: CoreModel[] = [];
  readonly #surroundings: Surroundings;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
  }

  /** Starts peers that only answer. Returns their addresses, for a Core's `knownPeers`. */
  start(count: number, differing: Partial<CoreModelOptions> = {}): readonly string[] {
    return Array.from({ length: count }, () => this.#start({ passive: true, ...differing }).address);
  }

  /**
   * Starts a peer that keeps calling these addresses. A Core fills only 3 outbound slots until a peer has called it
   * (OverlayManagerImpl.cpp:816).
   */
  startCaller(addresses: readonly string[]): CoreModel {
    const callsFrom = `198.19.0.${this.cores.length + 1}:11625`;
    return this.#start({ preferredPeers: addresses, outboundSlots: addresses.length, callsFrom });
  }

  #start(differing: Partial<CoreModelOptions>): CoreModel {
    const index = this.cores.length + 1;
    const core = new CoreModel({
      ...this.#surroundings,
      name: `public-${index}`,
      address: `198.18.0.${index}:11625`,
      quorumMember: false,
      ...differing,
    });
    this.cores.push(core);
    core.start();
    return core;
  }
}
