import { isRecord } from "../../lib/contract/readFields.ts";
import type { CoreResult } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readJson } from "./readAnswer.ts";

/** Core allows four levels of inner sets (MAXIMUM_QUORUM_NESTING_LEVEL in src/scp/QuorumSetUtils.cpp, v27.1.0). */
const maxDepth = 8;

function membersOf(set: unknown, depth: number): readonly string[] | undefined {
  if (depth > maxDepth || !isRecord(set) || !Array.isArray(set.v)) return undefined;
  const members: string[] = [];
  for (const entry of set.v as readonly unknown[]) {
    const inner = typeof entry === "string" ? [entry] : membersOf(entry, depth + 1);
    if (!inner) return undefined;
    members.push(...inner);
  }
  return members;
}

/**
 * Parses the node ids of Core's quorum set, with those of its inner sets, from `/quorum?fullkeys=true`. A set that
 * can't be read whole is unreadable, because its members must never be dropped. Core shows none before its first SCP
 * message. Source: SCP::getJsonQuorumInfo and LocalNode::toJson in src/scp, v27.1.0.
 */
export function readQuorumMembers(answer: CoreAnswer): CoreResult<ReadonlySet<string>> {
  const json = readJson(answer);
  if (!json.ok) return json;
  const { qset } = json.value;
  const members = isRecord(qset) ? membersOf(qset.value, 0) : undefined;
  if (!members || members.length === 0) return coreFailure("unreadable", "/quorum shows no quorum set");
  return { ok: true, value: new Set(members) };
}
