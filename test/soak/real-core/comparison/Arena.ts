import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Comparison, Repeat } from "./Comparison.ts";
import { measureWorkload } from "./measureWorkload.ts";
import type { Outcome } from "./Row.ts";
import { World, type WorldOptions } from "./World.ts";

interface ArenaOptions extends Omit<WorldOptions, "number" | "run"> {
  readonly runs: number;
  readonly say: (line: string) => void;
}

/** Milliseconds between the starts of two ordinary worlds. Starting is most of their work. */
const apart = 2_500;

/** No world starts while the others use more than this share of the processors. On a busy machine, times mean nothing. */
const mostWorkload = 0.5;

/** Worlds that run at a time, with about ten Cores each. */
const mostAtOnce = 30;

function messageOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).replaceAll(/\s+/g, " ");
}

function brief(_key: string, value: unknown): unknown {
  if (typeof value !== "number") return value;
  return Number.isFinite(value) ? Number(value.toFixed(1)) : "never";
}

/** Plays the worlds of all comparisons side by side, because they mostly wait. */
export class Arena {
  readonly #options: ArenaOptions;
  readonly #worlds: Promise<unknown>[] = [];
  #running = 0;
  #lastWeight = 1;
  #ended = 0;
  #lastTurn = Promise.resolve();

  constructor(options: ArenaOptions) {
    this.#options = options;
  }

  async play(comparisons: readonly Comparison[]): Promise<readonly Outcome[]> {
    const progress = (): void =>
      this.#options.say(`… ${this.#ended} of ${this.#worlds.length} worlds have ended`);
    const ticking = setInterval(progress, 30_000);
    const outcomes = await Promise.all(comparisons.map((comparison) => this.#compare(comparison)));
    await Promise.allSettled(this.#worlds);
    clearInterval(ticking);
    return outcomes;
  }

  async #compare({ name, play }: Comparison): Promise<Outcome> {
    const repeat: Repeat = (side, playSide, weight = 1) =>
      Promise.all(
        Array.from({ length: this.#options.runs }, (_, run) => {
          const world = this.#playWorld(join(name, `${side}-${run + 1}`), run, weight, playSide);
          this.#worlds.push(world);
          return world;
        }),
      );
    try {
      return { scenario: name, rows: await play(repeat) };
    } catch (error) {
      const bound = { text: "yes", held: false };
      return { scenario: name, rows: [{ measured: "played to its end", agents: messageOf(error), bound }] };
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

  async #playWorld<Result>(
    name: string,
    run: number,
    weight: number,
    play: (world: World) => Promise<Result>,
  ): Promise<Result> {
    const { directory, say, signal } = this.#options;
    const number = this.#worlds.length + 1;
    await (this.#lastTurn = this.#lastTurn.then(() => this.#awaitRoom(weight)));
    const world = new World({ ...this.#options, number, run, directory: join(directory, name) });
    try {
      const result = await play(world);
      if (world.crashes.length > 0) throw new Error("a program ended unasked");
      say(`${name}: ${JSON.stringify(result, brief)}`);
      return result;
    } catch (error) {
      const message = `${name}: ${[messageOf(error), ...world.crashes].join("; ")}`;
      if (!signal.aborted) say(`FAILED ${message}`);
      throw new Error(message, { cause: error });
    } finally {
      this.#ended += 1;
      this.#running -= 1;
      await world.close();
    }
  }
}
