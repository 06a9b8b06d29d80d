import type { PeerTarget } from "../identify/PeerTarget.ts";
import type { CoreAttempts } from "../history/CoreAttempts.ts";
import type { StaleConnection } from "../identify/StaleConnections.ts";
import type { DialAddress } from "./DialAddress.ts";

export function dialAddressOf(address: string, { tenants }: Pick<PeerTarget, "tenants">): DialAddress {
  const [ip = "", port = ""] = address.split(":");
  return { ip, port: Number(port), peerString: address, tenants };
}

/**
 * Where to dial a peer next, if anywhere. A fallback is dialed only if the advertised address has failed while the pod
 * answered the agent: otherwise, chance would decide which of them reaches a Core that has just started.
 * Core logs an error if it is asked for an address that it holds a connection to, even a stale one.
 */
export function nextDialAddress(
  target: PeerTarget,
  attempts: Pick<CoreAttempts, "dial" | "next">,
  stale: readonly StaleConnection[],
): DialAddress | undefined {
  const addresses = target.addresses.filter(
    (each) => !stale.some(({ connection }) => connection.address === each),
  );
  const [advertised, pod] = addresses;
  if (advertised === undefined) return undefined;
  if (!target.hasFallback || pod === undefined)
    return dialAddressOf(attempts.next(addresses) ?? advertised, target);
  const lastAt = (address: string): number => attempts.dial(address)?.lastAt ?? -Infinity;
  const { answer } = target;
  return answer?.address === pod && lastAt(advertised) >= answer.since && lastAt(advertised) > lastAt(pod)
    ? { ...dialAddressOf(pod, target), isFallback: true }
    : dialAddressOf(advertised, target);
}
