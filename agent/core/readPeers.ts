import { isRecord } from "../../lib/contract/readFields.ts";
import type { CorePeer, CorePeers, CoreResult } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readJson } from "./readAnswer.ts";

type Group = Pick<CorePeer, "direction" | "authenticated">;

const directions = ["inbound", "outbound"] as const;

/** Pending peers are strings and authenticated ones are objects, but both are accepted in either list. */
function readEntry(entry: unknown, group: Group): CorePeer | undefined {
  if (typeof entry === "string") return { address: entry, id: "", ...group };
  if (!isRecord(entry) || typeof entry.address !== "string") return undefined;
  const { address, elapsed, id } = entry;
  const age = typeof elapsed === "number" && { ageSeconds: elapsed };
  return { address, id: typeof id === "string" ? id : "", ...group, ...age };
}

/** Core writes an empty list as `null`. Any other value that is not a list counts as one unreadable entry. */
function readList(list: unknown, group: Group): CorePeers {
  if (list === null) return { connections: [], unread: 0 };
  if (!Array.isArray(list)) return { connections: [], unread: 1 };
  const entries = list as readonly unknown[];
  const connections = entries.flatMap((entry) => readEntry(entry, group) ?? []);
  return { connections, unread: entries.length - connections.length };
}

function readGroup(group: unknown, authenticated: boolean): CorePeers {
  if (!isRecord(group)) return { connections: [], unread: 1 };
  const lists = directions.map((direction) => readList(group[direction], { direction, authenticated }));
  return {
    connections: lists.flatMap(({ connections }) => connections),
    unread: lists.reduce((sum, { unread }) => sum + unread, 0),
  };
}

/**
 * Parses the answer to `/peers`. An unreadable entry is skipped and counted. The whole answer is unreadable only if
 * it lacks the authenticated peers, because Core logs an error if it is asked to connect to a peer it already has.
 * Source: CommandHandler::peers in src/main/CommandHandler.cpp, which writes pending peers with `toString()` and
 * authenticated ones with `getJsonInfo()`; recordings of 19.0.1 and 27.1.0.
 */
export function readPeers(answer: CoreAnswer): CoreResult<CorePeers> {
  const json = readJson(answer);
  if (!json.ok) return json;
  const { authenticated_peers: authenticated, pending_peers: pending } = json.value;
  for (const direction of directions) {
    const list = isRecord(authenticated) ? authenticated[direction] : undefined;
    if (list !== null && !Array.isArray(list))
      return coreFailure("unreadable", `/peers lacks authenticated_peers.${direction}`);
  }
  const groups = [readGroup(authenticated, true), readGroup(pending, false)] as const;
  return {
    ok: true,
    value: {
      connections: groups.flatMap(({ connections }) => connections),
      unread: groups[0].unread + groups[1].unread,
    },
  };
}
