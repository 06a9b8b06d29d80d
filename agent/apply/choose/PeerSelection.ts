import { withCanonicalName } from "../../../lib/contract/formerList.ts";
import type { ListDifference, PeerSelectionStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { peerSourceNames } from "../../../lib/contract/status/statusCodes.ts";
import { hasUnknownNetwork } from "../../../lib/contract/networks.ts";
import { type AnyPeer, isNamed, type Peer, tenantOf } from "../../../lib/contract/Peer.ts";
import { hashAddresses } from "../../../lib/contract/renderPeers.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { MountedDocument } from "../../files/MountedList.ts";
import { freshFor, type PeerView, type PeerViewReader } from "../../PeerView.ts";
import { choosePeers, type ChosenPeers, type ViewCandidate } from "./choosePeers.ts";

const maxNamed = 20;

function keyOf({ peerString, network }: Peer): string {
  return `${peerString}#${network}`;
}

/** The leader names networks that no picture does. */
function isAlike(pictured: Peer, listed: Peer): boolean {
  if (pictured.peerString !== listed.peerString) return false;
  return hasUnknownNetwork(pictured) || pictured.network === withCanonicalName(listed).network;
}

/** The keys of the peers that no peer of `others` matches. */
function without(
  peers: readonly Peer[],
  others: readonly Peer[],
  matches: (peer: Peer, other: Peer) => boolean,
): readonly string[] {
  const known = Map.groupBy(others, ({ peerString }) => peerString);
  const isKnown = (peer: Peer): boolean =>
    known.get(peer.peerString)?.some((other) => matches(peer, other)) === true;
  return peers.filter((peer) => !isKnown(peer)).map(keyOf);
}

/** Compares by address and network. Entries that differ only in their names are not counted. */
export function compareLists(picture: readonly Peer[], list: readonly Peer[]): ListDifference {
  const missing = without(picture, list, isAlike);
  const extra = without(list.map(withCanonicalName), picture, (listed, pictured) =>
    isAlike(pictured, listed),
  );
  return {
    missing: missing.slice(0, maxNamed),
    extra: extra.slice(0, maxNamed),
    count: missing.length + extra.length,
  };
}

/**
 * True if another validator, address or network is listed than pictured. Static peers don't count: they are settings,
 * and a leader before 0.2.0 keeps those that it started with.
 */
function differ(picture: readonly AnyPeer[], list: readonly Peer[]): boolean {
  const isFound = ({ nodeType }: AnyPeer): boolean => nodeType !== "External";
  const seen = picture.filter((peer): peer is Peer => !isNamed(peer) && isFound(peer));
  const listed = list.filter(isFound);
  // Both are sorted, so the first entry that is out of step usually settles it.
  const first = seen.find((peer, index) => !listed[index] || !isAlike(peer, listed[index]));
  if (first && !listed.some((other) => isAlike(first, other))) return true;
  return compareLists(seen, listed).count > 0;
}

/** Calls `derive` only if an argument is another object than in the call before. */
function rememberLast<A extends readonly object[], R>(derive: (...args: A) => R): (...args: A) => R {
  let last: { readonly args: A; readonly result: R } | undefined;
  return (...args) => {
    if (!last?.args.every((arg, index) => arg === args[index])) last = { args, result: derive(...args) };
    return last.result;
  };
}

interface PeerSelectionOptions {
  readonly picture: PeerViewReader;
  readonly mounted: { current(): MountedDocument | undefined };
  /** From the variable. Those of a picture replace them, however old it is. */
  readonly staticPeers: readonly AnyPeer[];
  /** Of the discovered peers, use only those of this namespace. The picture and the list stay whole, as all share them. */
  readonly onlyNamespace?: string | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/** An agent's static peers. They count whatever the source of the others is. */
export class StaticPeers {
  readonly #own: readonly AnyPeer[];

  constructor(own: readonly AnyPeer[]) {
    this.#own = own;
  }

  /**
   * These peers and the static ones that are missing, even if another entry claims their address for another network.
   * Returns the same array for the same array, because plans depend on it.
   */
  readonly joinedTo = rememberLast((peers: readonly AnyPeer[]) => this.#join(peers));

  #join(peers: readonly AnyPeer[]): readonly AnyPeer[] {
    const listed = peers.filter(({ nodeType }) => nodeType === "External");
    const known = new Set(listed.map(({ name }) => name));
    return [...peers, ...this.#own.filter(({ name }) => !known.has(name))];
  }
}

/** Milliseconds for which an outdated picture is still used: after a pause of the process, a new proof takes 5 s. */
const awakening = 10_000;

/** Milliseconds after the start to wait for a first picture. */
const firstPicture = 10_000;

/** Milliseconds between two checks for a fresh picture. */
const recheck = 5_000;

/** Chooses the peers to use, and logs when their source changes. */
export class PeerSelection {
  readonly #options: PeerSelectionOptions;
  readonly #startedAt: number;
  readonly #static = rememberLast((own: readonly AnyPeer[]) => new StaticPeers(own));
  /** When the picture was first found outdated, in monotonic milliseconds. */
  #staleSince: number | undefined;
  /** When the picture and the mounted list were first found to differ, in monotonic milliseconds. */
  #differsSince: number | undefined;
  #chosen: ChosenPeers | undefined;
  /** All peers of the last picture, in one array as long as it is the same: plans depend on it. */
  readonly #peersOf = rememberLast(({ named = [], peers }: PeerView) => [...peers, ...named]);
  readonly #confine = rememberLast((peers: readonly AnyPeer[]) => {
    const { onlyNamespace } = this.#options;
    if (onlyNamespace === undefined) return peers;
    return peers.filter((peer) => peer.nodeType === "External" || tenantOf(peer) === onlyNamespace);
  });
  /** A list that lags behind the picture stays the same for many checks. */
  readonly #differ = rememberLast(differ);
  readonly #compareLists = rememberLast(compareLists);

  constructor(options: PeerSelectionOptions) {
    this.#options = options;
    this.#startedAt = options.clock.monotonic();
  }

  /** Chooses again. Undefined while the agent waits for its first picture, or if there is no source at all. */
  choose(): ChosenPeers | undefined {
    const { log, mounted } = this.#options;
    const picture = this.#seen();
    const chosen = choosePeers({
      picture,
      mounted: mounted.current(),
      waited: this.#firstPictureIn() === 0,
    });
    this.#compare(picture);
    if (chosen && chosen.source !== this.#chosen?.source)
      log.info(
        { event: "peers.source", source: chosen.source, hash: chosen.hash },
        `using peers from the ${peerSourceNames[chosen.source]}: ${chosen.reason}`,
      );
    const staticPeers = this.#options.picture.current()?.staticPeers ?? this.#options.staticPeers;
    this.#chosen = chosen && {
      ...chosen,
      peers: this.#static(staticPeers).joinedTo(this.#confine(chosen.peers)),
      since: this.#countsSince(chosen),
    };
    return this.#chosen;
  }

  /** Milliseconds until the choice may change by the passage of time. */
  changesIn(): number {
    if (!this.#chosen) return Math.min(recheck, this.#firstPictureIn() || recheck);
    if (this.#chosen.source !== "picture") return recheck;
    const { picture } = this.#options;
    return Math.max(0, this.#staleSince === undefined ? freshFor - picture.age() : this.#countsFor());
  }

  status(): PeerSelectionStatus {
    const { clock, mounted, picture } = this.#options;
    const list = mounted.current()?.document.peers;
    const seen = picture.current()?.peers;
    const differs =
      this.#differsSince !== undefined && list && seen
        ? {
            ...this.#compareLists(seen, list),
            seconds: Math.round((clock.monotonic() - this.#differsSince) / 1_000),
          }
        : undefined;
    return {
      source: this.#chosen?.source,
      reason: this.#chosen?.reason ?? "waiting for the API to list the validators",
      hash: this.#chosen?.hash,
      ...(this.#chosen?.source === "picture" &&
        seen?.some(hasUnknownNetwork) && { addressHash: hashAddresses(seen) }),
      differs,
    };
  }

  /** Milliseconds for which the mounted list has differed from a fresh picture; 0 if it does not. */
  differsFor(): number {
    return this.#differsSince === undefined ? 0 : this.#options.clock.monotonic() - this.#differsSince;
  }

  #seen(): ViewCandidate | undefined {
    const { clock, picture } = this.#options;
    const current = picture.current();
    const hash = picture.hash();
    if (!current || hash === undefined) return undefined;
    const peers = this.#peersOf(current);
    const [now, age] = [clock.monotonic(), picture.age()];
    if (age < freshFor) this.#staleSince = undefined;
    else this.#staleSince ??= now;
    const fresh = this.#staleSince === undefined || this.#countsFor() > 0;
    const { omissions, podAddresses } = current;
    return {
      peers,
      podAddresses,
      omissions,
      hash,
      since: now - picture.unchangedFor(),
      provenAt: now - age,
      fresh,
    };
  }

  /** When these peers came into use, in monotonic milliseconds. After a change of source, that is now. */
  #countsSince({ hash, source, since }: ChosenPeers): number {
    const before = this.#chosen;
    if (before?.hash === hash) return before.since;
    return before && before.source !== source ? this.#options.clock.monotonic() : since;
  }

  /** Milliseconds for which an outdated picture is still used. */
  #countsFor(): number {
    const now = this.#options.clock.monotonic();
    return (this.#staleSince ?? now) + awakening - now;
  }

  #firstPictureIn(): number {
    const { clock, picture } = this.#options;
    if (picture.hasFailed()) return 0;
    return Math.max(0, this.#startedAt + firstPicture - clock.monotonic());
  }

  #compare(picture: ViewCandidate | undefined): void {
    const { clock, mounted } = this.#options;
    const list = mounted.current()?.document;
    const differs =
      picture?.fresh === true &&
      list !== undefined &&
      list.hash !== picture.hash &&
      this.#differ(picture.peers, list.peers);
    this.#differsSince = differs ? (this.#differsSince ?? clock.monotonic()) : undefined;
  }
}
