import { DialGraph } from "../../../agent/apply/DialGraph.ts";
import { defaultQuorum } from "../../../../testkit/core/fake/Consensus.ts";
import type { CoreModel } from "../../../../testkit/core/fake/CoreModel.ts";
import { ModelProbe } from "../../../../testkit/core/fake/ModelProbe.ts";
import { ProcessClock } from "../../../../testkit/time/ProcessClock.ts";
import { SeededRandom } from "../../../../testkit/time/SeededRandom.ts";
import { SimulatedAgent } from "../SimulatedAgent.ts";
import { SimulatedCluster } from "../SimulatedCluster.ts";
import { networkChoices } from "../SimulatedNetwork.ts";
import { SimulatedProcess } from "../SimulatedProcess.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { SimulatedWebhook } from "../SimulatedWebhook.ts";
import { Trace } from "../Trace.ts";
import type { Validator, ValidatorPod } from "../Validator.ts";
import { fairWeather } from "../../../../testkit/api/Weather.ts";

const ignore = (): void => undefined;

/** Watches deliver simultaneous changes in one burst. */
const weather = { ...fairWeather, latency: 0 };

/** One network of many validators, each with an agent, on which nothing goes wrong except that pods restart. */
export class LargeSimulation {
  /** The true time is its `monotonic()`. Each process has its own view of it. */
  readonly time: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #trace: Trace;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.time = new VirtualClock(this.#random.fork());
    this.#trace = new Trace(() => this.time.monotonic());
    this.cluster = new SimulatedCluster({
      clock: new ProcessClock(this.time, { speed: 1, wallOffset: 0 }),
      quorum: defaultQuorum,
      random: this.#random.fork(),
      reloads: false,
      podNames: false,
      onPod: (validator, pod) => this.#startAgent(validator, pod),
      onPodGone: ({ agent }) => agent?.process.kill(),
    });
  }

  async open(validators: number): Promise<void> {
    const { cluster } = this;
    const [network] = networkChoices;
    if (!network) throw new Error("there is no network");
    await cluster.open();
    this.#startWebhook();
    for (let index = 0; index < validators; index += 1)
      await cluster.create(`${cluster.namespaces[index % 2]}`, `validator-${index}`, network);
  }

  /** Replaces these pods: each comes back with another address. */
  async restart(validators: readonly Validator[]): Promise<void> {
    for (const validator of validators) await this.cluster.stopPod(validator);
    for (const validator of validators) await this.cluster.startPod(validator);
  }

  async live(milliseconds: number): Promise<void> {
    await this.time.runUntil(this.time.monotonic() + milliseconds);
    // Nothing reads these records, and they would exhaust memory.
    this.#trace.lines.length = 0;
    for (const core of this.#cores()) core.requests.length = 0;
  }

  /** Runs until each agent sees all validators, and its Core has closed a ledger and has the connections it needs. */
  async settle(): Promise<void> {
    do await this.live(250);
    while (!this.#isSettled());
  }

  /** The graph of outbound connections. */
  connections(): DialGraph {
    const cores = this.#cores();
    const indexOf = new Map(cores.map((core, index) => [core, index]));
    const dialed = cores.map((core) =>
      this.cluster.network
        .connectionsOf(core)
        .flatMap(({ direction, other }) => (direction === "outbound" ? (indexOf.get(other) ?? []) : [])),
    );
    return new DialGraph(dialed);
  }

  #isSettled(): boolean {
    const { validators } = this.cluster;
    return this.cluster.running().every(({ pod }) => {
      const { apply, discovery } = pod.agent?.status() ?? {};
      const isConnected = apply?.confirmed !== undefined && apply.confirmed === discovery?.hash;
      return isConnected && discovery?.peers === validators.length && pod.core.ledger > 1;
    });
  }

  #cores(): readonly CoreModel[] {
    return this.cluster.running().map(({ pod }) => pod.core);
  }

  #startWebhook(): void {
    const process = this.#process("webhook");
    const webhook = new SimulatedWebhook(process, this.#random.fork(), "webhook");
    process.run((signal) => webhook.elector.run(signal));
  }

  #startAgent(validator: Validator, pod: ValidatorPod): void {
    const process = this.#process(validator.name);
    const agent = new SimulatedAgent({
      process,
      random: this.#random.fork(),
      validator,
      pod,
      source: "auto",
      probe: new ModelProbe(this.cluster.network, pod.core),
      onConnect: ignore,
      onReload: ignore,
      time: () => this.time.monotonic(),
    });
    pod.agent = agent;
    process.run((signal) => agent.agent.run(signal));
  }

  #process(name: string): SimulatedProcess {
    return new SimulatedProcess({
      name,
      time: this.time,
      random: this.#random.fork(),
      trace: this.#trace,
      api: this.cluster.api,
      past: (milliseconds) => this.cluster.past(milliseconds),
      speed: 1,
      wallOffset: 0,
      weather,
      onCrash: (error) => {
        throw error;
      },
    });
  }
}
