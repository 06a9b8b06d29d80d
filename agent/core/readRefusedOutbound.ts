import { isRecord } from "../../lib/contract/readFields.ts";
import type { CoreResult } from "./CoreApi.ts";
import { type CoreAnswer, coreFailure, readJson } from "./readAnswer.ts";

/**
 * This meter counts each outbound connection that Core refuses after the handshake, for lack of a slot or because of
 * PREFERRED_PEERS_ONLY. It leaves out the other Core's refusals. Source: PeersList::acceptAuthenticatedPeer in
 * src/overlay/OverlayManagerImpl.cpp, v27.1.0.
 */
export const refusedOutboundMeter = "overlay.outbound.cancel";

/** Parses the count of that meter from `/metrics`. */
export function readRefusedOutbound(answer: CoreAnswer): CoreResult<number> {
  const json = readJson(answer);
  if (!json.ok) return json;
  const { metrics } = json.value;
  const meter = isRecord(metrics) ? metrics[refusedOutboundMeter] : undefined;
  if (isRecord(meter) && typeof meter.count === "number") return { ok: true, value: meter.count };
  return coreFailure("unreadable", `/metrics lacks ${refusedOutboundMeter}`);
}
