import type { CoreHistory } from "../history/CoreHistory.ts";
import type { DialAddress } from "../plan/DialAddress.ts";
import type { ActOptions } from "./ActOptions.ts";

/** Asks Core to connect to an address. A later reconcile shows whether it did. */
export async function dialPeer(
  peer: DialAddress,
  { clock, core, log, metrics }: ActOptions,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<void> {
  const { ip, port, peerString } = peer;
  const isFirst = history.attempts.dial(peerString) === undefined;
  // Record the dial before the call, so that the backoff applies whatever the result.
  history.attempts.dialed(peerString, clock.monotonic());
  history.tenantDials.dialed(peer, clock.monotonic());
  const result = await core.connect(ip, port, signal);
  history.lastStepAt = clock.monotonic();
  metrics.dialed(result.ok ? "asked" : "failed");
  if (result.ok) {
    history.dialError = undefined;
    log.debug({ event: "core.connect", peer: peerString }, `asked Core to connect to ${peerString}`);
    return;
  }
  history.dialError = `connect to ${peerString}: ${result.reason}, ${result.detail}`;
  const fields = { event: "core.connect.failed", peer: peerString, reason: result.reason } as const;
  log[isFirst ? "warn" : "debug"](fields, `could not ask Core to ${history.dialError}`);
}
