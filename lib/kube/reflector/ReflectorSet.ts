import type { ApiError } from "../ApiError.ts";
import type { Collection, KubeApi } from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";
import { PageDeadline } from "./PageDeadline.ts";
import { Reflector, type ReflectorOptions } from "./Reflector.ts";
import type { Clock } from "../../runtime/Clock.ts";
import { Heartbeat } from "../../runtime/Heartbeat.ts";
import { NestedAbort } from "../../runtime/NestedAbort.ts";
import type { Random } from "../../runtime/Random.ts";

/** A collection to keep in memory. */
export interface Watch {
  readonly collection: Collection;
  readonly metadataOnly?: boolean;
  /** Renewed once an hour instead of each `maxAge`. It delivers changes at once, but its age is meaningless. */
  readonly longLived?: boolean;
}

/** An unbroken series of requests that failed with one status. Times are monotonic milliseconds. */
export interface ErrorStreak {
  readonly status: number;
  readonly first: number;
  readonly last: number;
}

/** A running watch. */
export interface Cache {
  readonly watch: Watch;
  readonly reflector: Pick<Reflector<KubeObject>, "age" | "failure" | "items" | "synced">;
  /** Undefined if the last request succeeded. */
  readonly errorStreak: ErrorStreak | undefined;
}

interface Member extends Cache {
  readonly heartbeat: Heartbeat;
  readonly stop: NestedAbort;
  errorStreak: ErrorStreak | undefined;
}

/** The handlers of a fixed watch. */
type Handlers = Pick<ReflectorOptions, "onChange" | "onFailure" | "onRecovery">;

export interface ReflectorSetOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  /** See ReflectorOptions. */
  readonly maxAge: number;
  /**
   * Called when a cache's content or errors change. `previousAge` is given for new content, unless it is `longLived`.
   */
  readonly onChange: (previousAge?: number) => void;
  /** Called once when the watches of a kind start to fail, and once when all work again. */
  readonly onFailure: (collection: Collection, error: ApiError) => void;
  readonly onRecovery?: (collection: Collection) => void;
}

/**
 * A connection carries a limited number of watches: 100 by default (kube-apiserver,
 * --http2-max-streams-per-connection).
 */
const mostNamespaces = 32;

/** The collection in each of these namespaces, or once for the whole cluster if they are too many. */
export function inNamespaces(collection: Collection, namespaces: readonly string[]): readonly Collection[] {
  const distinct = [...new Set(namespaces)];
  return distinct.length > mostNamespaces
    ? [collection]
    : distinct.map((namespace) => ({ ...collection, namespace }));
}

const hourMs = 3_600_000;

/** Maximum milliseconds between two failures of a streak: the longest backoff plus a request that times out. */
const longestGapMs = 45_000;

/**
 * Owns a set of Reflectors, like client-go's informer factory. A controller adds its fixed watches once (`add`). If the
 * cluster's content decides what to watch, it asks for the caches that it needs in each pass (`get`), and then stops
 * the others (`prune`).
 */
export class ReflectorSet {
  readonly #options: ReflectorSetOptions;
  readonly #members = new Map<string, Member>();
  readonly #fixed: Pick<Reflector<KubeObject>, "run">[] = [];
  readonly #running = new Set<Promise<void>>();
  readonly #stop = new AbortController();
  readonly #crashed = Promise.withResolvers<never>();
  #wanted = new Set<string>();

  constructor(options: ReflectorSetOptions) {
    this.#options = options;
  }

  /** Adds a watch with its own handlers, which starts and ends with `run`. Call this before `run`. */
  add<T extends KubeObject>(watch: Watch, handlers: Handlers): Reflector<T> {
    const reflector = new Reflector<T>({ ...this.#optionsFor(watch), ...handlers });
    this.#fixed.push(reflector);
    return reflector;
  }

  /** The cache of this watch, which reports to the set's handlers. Starts the watch unless it is running. */
  get(watch: Watch): Cache {
    const key = JSON.stringify(watch);
    const member = this.#members.get(key) ?? this.#start(watch);
    this.#members.set(key, member);
    this.#wanted.add(key);
    return member;
  }

  /**
   * Stops the watches that `get` was not asked for since the last call. Pass false to keep them until their
   * replacements have synced.
   */
  prune(replace = true): void {
    for (const [key, { stop }] of this.#members) {
      if (!replace || this.#wanted.has(key)) continue;
      stop.abort();
      this.#members.delete(key);
    }
    this.#wanted = new Set();
  }

  /** The caches that `get` started. */
  caches(): readonly Cache[] {
    return [...this.#members.values()];
  }

  /** True while each of these caches makes progress, even if the API fails. */
  alive(): boolean {
    return [...this.#members.values()].every(({ heartbeat }) => heartbeat.overdue() === 0);
  }

  /** Rejects when the signal aborts or a reflector throws, after all watches have ended. */
  async run(signal: AbortSignal): Promise<void> {
    const onAbort = (): void => this.#crashed.reject(signal.reason);
    signal.addEventListener("abort", onAbort, { once: true });
    if (signal.aborted) onAbort();
    for (const reflector of this.#fixed) this.#launch(reflector, new NestedAbort(this.#stop.signal));
    try {
      await this.#crashed.promise;
    } finally {
      signal.removeEventListener("abort", onAbort);
      this.#stop.abort();
      await Promise.all(this.#running);
    }
  }

  /** True if another watch of the same kind fails. */
  #isKindFailing(member: Cache): boolean {
    const { kind } = member.watch.collection;
    return this.caches().some(
      (other) =>
        other !== member && other.watch.collection.kind === kind && other.reflector.failure() !== undefined,
    );
  }

  #optionsFor({
    collection,
    longLived = false,
    metadataOnly = false,
  }: Watch): Omit<ReflectorOptions, "onChange"> {
    const { api, clock, maxAge, random } = this.#options;
    const duration = longLived ? { maxAge: hourMs, watchDuration: () => hourMs } : { maxAge };
    return { api, clock, random, collection, metadataOnly, ...duration };
  }

  #start(watch: Watch): Member {
    const { clock, onChange, onFailure, onRecovery } = this.#options;
    const { collection, longLived = false } = watch;
    const options = this.#optionsFor(watch);
    const heartbeat = new Heartbeat(collection.kind, clock, options.maxAge + PageDeadline.longest);
    const reflector = new Reflector<KubeObject>({
      ...options,
      heartbeat,
      onChange: (previousAge) => {
        member.errorStreak = undefined;
        onChange(longLived ? undefined : previousAge);
      },
      onError: ({ status }) => {
        const [now, before] = [clock.monotonic(), member.errorStreak];
        const continues = before?.status === status && now - before.last <= longestGapMs;
        member.errorStreak = { status, first: continues ? before.first : now, last: now };
        onChange();
      },
      onFailure: (error) => {
        if (!this.#isKindFailing(member)) onFailure(collection, error);
      },
      onRecovery: () => {
        member.errorStreak = undefined;
        if (!this.#isKindFailing(member)) onRecovery?.(collection);
        onChange();
      },
    });
    const stop = new NestedAbort(this.#stop.signal);
    const member: Member = { watch, reflector, heartbeat, stop, errorStreak: undefined };
    this.#launch(reflector, stop);
    return member;
  }

  #launch(reflector: Pick<Reflector<KubeObject>, "run">, stop: NestedAbort): void {
    const running = reflector
      .run(stop.signal)
      .catch((error: unknown) => {
        if (!stop.signal.aborted) this.#crashed.reject(error);
      })
      .finally(() => {
        stop.release();
        this.#running.delete(running);
      });
    this.#running.add(running);
  }
}
