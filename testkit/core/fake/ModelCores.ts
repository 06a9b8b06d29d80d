import { VirtualClock } from "../../time/VirtualClock.ts";
import { CoreModel, type CoreModelOptions } from "./CoreModel.ts";
import { FakeNetwork, type FakeNetworkOptions } from "./FakeNetwork.ts";

/** Cores c1, c2 … without HTTP on one network, with a virtual clock. */
export class ModelCores {
  readonly clock = new VirtualClock();
  readonly network: FakeNetwork;
  #count = 0;

  constructor(options: FakeNetworkOptions = {}) {
    this.network = new FakeNetwork(options);
  }

  /** A stopped Core. */
  make(differing: Partial<CoreModelOptions> = {}): CoreModel {
    const { clock, network } = this;
    const index = (this.#count += 1);
    const address = `10.0.0.${index}:11625`;
    return new CoreModel({ clock, network, name: `c${index}`, address, passphrase: "p", ...differing });
  }

  start(differing: Partial<CoreModelOptions> = {}): CoreModel {
    const core = this.make(differing);
    core.start();
    return core;
  }

  startMany(count: number, differing: Partial<CoreModelOptions> = {}): CoreModel[] {
    const cores = Array.from({ length: count }, () => this.make(differing));
    for (const core of cores) core.start();
    return cores;
  }

  /** Two Cores that have been connected for a minute and tick at different times. */
  async startPair(): Promise<readonly [CoreModel, CoreModel]> {
    const a = this.start();
    await this.clock.advance(1_200);
    const b = this.start();
    this.network.connect(a, b.address);
    await this.clock.advance(60_000);
    return [a, b];
  }

  /** Connects each Core to the next. */
  chain(cores: readonly CoreModel[]): void {
    for (const [index, core] of cores.entries()) {
      const next = cores[index + 1];
      if (next) this.network.connect(core, next.address);
    }
  }

  /** The names of the Core's authenticated peers, sorted. */
  peersOf(core: CoreModel): readonly string[] {
    return this.network
      .connectionsOf(core)
      .map(({ other }) => other.options.name)
      .sort();
  }

  /** The pending peers as in `/peers`, inbound ones with an arrow in front. */
  pendingOf(core: CoreModel): readonly string[] {
    return this.network
      .pendingOf(core)
      .map(({ address, direction }) => (direction === "inbound" ? `< ${address}` : address));
  }

  /** Seconds until the condition holds, checked every 10 ms. */
  async until(holds: () => boolean, most = 120): Promise<number> {
    const from = this.clock.monotonic();
    while (!holds()) {
      if (this.clock.monotonic() - from > most * 1_000) throw new Error(`not within ${most} s`);
      this.clock.leap(10);
    }
    return (this.clock.monotonic() - from) / 1_000;
  }
}
