import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import { Memo } from "../../../lib/memo/Memo.ts";

/** An agent's static peers. They apply whichever source the other peers come from. */
export class StaticPeers {
  readonly #own: readonly AnyPeer[];
  readonly #joined = new Memo<readonly AnyPeer[]>();

  constructor(own: readonly AnyPeer[]) {
    this.#own = own;
  }

  /**
   * Adds the missing static peers, even if another entry claims their address for another network.
   * Returns the same array for the same array, so that assessPeering can reuse its plan.
   */
  joinedTo(peers: readonly AnyPeer[]): readonly AnyPeer[] {
    return this.#joined.get(this, [peers], () => this.#join(peers));
  }

  #join(peers: readonly AnyPeer[]): readonly AnyPeer[] {
    const listed = peers.filter(({ nodeType }) => nodeType === "External");
    const known = new Set(listed.map(({ name }) => name));
    return [...peers, ...this.#own.filter(({ name }) => !known.has(name))];
  }
}
