import { keysOf, readQuorumSet } from "../../lib/contract/QuorumSet.ts";
import { readFields, readList } from "../../lib/contract/readFields.ts";
import type { CoreResult, OwnQuorum } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readJson } from "./readAnswer.ts";

/**
 * Parses Core's node id and quorum set from `/quorum?fullkeys=true`. A set that can't be read whole is unreadable,
 * because its members must never be dropped. Core shows none before its first SCP message, which a validator sends at
 * its start unless it waits for consensus. Source: SCP::getJsonQuorumInfo and LocalNode::toJson in src/scp, v27.1.0.
 */
export function readOwnQuorum(answer: CoreAnswer): CoreResult<OwnQuorum> {
  const json = readJson(answer);
  if (!json.ok) return json;
  const { node: nodeId, qset } = json.value;
  const { disagree, missing, value } = readFields(qset);
  const set = readQuorumSet(value);
  const members = new Set(set && keysOf(set));
  if (!set || members.size === 0 || typeof nodeId !== "string")
    return coreFailure("unreadable", "/quorum shows no quorum set");
  const named = new Set([...readList(missing), ...readList(disagree)]);
  const absent = [...members].filter((key) => named.has(key));
  return { ok: true, value: { nodeId, set, members, ...(absent.length > 0 && { missing: absent }) } };
}
