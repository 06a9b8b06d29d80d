import { type CorePeer, isOutbound } from "../../../core/CoreApi.ts";
import type { Connection } from "../Connection.ts";

/** An outside peer that lost its slot to a validator. */
export interface DroppedPeer {
  readonly connection: Connection;
  /** The validator, as validatorKey names it, and the node id that it claimed. */
  readonly validator: string;
  readonly validatorId: string;
  /** Core's outbound slots, all of which were in use. */
  readonly slots: number;
  readonly bystanders: readonly Connection[];
  /** Core was closing ledgers. */
  readonly hadQuorum: boolean;
  /** In monotonic milliseconds. */
  readonly at: number;
  /** `made`: the peer was offered to Core, which has yet to answer. `over`: it refused, or had a slot to spare. */
  readonly offer: "due" | "made" | "taken" | "over";
}

/** Ledgers that stop within this time of a drop are its fault. */
const watchMs = 30_000;

/** Follows the peers that were dropped to make room, and remembers those that must not be dropped again. */
export class DroppedPeers {
  readonly #spared = new Set<string>();
  #recent: readonly DroppedPeer[] = [];

  get recent(): readonly DroppedPeer[] {
    return this.#recent;
  }

  /** True while a dropped peer has yet to be offered to Core, or Core has yet to answer. */
  get isWaiting(): boolean {
    return this.#recent.some(({ offer }) => offer === "due" || offer === "made");
  }

  /** True for a peer that Core has shown to prefer, or to need. */
  isSpared(id: string): boolean {
    return this.#spared.has(id);
  }

  spare(id: string): void {
    this.#spared.add(id);
  }

  dropped(drop: Omit<DroppedPeer, "offer">): void {
    this.#recent = [...this.#recent, { ...drop, offer: "due" }];
  }

  /** Records an offer. `outbound`: the number of Core's outbound peers. With a free slot, its answer proves nothing. */
  offered(id: string, outbound: number): void {
    this.#recent = this.#recent.map((drop) =>
      drop.connection.id === id && drop.offer === "due"
        ? { ...drop, offer: outbound < drop.slots ? "over" : "made" }
        : drop,
    );
  }

  forget(id: string): void {
    this.#recent = this.#recent.filter(({ connection }) => connection.id !== id);
  }

  /** Reads Core's answers to the offers from its connections. */
  observe(connections: readonly CorePeer[], now: number): void {
    this.#recent = this.#recent
      .filter(({ at }) => now - at < watchMs)
      .map((drop) => ({ ...drop, offer: offerAfter(drop, connections) }));
    for (const { connection, offer } of this.#recent) if (offer === "taken") this.spare(connection.id);
  }
}

function offerAfter(
  { connection, offer }: DroppedPeer,
  connections: readonly CorePeer[],
): DroppedPeer["offer"] {
  const returned = connections.find(({ id }) => id === connection.id);
  if (offer === "due") return returned ? "over" : "due";
  if (offer !== "made") return offer;
  if (returned) return isOutbound(returned) ? "taken" : "over";
  return connections.some(({ address }) => address === connection.address) ? "made" : "over";
}
