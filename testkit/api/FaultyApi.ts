import type { Collection, KubeApi, WatchEvent, WatchOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { DeadlineError, withDeadline } from "../../lib/runtime/withDeadline.ts";
import { SeededRandom } from "../time/SeededRandom.ts";
import { ApiLine, type Trouble } from "./ApiLine.ts";
import { endedBy, FaultyWatch } from "./FaultyWatch.ts";
import { type ApiCall, InterceptedApi, type MakeCall, type Reads } from "./InterceptedApi.ts";
import { MemoryApi } from "./memory/MemoryApi.ts";
import { neverAborted } from "./neverAborted.ts";
import { perfectWeather, type Weather } from "./Weather.ts";

export type RecordedCall = Pick<ApiCall, "kind" | "object"> & { readonly verb: ApiCall["verb"] | "watch" };

type Hook = (call: RecordedCall, signal: AbortSignal) => Promise<void> | void;

export interface FaultyApiOptions {
  /** By default nothing goes wrong by chance, and calls take no time. */
  readonly weather?: Weather;
  readonly random?: SeededRandom;
  /** For stale reads: the server's state `milliseconds` ago. */
  readonly past?: (milliseconds: number) => Reads;
  /** For late writes: runs `action` after `milliseconds` of true time, regardless of what happens to the process. */
  readonly later?: (milliseconds: number, action: () => void) => void;
  /** False leaves `calls` empty, which would fill the memory in a long run. */
  readonly recordsCalls?: boolean;
}

const defaultDeadlineMs = 10_000;

/** How stale a read can be, and how late a write can arrive after its caller gave up. */
const stalestMs = 5_000;
const latestMs = 20_000;

/**
 * One process's connection to an API server, which records calls and injects faults. `trouble` sets a fault for a kind
 * of object, `before` and `after` for single calls, and `line.weather` lets faults happen by chance.
 */
export class FaultyApi<Server extends KubeApi = MemoryApi> extends InterceptedApi {
  /** The server, as other clients reach it: without faults or records. */
  readonly server: Server;
  readonly line: ApiLine;
  readonly calls: RecordedCall[] = [];
  /** Runs before the server gets a call or a watch. It may wait or throw. */
  before: Hook | undefined;
  /** Runs before the caller gets an answer or an event. It may wait or throw. */
  after: Hook | undefined;
  /** Watches that have not ended. */
  watching = 0;
  readonly #options: FaultyApiOptions;
  readonly #open = new Set<FaultyWatch>();

  constructor(clock: Clock, server: Server, options: FaultyApiOptions = {}) {
    super(server);
    const { random = new SeededRandom(1), weather = perfectWeather } = options;
    this.server = server;
    this.line = new ApiLine(clock, random, weather);
    this.#options = options;
  }

  /** A connection to a new, empty in-memory server. */
  static inMemory(clock: Clock): FaultyApi {
    return new FaultyApi(clock, new MemoryApi({ clock }));
  }

  /** Applies the fault to all further calls for this kind. Open watches break or go silent. */
  trouble(kind: string, trouble: Trouble | "none"): void {
    if (trouble === "none") {
      this.line.troubles.delete(kind);
      return;
    }
    this.line.troubles.set(kind, trouble);
    for (const watch of this.#open) if (watch.kind === kind) watch.interrupt(trouble);
  }

  /** Closes the watches of a process that has exited. */
  close(): void {
    for (const { connection } of this.#open) connection.abort();
  }

  override async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    const { kind } = collection;
    const call = { verb: "watch", kind } as const;
    let watch: FaultyWatch | undefined;
    this.#record(call);
    this.watching += 1;
    try {
      if (this.before) await this.before(call, options.signal);
      // Trouble does not time out like a call: the watch opens, and then it fails or stays silent.
      if (!this.line.troubles.has(kind))
        await this.#send({ verb: "get", kind, options }, () => Promise.resolve());
      watch = this.#openWatch(kind, options);
      const events = this.api.watch<T>(collection, { ...options, signal: watch.connection.signal });
      yield* watch.pass<T>(events, () => this.after?.(call, options.signal));
    } catch (error) {
      yield endedBy(error, options.signal);
    } finally {
      this.watching -= 1;
      if (watch) this.#open.delete(watch);
      watch?.connection.release();
    }
  }

  protected pass<T>(call: ApiCall, make: MakeCall<T>): Promise<T> {
    this.#record(call);
    return this.#send(call, () =>
      (this.before ?? this.after)
        ? this.#serveWithHooks(call, make)
        : this.#serve(call, make, call.options.signal),
    );
  }

  #record(call: RecordedCall): void {
    if (this.#options.recordsCalls !== false) this.calls.push(call);
  }

  #openWatch(kind: string, options: WatchOptions): FaultyWatch {
    const watch = new FaultyWatch(this.line, kind, options);
    const trouble = this.line.troubles.get(kind);
    if (trouble) watch.interrupt(trouble);
    this.#open.add(watch);
    return watch;
  }

  /** The way to the server and back. */
  async #send<T>(call: ApiCall, serve: () => Promise<T>): Promise<T> {
    const { kind, options } = call;
    const { deadline = defaultDeadlineMs, signal } = options;
    const { line } = this;
    signal.throwIfAborted();
    const { errors, lostAnswers } = line.weatherFor(kind);
    const refusal = line.refusal(kind);
    if (refusal) {
      await line.travel(kind, signal);
      throw refusal;
    }
    if (line.hangs(kind)) return line.hang(deadline, signal);
    const sent = line.clock.monotonic();
    await line.travel(kind, signal);
    if (line.chance(errors)) throw line.error();
    const answer = await serve();
    if (!isRead(call) && line.chance(lostAnswers)) throw line.broken();
    await line.travel(kind, signal);
    // The weather may have changed in the meantime.
    const taken = line.clock.monotonic() - sent;
    if (line.weatherFor(kind).partition === "hung" || taken > deadline)
      return line.hang(deadline - taken, signal);
    return answer;
  }

  async #serveWithHooks<T>(call: ApiCall, make: MakeCall<T>): Promise<T> {
    const { deadline = defaultDeadlineMs, signal } = call.options;
    try {
      return await withDeadline(this.line.clock, deadline, signal, async (inner) => {
        await this.before?.(call, inner);
        const answer = await this.#serve(call, make, inner);
        await this.after?.(call, inner);
        return answer;
      });
    } catch (error) {
      signal.throwIfAborted();
      throw error instanceof DeadlineError ? this.line.timeout() : error;
    }
  }

  /** The server's part. A read may be stale, and a write late. */
  #serve<T>(call: ApiCall, make: MakeCall<T>, signal: AbortSignal): Promise<T> {
    const { line } = this;
    const { past, later } = this.#options;
    const { lateWrites, staleReads } = line.weatherFor(call.kind);
    if (isRead(call))
      return past && line.chance(staleReads)
        ? make({ signal }, past(line.integer(1, stalestMs)))
        : make({ signal });
    if (!later || !line.chance(lateWrites)) return make({ signal });
    later(line.integer(1, latestMs), () => void make({ signal: neverAborted }).catch(() => undefined));
    return line.hang(call.options.deadline ?? defaultDeadlineMs, signal);
  }
}

function isRead({ verb }: ApiCall): boolean {
  return verb === "get" || verb === "list";
}
