import { readFields, readList } from "../../lib/contract/readFields.ts";
import type { CoreResult, MessageCounts } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readJson } from "./readAnswer.ts";

/**
 * Parses what each connection has brought from `/peers?compact=false&fullkeys=true`. A peer without counts makes the
 * answer unreadable, because it must not pass for idle. Source: Peer::getJsonInfo and
 * OverlayManagerImpl::recordMessageMetric in src/overlay; 19.0.1 and 27.1.0 have both fields.
 */
export function readMessageCounts(answer: CoreAnswer): CoreResult<ReadonlyMap<string, MessageCounts>> {
  const json = readJson(answer);
  if (!json.ok) return json;
  const { inbound, outbound } = readFields(json.value["authenticated_peers"]);
  const counts = new Map<string, MessageCounts>();
  for (const entry of [...readList(inbound), ...readList(outbound)]) {
    const {
      duplicate_flood_message_recv: duplicate,
      id,
      unique_flood_message_recv: unique,
    } = readFields(entry);
    if (typeof id !== "string" || typeof unique !== "number" || typeof duplicate !== "number")
      return coreFailure("unreadable", "/peers lacks the counts of messages");
    counts.set(id, { unique, duplicate });
  }
  return { ok: true, value: counts };
}
