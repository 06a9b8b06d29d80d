import { ApiError } from "../../lib/kube/ApiError.ts";
import type { Collection, ObjectReference, WatchEvent, WatchOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { withDeadline } from "../../lib/runtime/withDeadline.ts";
import { type ApiCall, InterceptedApi, type MakeCall } from "./InterceptedApi.ts";
import { MemoryApi } from "./memory/MemoryApi.ts";

/** A fault for one kind: calls fail, calls hang, or only watches go silent. */
export type Trouble = "none" | "hang" | "silent" | ApiError;

export type RecordedCall = Pick<ApiCall, "kind" | "object"> & { readonly verb: ApiCall["verb"] | "watch" };

type Hook = (call: RecordedCall, signal: AbortSignal) => Promise<void> | void;

const unhurried = { signal: new AbortController().signal };

const unanswered = { status: 0, reason: "Timeout", message: "no answer" };

function referenceTo({ apiVersion, kind, metadata }: KubeObject): ObjectReference {
  const { name = "", namespace } = metadata;
  return { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
}

/**
 * A client of the in-memory API server that records calls and injects faults. `before` and `after` run around each
 * call and may wait or throw; `after` also runs before each event of a watch. `put` and `remove` act at once, as other
 * clients would.
 */
export class TroubledApi extends InterceptedApi {
  readonly calls: RecordedCall[] = [];
  before: Hook = () => undefined;
  after: Hook = () => undefined;
  /** Watches that have not ended. */
  watching = 0;
  readonly #clock: Clock;
  readonly #memory: MemoryApi;
  readonly #troubles = new Map<string, Trouble>();
  /** Ends the watches of a kind. */
  readonly #breaks = new Map<string, AbortController>();

  constructor(clock: Clock, memory = new MemoryApi({ clock })) {
    super(memory);
    this.#clock = clock;
    this.#memory = memory;
  }

  /** Creates the objects or replaces them, and creates the namespaces that they lack. */
  put(...objects: readonly KubeObject[]): void {
    for (const object of objects) this.putAs("somebody", object);
  }

  putAs(fieldManager: string, object: KubeObject): void {
    const reference = referenceTo(object);
    const { namespace } = reference;
    const home = { apiVersion: "v1", kind: "Namespace", name: namespace ?? "" };
    if (namespace !== undefined && !this.read(home)) this.put({ ...home, metadata: { name: home.name } });
    const resourceVersion = this.read(reference)?.metadata.resourceVersion;
    const { resourceVersion: _old, ...metadata } = object.metadata;
    const options = { ...unhurried, fieldManager };
    if (resourceVersion === undefined) void this.#memory.create({ ...object, metadata }, options);
    else void this.#memory.update({ ...object, metadata: { ...metadata, resourceVersion } }, options);
    const { status } = object as { readonly status?: unknown };
    if (status !== undefined) void this.#memory.setStatus(reference, status, options);
  }

  remove(object: KubeObject | ObjectReference): void {
    const reference = "metadata" in object ? referenceTo(object) : object;
    void this.#memory.delete(reference, unhurried);
  }

  read(reference: ObjectReference): KubeObject | undefined {
    return this.#memory.find(reference);
  }

  /** Applies the fault to all further calls for this kind. Open watches break or go silent. */
  trouble(kind: string, trouble: Trouble): void {
    this.#troubles.set(kind, trouble);
    this.#breaks.get(kind)?.abort();
    this.#breaks.delete(kind);
  }

  override async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<T>> {
    const { kind } = collection;
    const call = { verb: "watch", kind } as const;
    this.calls.push(call);
    this.watching += 1;
    const begun = this.#clock.monotonic();
    try {
      await this.before(call, options.signal);
      const trouble = this.#troubles.get(kind) ?? "none";
      if (trouble === "none") {
        const broken = this.#breakOf(kind);
        const signal = AbortSignal.any([options.signal, broken]);
        for await (const event of super.watch<T>(collection, { ...options, signal })) {
          if (event.type === "ENDED" && broken.aborted) break;
          await this.after(call, options.signal);
          yield event;
          if (event.type === "ENDED") return;
        }
      }
      yield { type: "ENDED", end: await this.#end(kind, begun, options) };
    } catch (error) {
      if (options.signal.aborted) yield { type: "ENDED", end: { reason: "aborted" } };
      else if (error instanceof ApiError) yield { type: "ENDED", end: { reason: "failed", error } };
      else throw error;
    } finally {
      this.watching -= 1;
    }
  }

  protected override async pass<T>(call: ApiCall, make: MakeCall<T>): Promise<T> {
    const { deadline = 10_000, signal } = call.options;
    this.calls.push(call);
    try {
      return await withDeadline(this.#clock, deadline, signal, async (inner) => {
        const trouble = this.#troubles.get(call.kind);
        if (trouble instanceof ApiError) throw trouble;
        if (trouble === "hang") await this.#clock.sleep(Infinity, inner);
        await this.before(call, inner);
        const result = await make({ signal: inner });
        await this.after(call, inner);
        return result;
      });
    } catch (error) {
      signal.throwIfAborted();
      throw error instanceof ApiError ? error : new ApiError({ ...unanswered, cause: error });
    }
  }

  /** How a watch of a kind in trouble ends. */
  async #end(kind: string, begun: number, { maxSilence, signal }: WatchOptions) {
    const trouble = this.#troubles.get(kind);
    if (trouble instanceof ApiError) return { reason: "failed", error: trouble } as const;
    await this.#clock.sleep(Math.max(1, begun + maxSilence - this.#clock.monotonic()), signal);
    return { reason: "silent" } as const;
  }

  #breakOf(kind: string): AbortSignal {
    const ending = this.#breaks.get(kind) ?? new AbortController();
    this.#breaks.set(kind, ending);
    return ending.signal;
  }
}
