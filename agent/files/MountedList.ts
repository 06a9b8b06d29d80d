import type { MountedStatus } from "../../lib/contract/status/AgentStatus.ts";
import { configMapKeys } from "../../lib/contract/names.ts";
import { parsePeerDocument, type PeerDocument } from "../../lib/contract/parsePeerDocument.ts";
import { hashPeers } from "../../lib/contract/renderPeers.ts";
import { formatRevision } from "../../lib/contract/revision.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { PodEvents } from "../PodEvents.ts";
import type { MountedFiles } from "./readMountedFiles.ts";
import type { DirectoryAccess } from "./DirectoryAccess.ts";

/** A valid mounted list. */
export interface MountedDocument {
  readonly document: PeerDocument;
  /** When the agent started to read this content for the first time, in monotonic milliseconds. */
  readonly receivedAt: number;
}

/** Why the current content is not used. */
export interface MountedRefusal {
  /** `unreadable` if the directory can't be read, otherwise a reason of parsePeerDocument. */
  readonly reason: string;
  readonly detail: string;
}

/** Metrics of the mounted list. */
export interface MountedMetrics {
  /** A new valid list was mounted. */
  listReceived(): void;
  /** A list was rejected; called once for each distinct content. */
  listRejected(reason: string): void;
  /** Why the current content is rejected; undefined if it is valid. */
  listRefused(reason: string | undefined): void;
}

export interface MountedListOptions {
  readonly directory: string;
  readonly directoryAccess: DirectoryAccess;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: MountedMetrics;
  /** Called after each new valid list. */
  readonly onChange: () => void;
  readonly heartbeat?: Heartbeat;
  readonly events?: Pick<PodEvents, "record">;
}

/** Milliseconds between two reads without events: inotify loses events if its queue is full. */
const rereadIntervalMs = 15_000;

/**
 * Follows the list in the mounted directory. A watcher triggers reads, and the content decides whether anything
 * changed. If the new content is invalid, the last valid list stays in use, and the problem is logged and counted
 * once.
 */
export class MountedList {
  readonly #options: MountedListOptions;
  readonly #access: DirectoryAccess;
  readonly #changed = new Notifier();
  /** Revision and hash of the last content, valid or not. */
  #seen: string | undefined;
  #current: MountedDocument | undefined;
  #refusal: MountedRefusal | undefined;
  /** The files are there. */
  #mounted = false;
  #failure: string | undefined;

  constructor(options: MountedListOptions) {
    this.#options = options;
    this.#access = options.directoryAccess;
  }

  /** The last valid list. */
  current(): MountedDocument | undefined {
    return this.#current;
  }

  /** What another program reads now: undefined while the files are missing, unreadable or rejected. */
  present(): MountedDocument | undefined {
    return this.#mounted && !this.status().refusal ? this.#current : undefined;
  }

  status(): MountedStatus {
    return {
      revision: this.#current && formatRevision(this.#current.document.revision),
      hash: this.#current?.document.hash,
      refusal: this.#failure === undefined ? this.#refusal : { reason: "unreadable", detail: this.#failure },
    };
  }

  /** Runs until the signal aborts, then closes the watcher and rejects with the signal's reason. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, heartbeat } = this.#options;
    const watcher = this.#watch();
    try {
      for (;;) {
        heartbeat?.beat();
        await this.#read();
        await this.#changed.wait(clock, rereadIntervalMs, signal);
      }
    } finally {
      await watcher.close();
    }
  }

  #watch(): ReturnType<DirectoryAccess["watch"]> {
    return this.#access.watch(
      this.#options.directory,
      () => this.#changed.notify(),
      (error) => this.#fail(error, "can't watch the mounted directory, reading it every 15 s instead"),
    );
  }

  async #read(): Promise<void> {
    const { clock, directory } = this.#options;
    const readAt = clock.monotonic();
    try {
      const files = await this.#access.read(directory);
      this.#readable();
      const wasMounted = this.#mounted;
      this.#mounted = files !== undefined;
      if (files) this.#take(files, readAt, wasMounted);
    } catch (error) {
      this.#fail(error, "can't read the mounted directory");
    }
  }

  #take(files: MountedFiles, readAt: number, wasMounted: boolean): void {
    const { peersJson, revision } = configMapKeys;
    const content = `${files[revision] ?? "none"} ${hashPeers(files[peersJson] ?? "none")}`;
    if (content === this.#seen) {
      // Other programs can read it again, so a reload may be due.
      if (!wasMounted) this.#options.onChange();
      return;
    }
    this.#seen = content;
    const parsed = parsePeerDocument(files);
    if (parsed.ok) this.#accept(parsed.document, readAt);
    else this.#refuse({ reason: parsed.reason, detail: parsed.detail });
  }

  #accept(document: PeerDocument, readAt: number): void {
    const { log, metrics, onChange } = this.#options;
    this.#refusal = undefined;
    this.#current = { document, receivedAt: readAt };
    metrics.listRefused(undefined);
    metrics.listReceived();
    const revision = formatRevision(document.revision);
    log.debug(
      { event: "list.received", revision, hash: document.hash },
      `the mounted list is revision ${revision} with ${document.peers.length} peers`,
    );
    onChange();
  }

  #refuse(refusal: MountedRefusal): void {
    const { events, log, metrics } = this.#options;
    this.#refusal = refusal;
    metrics.listRejected(refusal.reason);
    metrics.listRefused(refusal.reason);
    const kept = this.#current ? "keeping the last valid one" : "there is no earlier one";
    const note = `ignoring the mounted list: ${refusal.detail}; ${kept}`;
    log.warn({ event: "list.rejected", reason: refusal.reason }, note);
    events?.record({ type: "Warning", reason: "PeersRefused", action: "Read", note });
  }

  #fail(error: unknown, message: string): void {
    const { log, metrics } = this.#options;
    const detail = error instanceof Error ? error.message : String(error);
    if (detail === this.#failure) return;
    this.#failure = detail;
    log.warn({ event: "list.rejected", err: error }, `${message}: ${detail}`);
    metrics.listRejected("unreadable");
    metrics.listRefused("unreadable");
  }

  #readable(): void {
    if (this.#failure === undefined) return;
    this.#failure = undefined;
    this.#options.metrics.listRefused(this.#refusal?.reason);
  }
}
