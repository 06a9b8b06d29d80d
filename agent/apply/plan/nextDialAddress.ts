import type { Contact } from "../identify/PeerTargets.ts";
import type { CoreAttempts } from "../history/CoreAttempts.ts";
import type { StaleConnection } from "../identify/StaleConnections.ts";
import type { DialTarget } from "../history/TenantDials.ts";

export function dialTargetOf(address: string, { tenants }: Pick<Contact, "tenants">): DialTarget {
  const [ip = "", port = ""] = address.split(":");
  return { ip, port: Number(port), peerString: address, tenants };
}

/**
 * Where to dial a peer next, if anywhere. A fallback is dialed only if the advertised address has failed while the pod
 * answered the agent: otherwise, chance would decide which of them reaches a Core that has just started.
 * Core logs an error if it is asked for an address that it holds a connection to, even a stale one.
 */
export function nextDialTarget(
  contact: Contact,
  attempts: Pick<CoreAttempts, "dial" | "next">,
  stale: readonly StaleConnection[],
): DialTarget | undefined {
  const addresses = contact.addresses.filter(
    (each) => !stale.some(({ connection }) => connection.address === each),
  );
  const [advertised, pod] = addresses;
  if (advertised === undefined) return undefined;
  if (!contact.hasFallback || pod === undefined)
    return dialTargetOf(attempts.next(addresses) ?? advertised, contact);
  const lastAt = (address: string): number => attempts.dial(address)?.lastAt ?? -Infinity;
  const { answer } = contact;
  return answer?.address === pod && lastAt(advertised) >= answer.since && lastAt(advertised) > lastAt(pod)
    ? { ...dialTargetOf(pod, contact), isFallback: true }
    : dialTargetOf(advertised, contact);
}
