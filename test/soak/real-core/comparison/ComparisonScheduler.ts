import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Comparison, Repeat } from "./Comparison.ts";
import { measureWorkload } from "./measureWorkload.ts";
import { messageOf, type Outcome, unfinished } from "../Row.ts";
import { RoutedNetwork, type RoutedNetworkOptions } from "./RoutedNetwork.ts";

interface ComparisonSchedulerOptions extends Omit<RoutedNetworkOptions, "number" | "run"> {
  readonly runs: number;
  readonly say: (line: string) => void;
}

/** Milliseconds between the starts of two ordinary networks. Starting is most of their work. */
const apart = 2_500;

/**
 * No network starts while the others use more than this share of the processors. On a busy machine, times mean nothing.
 */
const mostWorkload = 0.5;

/** Networks that run at a time, with about ten Cores each. */
const mostAtOnce = 30;

function brief(_key: string, value: unknown): unknown {
  if (typeof value !== "number") return value;
  return Number.isFinite(value) ? Number(value.toFixed(1)) : "never";
}

/** Plays the networks of all comparisons side by side, because they mostly wait. */
export class ComparisonScheduler {
  readonly #options: ComparisonSchedulerOptions;
  readonly #runs: Promise<unknown>[] = [];
  #running = 0;
  #lastWeight = 1;
  #ended = 0;
  #lastTurn = Promise.resolve();

  constructor(options: ComparisonSchedulerOptions) {
    this.#options = options;
  }

  /** Reports each outcome as soon as it is known. */
  async play(comparisons: readonly Comparison[], report: (outcome: Outcome) => Promise<void>): Promise<void> {
    const progress = (): void =>
      this.#options.say(`… ${this.#ended} of ${this.#runs.length} networks have ended`);
    const ticking = setInterval(progress, 30_000);
    await Promise.all(comparisons.map(async (comparison) => report(await this.#compare(comparison))));
    await Promise.allSettled(this.#runs);
    clearInterval(ticking);
  }

  async #compare({ name, play }: Comparison): Promise<Outcome> {
    const repeat: Repeat = (side, playSide, weight = 1) =>
      Promise.all(
        Array.from({ length: this.#options.runs }, (_, run) => {
          const played = this.#playOnce(join(name, `${side}-${run + 1}`), run, weight, playSide);
          this.#runs.push(played);
          return played;
        }),
      );
    try {
      return { scenario: name, rows: await play(repeat) };
    } catch (error) {
      return { scenario: name, rows: [unfinished(error)] };
    }
  }

  async #awaitRoom(weight: number): Promise<void> {
    const { signal } = this.#options;
    const pause = (): Promise<void> => delay(apart, undefined, { signal });
    await delay(apart * (this.#lastWeight - 1), undefined, { signal });
    let workload = await measureWorkload(pause);
    while (workload > mostWorkload || this.#running >= mostAtOnce) workload = await measureWorkload(pause);
    this.#running += 1;
    this.#lastWeight = weight;
  }

  async #playOnce<Result>(
    name: string,
    run: number,
    weight: number,
    play: (network: RoutedNetwork) => Promise<Result>,
  ): Promise<Result> {
    const { directory, say, signal } = this.#options;
    const number = this.#runs.length + 1;
    await (this.#lastTurn = this.#lastTurn.then(() => this.#awaitRoom(weight)));
    const network = new RoutedNetwork({ ...this.#options, number, run, directory: join(directory, name) });
    try {
      const result = await play(network);
      if (network.crashes.length > 0) throw new Error("a program ended unasked");
      say(`${name}: ${JSON.stringify(result, brief)}`);
      return result;
    } catch (error) {
      const message = `${name}: ${[messageOf(error), ...network.crashes].join("; ")}`;
      if (!signal.aborted) say(`FAILED ${message}`);
      throw new Error(message, { cause: error });
    } finally {
      this.#ended += 1;
      this.#running -= 1;
      await network.close();
    }
  }
}
