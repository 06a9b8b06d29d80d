import type { Clock } from "../../../lib/runtime/Clock.ts";
import { CoreDatabase } from "../../../testkit/core/fake/CoreDatabase.ts";
import { CoreModel, type CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { usualNetwork } from "./SimulatedNetwork.ts";
import type { TwinNetwork } from "./TwinNetwork.ts";
import { keyOf, type Validator, validatorNames } from "./Validator.ts";
import type { Fault } from "./Fault.ts";

/** The namespace whose validators need the one outside. Those of the other namespace have a quorum of their own. */
const home = "east";

/** Core tells no caller of an address in it. */
export const privateRange = "172.16";

const outsideName = "outside";

/** Probability that two idle watchers and a relay fill all slots, so that a sibling takes a drop. */
const hasTightSlots = 0.3;

interface OutsideQuorumOptions {
  readonly random: SeededRandom;
  readonly network: TwinNetwork;
  readonly clock: Clock;
}

/**
 * A validator outside the cluster, and the configuration of the Cores that need it. Their KNOWN_PEERS hold that
 * validator or a relay, and up to two idle watchers. Those are at most three, so Core alone dials them all.
 */
export class OutsideQuorum {
  /** The validator or its relay. */
  readonly path: CoreModel;
  /** The agents of Cores with fewer than eight slots have a MAX_DIALED_PEERS to match. */
  readonly tellsSlots: boolean;
  readonly #options: OutsideQuorumOptions;
  readonly #cores: CoreModel[] = [];
  readonly #validator: CoreModel;
  readonly #configuration: Partial<CoreModelOptions>;
  /** Probability that a new pod has no database. */
  readonly #losesDatabase: number;
  /** Each validator also needs the first of its namespace. */
  readonly #needsSibling: boolean;

  constructor(options: OutsideQuorumOptions) {
    const { network, random } = options;
    this.#options = options;
    network.keepTwinsIn(new FakeNetwork({ random: random.fork() }));
    this.#validator = this.#start(outsideName, outsideName);
    const isTight = random.chance(hasTightSlots);
    this.path = isTight || random.chance(0.3) ? this.#start("relay", outsideName) : this.#validator;
    // With transactions, the idle watchers bring more messages than the path.
    const rate = random.chance(0.4) ? 2.5 : 0;
    const idleCount = isTight ? 2 : random.pick([0, 1, 2, 2]);
    const idle = ["idle-1", "idle-2"].slice(0, idleCount).map((name) => this.#start(name, "absent", rate));
    const known = [...idle, this.path];
    this.#configuration = {
      knownPeers: known.map(({ address }) => address),
      outboundSlots: isTight ? 3 : random.pick([3, 4, 8, 8, 8]),
      ...(random.chance(0.3) && { preferredKeys: [random.pick(known).key] }),
    };
    this.#losesDatabase = random.pick([0, 0.5, 1]);
    this.#needsSibling = random.chance(0.2);
    this.tellsSlots = random.chance(0.5);
    this.#connectRelay();
  }

  /** The configuration of a new pod's Core. */
  configure(validator: Validator): Partial<CoreModelOptions> {
    if (validator.namespace !== home || validator.watches) return {};
    const siblings = this.#needsSibling ? validatorNames.slice(0, 1) : [];
    const names = [validator.name, ...siblings].map((name) => keyOf({ namespace: home, name }));
    const members = [...new Set([...names, outsideName])];
    const kept = this.#options.random.chance(this.#losesDatabase) ? undefined : validator.core?.database;
    return {
      ...this.#configuration,
      quorumMember: false,
      quorumSet: { threshold: members.length, members },
      database: kept ?? new CoreDatabase(),
    };
  }

  /** Sometimes the validator stops just after an agent has made room. To that agent, its drop has stopped the ledgers. */
  drawAfterDrop(): Fault | undefined {
    return this.#options.random.chance(0.3) ? this.restart(this.#validator, 50_000) : undefined;
  }

  /** Restarts a Core outside the cluster, at once or after a few seconds. */
  drawRestart(): Fault {
    const { random } = this.#options;
    const core = random.chance(0.7) ? this.path : random.pick(this.#cores);
    return this.restart(core, random.pick([200, 10_000]));
  }

  /** `longest`: the most milliseconds for which the Core is down. */
  restart(core: CoreModel, longest: number): Fault {
    const start = (): void => {
      if (!core.running) core.start();
      this.#connectRelay();
    };
    return { what: `${core.key} restarts`, begin: () => core.stop(), end: start, longest };
  }

  startAll(): void {
    for (const core of this.#cores) if (!core.running) core.start();
    this.#connectRelay();
  }

  #connectRelay(): void {
    if (this.path !== this.#validator) this.#options.network.connectBoth(this.path, this.#validator.address);
  }

  #start(name: string, trusted: string, transactionsPerSecond = 0): CoreModel {
    const { clock, network, random } = this.#options;
    const range = random.chance(0.3) ? privateRange : "198.18";
    const core = new CoreModel({
      clock,
      network,
      name,
      address: `${range}.1.${this.#cores.length + 1}:11625`,
      passphrase: usualNetwork.passphrase,
      passive: true,
      transactionsPerSecond,
      quorumMember: false,
      quorumSet: { threshold: 1, members: [trusted] },
    });
    this.#cores.push(core);
    core.start();
    return core;
  }
}
