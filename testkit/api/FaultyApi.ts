import { ApiError } from "../../lib/kube/ApiError.ts";
import type { Collection, KubeApi, WatchEvent, WatchOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { NestedAbort } from "../../lib/runtime/NestedAbort.ts";
import { type ApiCall, InterceptedApi, type MakeCall, type Reads } from "./InterceptedApi.ts";
import type { ApiLine } from "./ApiLine.ts";

/** One watch over a faulty connection. */
class FaultyWatch {
  readonly #line: ApiLine;
  readonly #kind: string;
  readonly #options: WatchOptions;

  constructor(line: ApiLine, kind: string, options: WatchOptions) {
    this.#line = line;
    this.#kind = kind;
    this.#options = options;
  }

  /** The server's events as they arrive, until the watch ends. */
  async *pass<T extends KubeObject>(events: AsyncIterable<WatchEvent<T>>): AsyncIterable<WatchEvent<T>> {
    const line = this.#line;
    const { signal } = this.#options;
    let heardAt = line.clock.monotonic();
    for await (const event of events) {
      if (line.hangs(this.#kind)) {
        yield await this.#silence(heardAt);
        return;
      }
      if (line.weatherFor(this.#kind).partition === "refused") {
        yield this.ended(line.broken());
        return;
      }
      if (event.type === "ENDED") {
        yield await this.#end<T>(event);
        return;
      }
      const fault = await this.#disturb();
      if (fault) {
        yield fault;
        return;
      }
      heardAt = line.clock.monotonic();
      yield event;
      if (line.chance(line.weatherFor(this.#kind).repeats) && !signal.aborted) yield event;
    }
  }

  /** The event for a watch that failed to open or broke. */
  ended<T extends KubeObject>(error: unknown): WatchEvent<T> {
    if (this.#options.signal.aborted) return { type: "ENDED", end: { reason: "aborted" } };
    if (error instanceof ApiError) return { type: "ENDED", end: { reason: "failed", error } };
    throw error;
  }

  async #end<T extends KubeObject>(event: WatchEvent<T>): Promise<WatchEvent<T>> {
    const { signal } = this.#options;
    await this.#line.follow(this.#kind, signal).catch(() => undefined);
    return signal.aborted ? { type: "ENDED", end: { reason: "aborted" } } : event;
  }

  async #disturb(): Promise<WatchEvent<never> | undefined> {
    const { breaks, expiries } = this.#line.weatherFor(this.#kind);
    if (this.#line.chance(breaks)) return this.ended(this.#line.broken());
    if (this.#line.chance(expiries)) return { type: "ENDED", end: { reason: "expired" } };
    try {
      await this.#line.follow(this.#kind, this.#options.signal);
      return undefined;
    } catch (error) {
      return this.ended(error);
    }
  }

  /** Simulates a dead watch: the caller receives nothing until `maxSilence` expires. */
  async #silence<T extends KubeObject>(heardAt: number): Promise<WatchEvent<T>> {
    const { maxSilence, signal } = this.#options;
    const { clock } = this.#line;
    try {
      await clock.sleep(Math.max(0, heardAt + maxSilence - clock.monotonic()), signal);
      return { type: "ENDED", end: { reason: "silent" } };
    } catch (error) {
      return this.ended(error);
    }
  }
}

export interface FaultyApiOptions {
  readonly api: KubeApi;
  readonly line: ApiLine;
  /** The server's state `milliseconds` ago. */
  readonly past: (milliseconds: number) => Reads;
  /** Runs `action` after `milliseconds` of true time, regardless of what happens to the process. */
  readonly later: (milliseconds: number, action: () => void) => void;
}

const defaultDeadline = 10_000;

/** In milliseconds: how stale a read can be, and how late a write can arrive after its caller gave up. */
const stalest = 5_000;
const latest = 20_000;

/** One process's connection to the API server, with injected faults. */
export class FaultyApi extends InterceptedApi {
  readonly #options: FaultyApiOptions;
  readonly #line: ApiLine;
  readonly #watches = new Set<NestedAbort>();

  constructor(options: FaultyApiOptions) {
    super(options.api);
    this.#options = options;
    this.#line = options.line;
  }

  /** Closes the watches of a process that has exited. */
  close(): void {
    for (const life of this.#watches) life.abort();
  }

  override async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    const { kind } = collection;
    const watch = new FaultyWatch(this.#line, kind, options);
    try {
      await this.#send({ verb: "get", kind, options }, () => Promise.resolve());
    } catch (error) {
      yield watch.ended<T>(error);
      return;
    }
    const life = new NestedAbort(options.signal);
    this.#watches.add(life);
    try {
      yield* watch.pass<T>(this.api.watch<T>(collection, { ...options, signal: life.signal }));
    } finally {
      this.#watches.delete(life);
      life.release();
    }
  }

  protected pass<T>(call: ApiCall, make: MakeCall<T>): Promise<T> {
    const { kind, options } = call;
    const { signal } = options;
    const line = this.#line;
    return this.#send(call, () => {
      const { lateWrites, staleReads } = line.weatherFor(kind);
      if (isRead(call))
        return line.chance(staleReads)
          ? make({ signal }, this.#options.past(line.integer(1, stalest)))
          : make({ signal });
      if (!line.chance(lateWrites)) return make({ signal });
      const unheard = new AbortController();
      const write = (): void => void make({ signal: unheard.signal }).catch(() => undefined);
      this.#options.later(line.integer(1, latest), write);
      return line.hang(options.deadline ?? defaultDeadline, signal);
    });
  }

  async #send<T>(call: ApiCall, act: () => Promise<T>): Promise<T> {
    const { kind, options } = call;
    const { deadline = defaultDeadline, signal } = options;
    const line = this.#line;
    signal.throwIfAborted();
    const { errors, lostAnswers, partition } = line.weatherFor(kind);
    if (partition === "refused") {
      await line.travel(kind, signal);
      throw line.broken();
    }
    if (line.hangs(kind)) return line.hang(deadline, signal);
    const sent = line.clock.monotonic();
    await line.travel(kind, signal);
    if (line.chance(errors)) throw line.error();
    const answer = await act();
    if (!isRead(call) && line.chance(lostAnswers)) throw line.broken();
    await line.travel(kind, signal);
    // The world may have changed in the meantime.
    const taken = line.clock.monotonic() - sent;
    if (line.weatherFor(kind).partition === "hung" || taken > deadline)
      return line.hang(deadline - taken, signal);
    return answer;
  }
}

function isRead({ verb }: ApiCall): boolean {
  return verb === "get" || verb === "list";
}
