import type { CorePeer, MessageCounts } from "../../core/CoreApi.ts";

/** Core's counts of the messages that each connection has brought, by node id. */
export interface MessageSample {
  readonly counts: ReadonlyMap<string, MessageCounts>;
  /** In monotonic milliseconds. */
  readonly at: number;
}

/** What a peer gives Core. */
export interface Contribution {
  /** Messages per second that it brought first, and that it brought after another peer. */
  readonly uniqueRate: number;
  readonly duplicateRate: number;
  /** Core depends on it: it brings most of the new messages, or more of them than all others repeat. */
  readonly isNeeded: boolean;
}

/** The totals of an older connection may hide that it has just become Core's only path. */
const youngSeconds = 60;

/** A ledger closes about every 5 s, so a path to the quorum shows within this time. */
const windowMs = 6_000;

type Rates = Omit<Contribution, "isNeeded">;

function ratesOf(
  { ageSeconds = 0, id }: CorePeer,
  first: MessageSample,
  last: MessageSample,
): Rates | undefined {
  const total = last.counts.get(id);
  const before = ageSeconds < youngSeconds ? undefined : first.counts.get(id);
  if (!total || (before && last.at - first.at < windowMs)) return undefined;
  const seconds = before ? (last.at - first.at) / 1_000 : ageSeconds + 1;
  return {
    uniqueRate: (total.unique - (before?.unique ?? 0)) / seconds,
    duplicateRate: (total.duplicate - (before?.duplicate ?? 0)) / seconds,
  };
}

/**
 * What each authenticated peer gives, by node id. Undefined while the samples can't tell. A new connection shows its
 * worth at once, because Core asks the peer for its recent votes (Peer::recvAuth, v27.1.0). On real Cores, a relay that
 * is the only path had 12 new messages after 22 s, and idle watchers had none.
 */
export function measureContributions(
  connections: readonly CorePeer[],
  first: MessageSample,
  last: MessageSample,
): ReadonlyMap<string, Contribution> | undefined {
  const rates = new Map<string, Rates>();
  for (const connection of connections.filter(({ authenticated }) => authenticated)) {
    const measured = ratesOf(connection, first, last);
    if (!measured) return undefined;
    rates.set(connection.id, measured);
  }
  const sumOf = (field: keyof Rates, without: string): number =>
    [...rates].reduce((sum, [id, each]) => sum + (id === without ? 0 : each[field]), 0);
  return new Map(
    [...rates].map(([id, own]) => {
      const isNeeded = own.uniqueRate > Math.min(sumOf("uniqueRate", id), sumOf("duplicateRate", id));
      return [id, { ...own, isNeeded }];
    }),
  );
}
