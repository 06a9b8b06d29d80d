import type { ListDifference, PeerSelectionStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { peerSourceNames } from "../../../lib/contract/status/statusCodes.ts";
import { hasUnknownNetwork } from "../../../lib/contract/networks.ts";
import { type AnyPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import { hashAddresses } from "../../../lib/contract/renderPeers.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { MountedDocument } from "../../files/MountedList.ts";
import { freshForMs, type PeerViewReader } from "../../PeerView.ts";
import { choosePeers, type ChosenPeers, type ViewCandidate } from "./choosePeers.ts";
import { compareLists, listsDiffer } from "./compareLists.ts";
import { StaticPeers } from "./StaticPeers.ts";

interface PeerSelectionOptions {
  readonly view: PeerViewReader;
  readonly mounted: { current(): MountedDocument | undefined };
  /** The static peers from the environment. Those of a peer view replace them, however old the view is. */
  readonly staticPeers: readonly AnyPeer[];
  /** Limits the discovered peers to this namespace. The view and the list stay whole, because all agents share them. */
  readonly onlyNamespace?: string | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/** Milliseconds for which a stale view stays in use: after a pause of the process, confirming it takes 5 s. */
const staleGraceMs = 10_000;

/** Milliseconds after the start to wait for a first view. */
const firstViewWaitMs = 10_000;

/** Milliseconds between two checks for a fresh view. */
const recheckMs = 5_000;

/** Chooses the peers to use, and logs when their source changes. */
export class PeerSelection {
  readonly #options: PeerSelectionOptions;
  readonly #startedAt: number;
  readonly #static = new Memo<StaticPeers>();
  /** When the view was first found stale, in monotonic milliseconds. */
  #staleSince: number | undefined;
  /** When the view and the mounted list were first found to differ, in monotonic milliseconds. */
  #differsSince: number | undefined;
  #chosen: ChosenPeers | undefined;
  /** All peers of a view. The same view gives the same array, so that assessPeering can reuse its plan. */
  readonly #allPeers = new Memo<readonly AnyPeer[]>();
  readonly #confined = new Memo<readonly AnyPeer[]>();
  /** A list that lags behind the view stays the same for many checks. */
  readonly #differs = new Memo<boolean>();
  readonly #difference = new Memo<ListDifference>();

  constructor(options: PeerSelectionOptions) {
    this.#options = options;
    this.#startedAt = options.clock.monotonic();
  }

  /** Chooses the peers. Returns undefined while the agent waits for its first view, or if there is no source at all. */
  choose(): ChosenPeers | undefined {
    const { log, mounted } = this.#options;
    const view = this.#observeView();
    const chosen = choosePeers({
      view,
      mounted: mounted.current(),
      waited: this.#firstViewIn() === 0,
    });
    this.#compare(view);
    if (chosen && chosen.source !== this.#chosen?.source)
      log.info(
        { event: "peers.source", source: chosen.source, hash: chosen.hash },
        `using peers from the ${peerSourceNames[chosen.source]}: ${chosen.reason}`,
      );
    const staticPeers = this.#options.view.current()?.staticPeers ?? this.#options.staticPeers;
    this.#chosen = chosen && {
      ...chosen,
      peers: this.#static
        .get(this, [staticPeers], () => new StaticPeers(staticPeers))
        .joinedTo(this.#confine(chosen.peers)),
      since: this.#inUseSince(chosen),
    };
    return this.#chosen;
  }

  /** Milliseconds until the choice may change without any event. */
  changesIn(): number {
    if (!this.#chosen) return Math.min(recheckMs, this.#firstViewIn() || recheckMs);
    if (this.#chosen.source !== "picture") return recheckMs;
    const { view } = this.#options;
    return Math.max(0, this.#staleSince === undefined ? freshForMs - view.age() : this.#graceLeft());
  }

  status(): PeerSelectionStatus {
    const { clock, mounted, view } = this.#options;
    const list = mounted.current()?.document.peers;
    const viewed = view.current()?.peers;
    const differs =
      this.#differsSince !== undefined && list && viewed
        ? {
            ...this.#difference.get(this, [viewed, list], () => compareLists(viewed, list)),
            seconds: Math.round((clock.monotonic() - this.#differsSince) / 1_000),
          }
        : undefined;
    return {
      source: this.#chosen?.source,
      reason: this.#chosen?.reason ?? "waiting for the API to list the validators",
      hash: this.#chosen?.hash,
      ...(this.#chosen?.source === "picture" &&
        viewed?.some(hasUnknownNetwork) && { addressHash: hashAddresses(viewed) }),
      differs,
    };
  }

  /** Milliseconds for which the mounted list has differed from a fresh view; 0 if it does not. */
  differsFor(): number {
    return this.#differsSince === undefined ? 0 : this.#options.clock.monotonic() - this.#differsSince;
  }

  #confine(peers: readonly AnyPeer[]): readonly AnyPeer[] {
    const { onlyNamespace } = this.#options;
    if (onlyNamespace === undefined) return peers;
    return this.#confined.get(this, [peers], () =>
      peers.filter((peer) => peer.nodeType === "External" || tenantOf(peer) === onlyNamespace),
    );
  }

  #observeView(): ViewCandidate | undefined {
    const { clock, view } = this.#options;
    const current = view.current();
    const hash = view.hash();
    if (!current || hash === undefined) return undefined;
    const peers = this.#allPeers.get(this, [current], () => [...current.peers, ...(current.named ?? [])]);
    const [now, age] = [clock.monotonic(), view.age()];
    if (age < freshForMs) this.#staleSince = undefined;
    else this.#staleSince ??= now;
    const fresh = this.#staleSince === undefined || this.#graceLeft() > 0;
    const { omissions, podAddresses } = current;
    return {
      peers,
      podAddresses,
      omissions,
      hash,
      since: now - view.unchangedFor(),
      provenAt: now - age,
      fresh,
    };
  }

  /** When these peers came into use, in monotonic milliseconds. After a change of source, that is now. */
  #inUseSince({ hash, source, since }: ChosenPeers): number {
    const before = this.#chosen;
    if (before?.hash === hash) return before.since;
    return before && before.source !== source ? this.#options.clock.monotonic() : since;
  }

  /** Milliseconds for which a stale view stays in use. */
  #graceLeft(): number {
    const now = this.#options.clock.monotonic();
    return (this.#staleSince ?? now) + staleGraceMs - now;
  }

  #firstViewIn(): number {
    const { clock, view } = this.#options;
    if (view.hasFailed()) return 0;
    return Math.max(0, this.#startedAt + firstViewWaitMs - clock.monotonic());
  }

  #compare(view: ViewCandidate | undefined): void {
    const { clock, mounted } = this.#options;
    const list = mounted.current()?.document;
    const differs =
      view?.fresh === true &&
      list !== undefined &&
      list.hash !== view.hash &&
      this.#differs.get(this, [view.peers, list.peers], () => listsDiffer(view.peers, list.peers));
    this.#differsSince = differs ? (this.#differsSince ?? clock.monotonic()) : undefined;
  }
}
