import { Applier } from "../../agent/apply/Applier.ts";
import { parseAgentSettings } from "../../agent/agentSettings.ts";
import { knownPassphrases } from "../../lib/contract/networks.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import { CoreDatabase } from "../core/fake/CoreDatabase.ts";
import { CoreModel, type CoreModelOptions } from "../core/fake/CoreModel.ts";
import { FakeNetwork } from "../core/fake/FakeNetwork.ts";
import { ModelCoreApi } from "../core/fake/ModelCoreApi.ts";
import { ModelProbe } from "../core/fake/ModelProbe.ts";
import { ProcessClock } from "../time/ProcessClock.ts";
import { SeededRandom } from "../time/SeededRandom.ts";
import { VirtualClock } from "../time/VirtualClock.ts";
import { makeValidator } from "../fixtures/makeValidator.ts";

const passphrase = knownPassphrases.get("testnet") ?? "";
const nothing = (): void => undefined;
const log = { debug: nothing, info: nothing, warn: nothing, error: nothing };
const metrics = {
  reloaded: nothing,
  dialed: nothing,
  dropped: nothing,
  confirmed: nothing,
  reconciled: nothing,
};
const unreachable = 5;

/** When the parts of one validator start. */
export interface PodStart {
  /** Milliseconds. */
  readonly coreAt: number;
  /** From Core's start to its agent's. */
  readonly agentAfter: number;
  /** From Core's start until all agents have a list that contains it. */
  readonly listedAfter: number;
  readonly namespace?: string;
  readonly core?: Partial<CoreModelOptions>;
}

export interface StartingValidatorsOptions {
  readonly pods: readonly PodStart[];
  /** The ledger that all start with; 1 for a new network. */
  readonly ledger: number;
  /** Also lists five addresses that never answer and one Core of another passphrase. */
  readonly strangers: boolean;
  readonly seed: number;
  /** Further variables of each agent. */
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Validators that all start with empty peer tables at addresses that no Core knows, each with the product's applier, in
 * simulated time. Discovery and publishing are replaced by a list that grows with each start.
 */
export class StartingValidators {
  readonly time: VirtualClock;
  readonly cores: readonly CoreModel[];
  readonly network: FakeNetwork;
  readonly #clock: ProcessClock;
  readonly #random: SeededRandom;
  readonly #options: StartingValidatorsOptions;
  readonly #ending = new AbortController();
  readonly #appliers: Applier[] = [];
  #listed: Peer[] = [];

  constructor(options: StartingValidatorsOptions) {
    const random = new SeededRandom(options.seed);
    this.#options = options;
    this.#random = random;
    this.time = new VirtualClock(random.fork());
    this.#clock = new ProcessClock(this.time, { speed: 1, wallOffset: 0 });
    this.network = new FakeNetwork({ random: random.fork() });
    this.cores = options.pods.map((_pod, index) => this.#core(index));
    if (options.strangers) this.#addStrangers();
    for (const [index, core] of this.cores.entries()) this.#plan(index, core);
  }

  /** Milliseconds at which the last Core starts. */
  get lastStart(): number {
    return Math.max(...this.#options.pods.map(({ coreAt }) => coreAt));
  }

  /** Those of these Cores that the first one reaches through them, itself included. */
  component(among = this.cores): ReadonlySet<CoreModel> {
    const found = new Set(among.slice(0, 1));
    for (const core of found)
      for (const { other } of this.network.connectionsOf(core)) if (among.includes(other)) found.add(other);
    return found;
  }

  /** When the Core's last ledger closed; undefined if none has closed since the start. */
  closedAt({ database }: CoreModel): number | undefined {
    return database.ledger > this.#options.ledger ? database.closedAt : undefined;
  }

  /** Starts a Core that has no agent. */
  startCore(options: Pick<CoreModelOptions, "address" | "name"> & Partial<CoreModelOptions>): CoreModel {
    const core = new CoreModel({ clock: this.#clock, network: this.network, passphrase, ...options });
    core.start();
    return core;
  }

  end(): void {
    this.#ending.abort();
  }

  #core(index: number): CoreModel {
    const { name, peerString: address } = makeValidator(index + 1);
    const database = new CoreDatabase();
    database.ledger = this.#options.ledger;
    if (database.ledger > 1) database.closedAt = -60_000;
    return new CoreModel({
      clock: this.#clock,
      network: this.network,
      name,
      address,
      passphrase,
      database,
      ...this.#options.pods[index]?.core,
    });
  }

  #addStrangers(): void {
    const first = this.cores.length + 1;
    for (let index = first; index <= first + unreachable; index += 1) this.#listed.push(makeValidator(index));
    const { name, peerString: address } = makeValidator(first);
    this.startCore({ name, address, passphrase: "Nobody's Network ; 1999" });
  }

  #plan(index: number, core: CoreModel): void {
    const {
      agentAfter,
      coreAt,
      listedAfter,
      namespace = "validators",
    } = this.#options.pods[index] ?? {
      coreAt: 0,
      agentAfter: 0,
      listedAfter: 0,
    };
    const peer = makeValidator(index + 1, { namespace });
    this.time.after(coreAt, () => core.start());
    this.time.after(coreAt + listedAfter, () => this.#list(peer));
    this.time.after(coreAt + agentAfter, () => {
      const applier = this.#applier(peer, core);
      this.#appliers.push(applier);
      void applier.run(this.#ending.signal).catch(nothing);
    });
  }

  #list(peer: Peer): void {
    this.#listed = [...this.#listed, peer];
    for (const applier of this.#appliers) applier.notify();
  }

  #applier({ ip, name, namespace }: Peer, core: CoreModel): Applier {
    return new Applier({
      core: new ModelCoreApi(core),
      probe: new ModelProbe(this.network, core),
      selection: {
        choose: () => ({
          source: "picture",
          reason: "its answer is up to date",
          peers: this.#listed,
          hash: String(this.#listed.length),
          since: 0,
        }),
        changesIn: () => Infinity,
        differsFor: () => 0,
      },
      mounted: { present: () => undefined },
      clock: this.#clock,
      random: this.#random.fork(),
      log,
      metrics,
      settings: parseAgentSettings({
        POD_NAME: `${name}-0`,
        POD_NAMESPACE: namespace,
        POD_UID: name,
        POD_IP: ip,
        ...this.#options.environment,
      }),
    });
  }
}
