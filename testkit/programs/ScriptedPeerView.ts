import type { PeerView, PeerViewReader } from "../../agent/PeerView.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import { makeDocument } from "../fixtures/makeDocument.ts";

/** A view that the test sets. It is absent at first, then continuously proven until `cutOff`. */
export class ScriptedPeerView implements PeerViewReader {
  /** True once an API request has failed. */
  failed = false;
  readonly #clock: Clock;
  #view: PeerView | undefined;
  #hash: string | undefined;
  #changedAt = 0;
  /** Monotonic milliseconds of the last proof; undefined while it is proven at every moment. */
  #provenAt: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Makes the API show these peers. */
  see(peers: readonly Peer[], more: Partial<PeerView> = {}): void {
    const { hash } = makeDocument(peers);
    if (hash !== this.#hash) this.#changedAt = this.#clock.monotonic();
    this.#view = { peers, omissions: [], ...more };
    this.#hash = hash;
  }

  /** Makes the API unreachable, starting `since` milliseconds ago. */
  cutOff(since = 0): void {
    this.#provenAt = this.#clock.monotonic() - since;
  }

  /** Makes the API reachable again, with the same peers. */
  restore(): void {
    this.#provenAt = undefined;
  }

  get peers(): readonly Peer[] | undefined {
    return this.#view?.peers;
  }

  current(): PeerView | undefined {
    return this.#view;
  }

  age(): number {
    if (!this.#view) return Infinity;
    const now = this.#clock.monotonic();
    return now - (this.#provenAt ?? now);
  }

  unchangedFor(): number {
    return this.#view ? this.#clock.monotonic() - this.#changedAt : 0;
  }

  hash(): string | undefined {
    return this.#hash;
  }

  hasFailed(): boolean {
    return this.failed;
  }
}
