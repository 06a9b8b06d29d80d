import type { RequestAudit } from "./RequestAudit.ts";
import { Findings } from "./Findings.ts";
import type { NetworkView } from "./NetworkView.ts";
import { LoopbackNetwork, type LoopbackNetworkOptions, type Start } from "./LoopbackNetwork.ts";
import { Progress } from "../Progress.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";
import type { PrivateNetworkOptions } from "../PrivateNetwork.ts";

export interface ScenarioRunOptions extends PrivateNetworkOptions {
  /** The scenario's name. */
  readonly name: string;
  readonly write: (line: string) => void;
}

interface NetworkShape extends Pick<LoopbackNetworkOptions, "acceptsReloads" | "remembers"> {
  /** Number of validators. All are in the quorum set. */
  readonly count: number;
}

/** Milliseconds. */
const healthyWithin = 120_000;

/** One run of a scenario: its findings, and the steps that all share, such as opening a network and starting Cores. */
export class ScenarioRun {
  readonly progress: Progress;
  readonly find: Findings;
  readonly #options: ScenarioRunOptions;
  readonly #networks: LoopbackNetwork[] = [];

  constructor(options: ScenarioRunOptions) {
    this.#options = options;
    this.progress = new Progress(options.write, options.signal);
    this.find = new Findings(this.progress.say);
  }

  /** A network whose Cores have empty databases and do not run yet. */
  async open({ count, ...rest }: NetworkShape): Promise<LoopbackNetwork> {
    const quorum = Array.from({ length: count }, (_, index) => `v${String(index + 1).padStart(2, "0")}`);
    const network = await LoopbackNetwork.open({ ...this.#options, quorum, ...rest });
    this.#networks.push(network);
    const create = async (): Promise<void> => {
      for (const name of quorum) await network.add(name);
    };
    await this.progress.during(
      "databases are made",
      create,
      () => `(${network.validators.length} of ${count})`,
    );
    return network;
  }

  /** Starts these validators, or all, at once. */
  async start(
    network: LoopbackNetwork,
    validators: readonly ValidatorPod[] = network.validators,
  ): Promise<Start> {
    const begun = performance.now();
    const answering = (): string => {
      const count = validators.filter(
        (validator) => network.watch(validator).last(begun) !== undefined,
      ).length;
      return `(${count} of ${validators.length} answer)`;
    };
    const start = await this.progress.during("Cores start", () => network.start(validators), answering);
    const took = ((start.answered - start.at) / 1_000).toFixed(1);
    this.progress.say(`${validators.length} answered, ${took} s after the last was started`);
    return start;
  }

  /** Resolves once every agent has reported a healthy Core after `since`. */
  async healthy(view: NetworkView, since: number): Promise<void> {
    const count = view.validators.length;
    await this.progress.until(
      "Cores are healthy",
      healthyWithin,
      () => view.healthy(since).length === count,
      () => `(${view.healthy(since).length} of ${count}, ledger ${view.ledger})`,
    );
  }

  /** Records the requests to the Cores and stops all processes. */
  async close(audit: RequestAudit): Promise<void> {
    for (const network of this.#networks) {
      await audit.note(this.#options.name, network);
      await network.close();
    }
  }
}

export interface Scenario {
  /** For `--only`. */
  readonly name: string;
  readonly title: string;
  readonly play: (run: ScenarioRun) => Promise<void>;
}
