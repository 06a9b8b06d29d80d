import type { ApiError } from "../../../lib/kube/ApiError.ts";
import type {
  Collection,
  KubeApi,
  KubeList,
  ListOptions,
  WatchEnd,
  WatchEvent,
  WatchOptions,
} from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";

type Answer = KubeList<KubeObject> | ApiError;

type Step = { readonly after?: number } & (
  | { readonly event: WatchEvent<KubeObject> }
  | { readonly end: WatchEnd }
);

/** An API with scripted lists and watches. A watch without a script runs until its timeout. */
export class ScriptedApi implements Pick<KubeApi, "list" | "watch"> {
  readonly lists: { readonly at: number; readonly options: ListOptions }[] = [];
  readonly watches: {
    readonly at: number;
    readonly collection: Collection;
    readonly options: WatchOptions;
  }[] = [];
  /** The collection's version, or the error that a request for it gets. `""` can't be compared. */
  version: string | ApiError = "";
  /** The last response repeats. */
  readonly listAnswers: Answer[] = [];
  readonly watchScripts: (readonly Step[])[] = [];
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async list<T extends KubeObject>(_collection: Collection, options: ListOptions): Promise<KubeList<T>> {
    // A request for only the version does not use the script.
    if (options.limit === 1) {
      if (this.version instanceof Error) throw this.version;
      return { resourceVersion: this.version, items: [] };
    }
    this.lists.push({ at: this.#clock.monotonic(), options });
    const answer = this.listAnswers.length > 1 ? this.listAnswers.shift() : this.listAnswers[0];
    if (!answer || answer instanceof Error) throw answer ?? new Error("no list was scripted");
    return answer as KubeList<T>;
  }

  async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<T>> {
    const started = this.#clock.monotonic();
    this.watches.push({ at: started, collection, options });
    try {
      for (const step of this.watchScripts.shift() ?? []) {
        await this.#clock.sleep(step.after ?? 0, options.signal);
        yield ("end" in step ? { type: "ENDED", end: step.end } : step.event) as WatchEvent<T>;
        if ("end" in step) return;
      }
      const left = started + options.timeoutSeconds * 1_000 - this.#clock.monotonic();
      await this.#clock.sleep(left, options.signal);
      yield { type: "ENDED", end: { reason: "closed" } };
    } catch {
      yield { type: "ENDED", end: { reason: "aborted" } };
    }
  }
}
