import { names } from "../../../lib/contract/names.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { KubeConnection } from "../../../lib/kube/KubeConnection.ts";
import type { ConfigMap, Secret } from "../../../lib/kube/KubeObject.ts";
import { Reflector } from "../../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { NestedAbort } from "../../../lib/runtime/NestedAbort.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { runTasks } from "../../../lib/runtime/runTasks.ts";
import { chooseMirrored, type MirrorChoice } from "./chooseMirrored.ts";
import { explainFailure } from "./explainFailure.ts";
import { type LinkFault, faultOf } from "./LinkFault.ts";
import { RateLimitedReader } from "./RateLimitedReader.ts";
import { type LinkedList, readLinkedList } from "./readLinkedList.ts";
import { type Link, readLink } from "./readLink.ts";

export interface LinkedClusterOptions {
  readonly name: string;
  /** This cluster's API. */
  readonly api: KubeApi;
  /** The namespace of the link's Secret. */
  readonly peersNamespace: string;
  /** Opens another cluster's API. */
  readonly connect: (connection: KubeConnection) => KubeApi & { close(): void };
  readonly clock: Clock;
  readonly random: Random;
  /** Called when the list or the link's state may have changed. */
  readonly onChange: () => void;
}

/** Duration of a watch in milliseconds. Each costs one request, and proves that the list is current. */
const watchDurationMs = 60_000;

/** Failures are reported only after this many milliseconds, so that the restart of an API server is not. */
const graceMs = 10_000;

/** Milliseconds to wait while the link is unusable, unless its Secret changes. */
const idleMs = 60_000;

/**
 * Follows the list of one linked cluster. No failure of that cluster ends this process. The last valid list stays until
 * the link's Secret is deleted.
 */
export class LinkedCluster {
  readonly name: string;
  readonly #options: LinkedClusterOptions;
  readonly #secret: Reflector<Secret>;
  readonly #changed = new Notifier();
  #data = "";
  /** Undefined until the Secret is known. */
  #link: Link | LinkFault | undefined;
  /** From the last valid Secret, so that a broken one removes no validators. */
  #mirrorsAll = false;
  #choice: MirrorChoice | undefined;
  #following: NestedAbort | undefined;
  #remote: Reflector<ConfigMap> | undefined;
  #list: LinkedList | undefined;
  /** Why the other cluster's current list is invalid. */
  #listFault: LinkFault | undefined;
  /** When `#list` was last known to be current, in monotonic milliseconds. `#remote` may know a later time. */
  #confirmedAt = -Infinity;

  constructor(options: LinkedClusterOptions) {
    const { name, peersNamespace: namespace } = options;
    this.name = name;
    this.#options = options;
    const secret = { apiVersion: "v1", kind: "Secret", namespace, name: `${names.linkSecret}${name}` };
    this.#secret = new Reflector<Secret>({
      ...options,
      collection: secret,
      maxAge: watchDurationMs,
      relistOnFailure: true,
      onChange: () => this.#readSecret(),
    });
  }

  /** The last valid list; undefined before the first. */
  get list(): LinkedList | undefined {
    return this.#list;
  }

  /** Which validators of the last valid list become peers here; undefined before the first. */
  get choice(): MirrorChoice | undefined {
    return this.#choice;
  }

  /** True once it is known that the link's Secret does not exist. */
  get unlinked(): boolean {
    return this.#secret.synced() && this.#secret.items().size === 0;
  }

  /** When the link's token expires, in milliseconds since 1970; undefined if never. */
  get expiresAt(): number | undefined {
    return this.#link && "expiresAt" in this.#link ? this.#link.expiresAt : undefined;
  }

  /** Milliseconds since the list was last known to be current; infinite before the first. */
  age(): number {
    const sinceConfirmed = this.#options.clock.monotonic() - this.#confirmedAt;
    return this.#remote && !this.#listFault ? Math.min(sinceConfirmed, this.#remote.age()) : sinceConfirmed;
  }

  /** Why the list is not current; undefined if it is, or nothing is known yet. */
  fault(): LinkFault | undefined {
    const link = this.#link;
    if (!link || "problem" in link) return link;
    const failure = this.#remote?.failure();
    if (!failure || this.age() < graceMs) return this.#listFault;
    const isExpired = link.expiresAt !== undefined && link.expiresAt <= this.#options.clock.now();
    return explainFailure(failure, isExpired);
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const tasks = {
      [`Secret of cluster ${this.name}`]: (inner: AbortSignal) => this.#secret.run(inner),
      [`list of cluster ${this.name}`]: (inner: AbortSignal) => this.#follow(inner),
    };
    await runTasks(tasks, signal);
    signal.throwIfAborted();
  }

  #readSecret(): void {
    const [secret] = this.#secret.items().values();
    const data = JSON.stringify(secret?.data ?? null);
    if (data === this.#data) return;
    this.#data = data;
    this.#link = secret ? readLink(secret) : faultOf("no-secret");
    if ("mirrorsAll" in this.#link) this.#mirrorsAll = this.#link.mirrorsAll;
    if (!secret) {
      this.#mirrorsAll = false;
      this.#list = undefined;
      this.#confirmedAt = -Infinity;
    }
    this.#following?.abort();
    this.#changed.notify();
    this.#updateChoice();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    for (;;) {
      const link = this.#link;
      if (link && "connection" in link) await this.#read(link, signal);
      else await this.#changed.wait(this.#options.clock, idleMs, signal);
    }
  }

  /** Follows the list until the link changes. */
  async #read(link: Link, signal: AbortSignal): Promise<void> {
    const api = this.#options.connect(link.connection);
    const following = new NestedAbort(signal);
    this.#following = following;
    this.#listFault = undefined;
    const remote = new Reflector<ConfigMap>({
      ...this.#options,
      api: new RateLimitedReader(api, this.#options.clock),
      collection: { apiVersion: "v1", kind: "ConfigMap", ...link.list },
      maxAge: watchDurationMs,
      relistOnFailure: true,
      onChange: () => this.#onList(remote.items().values().next().value),
    });
    this.#remote = remote;
    let failure: unknown;
    try {
      await remote.run(following.signal);
    } catch (error) {
      signal.throwIfAborted();
      if (!following.signal.aborted) failure = error;
    } finally {
      this.#saveAge();
      this.#remote = undefined;
      following.release();
      api.close();
    }
    if (failure !== undefined) await this.#backOff(failure, signal);
  }

  /** Handles an unexpected answer: waits for a minute, or until the link changes. */
  async #backOff(failure: unknown, signal: AbortSignal): Promise<void> {
    this.#listFault = faultOf("bad-list", failure instanceof Error ? failure.message : String(failure));
    this.#options.onChange();
    await this.#changed.wait(this.#options.clock, idleMs, signal);
  }

  #onList(stored: ConfigMap | undefined): void {
    const read = readLinkedList(stored);
    this.#saveAge();
    this.#listFault = "problem" in read ? read : undefined;
    if (!("problem" in read)) this.#list = read;
    this.#updateChoice();
  }

  /** Call it before the reflector ends or its content turns invalid: its age then no longer applies to `#list`. */
  #saveAge(): void {
    const age = this.age();
    this.#confirmedAt = this.#options.clock.monotonic() - age;
  }

  #updateChoice(): void {
    this.#choice = this.#list && chooseMirrored(this.#list.peers, this.#mirrorsAll);
    this.#options.onChange();
  }
}
