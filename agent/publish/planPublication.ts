import { hasStatedNames, withStatedName } from "../../lib/contract/formerList.ts";
import { configMapKeys } from "../../lib/contract/names.ts";
import { parsePeerDocument } from "../../lib/contract/parsePeerDocument.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import { hashPeers, renderPeers } from "../../lib/contract/renderPeers.ts";
import type { Revision } from "../../lib/contract/revision.ts";
import { type WithholdReason, withholdReasons } from "../../lib/contract/status/statusCodes.ts";
import type { StoredDocument } from "./readStoredDocument.ts";

/** The first check of a list that shrank by more than half. */
export interface ShrinkCheck {
  readonly count: number;
  /** In monotonic milliseconds, possibly before this agent became leader. */
  readonly at: number;
}

/** What a leader remembers of its own writes. */
export interface PublicationMemory {
  readonly epoch: number;
  /** Hash of this leader's last document, in any epoch. */
  readonly lastHash: string | undefined;
  /** When this leader last replaced data of another writer, or -Infinity. */
  readonly restoredAt: number;
  readonly shrink: ShrinkCheck | undefined;
}

export interface PublicationInput {
  readonly stored: StoredDocument;
  readonly view: {
    readonly peers: readonly Peer[];
    /** Milliseconds since the view last matched the API. */
    readonly age: number;
    /** Milliseconds since its peers last changed. */
    readonly unchangedFor: number;
    /** The only namespace that it can show; undefined if it shows all. */
    readonly confinedTo?: string | undefined;
  };
  readonly memory: PublicationMemory;
  /** In monotonic milliseconds. */
  readonly now: number;
}

export type PublicationPlan =
  | { readonly action: "nothing" }
  | {
      readonly action: "write";
      readonly revision: Revision;
      readonly hash: string;
      readonly data: Readonly<Record<string, string>>;
      readonly count: number;
      /** Replaces data that no agent wrote. */
      readonly restores: boolean;
    }
  | {
      readonly action: "withhold";
      readonly reason: WithholdReason;
      readonly detail: string;
      /** When to check again, in monotonic milliseconds; absent: at the next change. */
      readonly retryAt?: number;
      readonly shrink?: ShrinkCheck;
    };

/** Milliseconds before the second check of a list that shrank by more than half. */
const shrinkRecheckMs = 30_000;

/** Minimum milliseconds between two replacements of another writer's data. */
const restorePauseMs = 30_000;

function isUnchanged(stored: StoredDocument, data: Readonly<Record<string, string>>, hash: string): boolean {
  const entries = Object.entries(data);
  return (
    stored.revision !== undefined &&
    stored.revision.epoch <= stored.epoch &&
    stored.hash === hash &&
    stored.binaryKeys.length === 0 &&
    Object.keys(stored.data).length === entries.length + 1 &&
    entries.every(([key, value]) => stored.data[key] === value)
  );
}

/** The sequence grows by one with each write and restarts at 1 in a new epoch. See Revision. */
function nextRevision({ stored, memory: { epoch } }: PublicationInput): Revision {
  const known = stored.revision?.epoch === epoch ? stored.revision.sequence : 0;
  return { epoch, sequence: known + 1 };
}

/**
 * Protects against a list that vanishes by mistake. If more than half is gone, a second check must agree 30 s later,
 * based on a newer view that has not lost half again. The first check counts from when the view changed, even under
 * another leader.
 */
function guardShrinking({ stored, view, memory, now }: PublicationInput): PublicationPlan | undefined {
  const { peers, age, unchangedFor } = view;
  const count = peers.length;
  if (stored.count === undefined || count * 2 >= stored.count) return undefined;
  const known = memory.shrink && count * 2 >= memory.shrink.count ? memory.shrink : undefined;
  const first = known ?? { count, at: now - unchangedFor };
  const due = first.at + shrinkRecheckMs;
  if (now >= due && now - age > first.at) return undefined;
  const detail = `the list shrank from ${stored.count} to ${count} validators; a second check must confirm it`;
  return {
    action: "withhold",
    reason: "shrinking",
    detail,
    retryAt: Math.max(due, now + 1000),
    shrink: first,
  };
}

/**
 * A leader that can't read namespaces sees only its own, and must not remove the validators of others. An edited list
 * that can't be parsed may contain such validators.
 */
function guardConfined({ stored, view: { confinedTo } }: PublicationInput): PublicationPlan | undefined {
  if (confinedTo === undefined) return undefined;
  const parsed = parsePeerDocument(stored.data);
  const isOther = ({ cluster, imported = false, namespace }: Peer): boolean =>
    (cluster === undefined || imported) && namespace !== "" && namespace !== confinedTo;
  const isFilled = stored.data[configMapKeys.peersJson] !== undefined && stored.count !== 0;
  const hasOthers = parsed.ok ? parsed.document.peers.some(isOther) : isFilled;
  return hasOthers ? { action: "withhold", reason: "confined", detail: withholdReasons.confined } : undefined;
}

/** An outdated leader writes nothing. If the Lease is behind the list, the provisioner raises its epoch. */
function guardEpoch({ stored, memory: { epoch } }: PublicationInput): PublicationPlan | undefined {
  if (stored.epoch <= epoch) return undefined;
  const detail = `the ConfigMap has epoch ${stored.epoch}, this leader has ${epoch}: another agent leads, or the provisioner will raise the Lease's`;
  return { action: "withhold", reason: "epoch-behind", detail };
}

function guardRestoring(
  { stored, memory, now }: PublicationInput,
  hash: string,
): PublicationPlan | undefined {
  const { restoredAt, lastHash } = memory;
  const due = restoredAt + restorePauseMs;
  if (!stored.foreign || now >= due || hash !== lastHash) return undefined;
  const reason = "other-writer";
  return { action: "withhold", reason, detail: withholdReasons[reason], retryAt: due };
}

/** A list keeps the names of format 1 while it has any, because agents of that format may still read it. */
function nameAsStored(peers: readonly Peer[], stored: StoredDocument): readonly Peer[] {
  if (peers.every(({ statedNetwork }) => statedNetwork === undefined)) return peers;
  const parsed = parsePeerDocument(stored.data);
  return parsed.ok && hasStatedNames(parsed.document.peers) ? peers.map(withStatedName) : peers;
}

/**
 * Decides what the leader does about the ConfigMap. If the content is already equal, nothing is written, no
 * matter who wrote it and in which epoch.
 */
export function planPublication(input: PublicationInput): PublicationPlan {
  const { stored, view } = input;
  const peers = nameAsStored(view.peers, stored);
  const data = renderPeers(peers);
  const hash = hashPeers(data[configMapKeys.peersJson] ?? "");
  if (isUnchanged(stored, data, hash)) return { action: "nothing" };
  const guarded =
    guardEpoch(input) ?? guardConfined(input) ?? guardShrinking(input) ?? guardRestoring(input, hash);
  if (guarded) return guarded;
  const revision = nextRevision(input);
  return { action: "write", revision, hash, data, count: peers.length, restores: stored.foreign };
}

/** Minimum milliseconds between two writes of the list. */
const spacingMs = 1000;

/**
 * Maximum bytes per millisecond: 300 MB in the ten minutes for which etcd keeps each version (kube-apiserver 1.37,
 * --etcd-compaction-interval). It stores 2 GiB by default, and the provisioner copies the list.
 */
const bytesPerMs = 500;

/** Milliseconds from a write of this data to the next one: a second, and two for a full list. */
export function spacingAfter(data: Readonly<Record<string, string>>): number {
  return Math.max(spacingMs, Buffer.byteLength(Object.values(data).join("")) / bytesPerMs);
}
