import { annotations, configMapKeys, names } from "../../lib/contract/names.ts";
import { parsePeerDocument } from "../../lib/contract/parsePeerDocument.ts";
import { hashPeers, isRendering } from "../../lib/contract/renderPeers.ts";
import { parseRevision, type Revision } from "../../lib/contract/revision.ts";
import type { ConfigMap, ManagedFields } from "../../lib/kube/KubeObject.ts";

/** The readable parts of the ConfigMap. */
export interface StoredDocument {
  readonly resourceVersion: string;
  readonly data: Readonly<Record<string, string>>;
  readonly binaryKeys: readonly string[];
  /** Undefined if it is not EPOCH.SEQUENCE. */
  readonly revision: Revision | undefined;
  /** The epoch that fences writes: from the annotation, otherwise from the revision, otherwise 0. */
  readonly epoch: number;
  readonly hash: string | undefined;
  /** Number of listed validators; undefined if peers.json is not a list. */
  readonly count: number | undefined;
  /** True if another client changed the data. */
  readonly foreign: boolean;
  /** The last field manager other than the agents; `unknown` if the object does not say. */
  readonly otherWriter: string;
}

function findOtherWriter(managedFields: readonly ManagedFields[] | undefined): string {
  const others = (managedFields ?? []).filter(
    ({ manager }) => manager && manager !== names.agentFieldManager,
  );
  const newest = others.reduce<ManagedFields | undefined>(
    (latest, entry) => (latest && (latest.time ?? "") > (entry.time ?? "") ? latest : entry),
    undefined,
  );
  return newest?.manager ?? "unknown";
}

function countEntries(peersJson: string | undefined): number | undefined {
  if (peersJson === undefined) return undefined;
  try {
    const parsed: unknown = JSON.parse(peersJson);
    return Array.isArray(parsed) ? parsed.length : undefined;
  } catch {
    return undefined;
  }
}

function readEpoch(annotation: string | undefined): number | undefined {
  if (annotation === undefined || !/^\d{1,15}$/.test(annotation)) return undefined;
  return Number(annotation);
}

/** True if the data is exactly what an agent or the provisioner renders from its peers.json. */
function isRendered(data: Readonly<Record<string, string>>, hash: string | undefined): boolean {
  const peersJson = data[configMapKeys.peersJson];
  if (peersJson === undefined || (hash !== undefined && hash !== hashPeers(peersJson))) return false;
  const parsed = parsePeerDocument(data);
  if (!parsed.ok) return false;
  // Without a hash, only the provisioner's initial empty list is valid.
  if (hash === undefined && parsed.document.peers.length > 0) return false;
  return isRendering(data, parsed.document.peers);
}

/** True if the last writer was an agent of any version. Two writers within a second can't be told apart. */
function isFromAgent(managedFields: readonly ManagedFields[] = []): boolean {
  const latest = (agents: boolean): string =>
    managedFields
      .filter(({ manager }) => (manager === names.agentFieldManager) === agents)
      .reduce((last, { time = "" }) => (time > last ? time : last), "");
  return latest(true) > latest(false);
}

/** True if an agent or the provisioner wrote the data: an agent of a later version may list more than this one. */
function isOurs({ data = {}, metadata }: ConfigMap, hash: string | undefined): boolean {
  const isWhole = hash !== undefined && hash === hashPeers(data[configMapKeys.peersJson] ?? "");
  return isRendered(data, hash) || (isWhole && isFromAgent(metadata.managedFields));
}

/** Reads the ConfigMap from the API. Never throws. */
export function readStoredDocument(configMap: ConfigMap): StoredDocument {
  const data = configMap.data ?? {};
  const binaryKeys = Object.keys(configMap.binaryData ?? {});
  const revision = parseRevision(data[configMapKeys.revision] ?? "");
  const hash = configMap.metadata.annotations?.[annotations.hash];
  const empty = Object.keys(data).length === 0 && binaryKeys.length === 0;
  return {
    resourceVersion: configMap.metadata.resourceVersion ?? "",
    data,
    binaryKeys,
    revision,
    epoch: readEpoch(configMap.metadata.annotations?.[annotations.epoch]) ?? revision?.epoch ?? 0,
    hash,
    count: countEntries(data[configMapKeys.peersJson]),
    foreign: !empty && (binaryKeys.length > 0 || !isOurs(configMap, hash)),
    otherWriter: findOtherWriter(configMap.metadata.managedFields),
  };
}
