import type { Contact } from "./contact/PeerContacts.ts";
import type { CoreAttempts } from "./CoreAttempts.ts";
import type { StaleConnection } from "./drop/StaleConnections.ts";
import type { DialTarget } from "./TenantDials.ts";

/** Milliseconds after a dial to the advertised address in which the pod's may follow. A silent one takes 5 s. */
const fallbackWindow = 10_000;

export function dialTargetOf(address: string, { tenants }: Pick<Contact, "tenants">): DialTarget {
  const [ip = "", port = ""] = address.split(":");
  return { ip, port: Number(port), peerString: address, tenants };
}

/**
 * Where to dial a peer next, if anywhere. A fallback is dialed only right after the advertised address has failed, and
 * not while that answers the agent: otherwise, chance would decide which of them reaches a Core that has just started.
 * Core logs an error if it is asked for an address that it holds a connection to, even a stale one.
 */
export function nextDialTarget(
  contact: Contact,
  attempts: Pick<CoreAttempts, "dial" | "next">,
  stale: readonly StaleConnection[],
  now: number,
): DialTarget | undefined {
  const addresses = contact.addresses.filter(
    (each) => !stale.some(({ connection }) => connection.address === each),
  );
  const [advertised, pod] = addresses;
  if (advertised === undefined) return undefined;
  if (!contact.hasFallback || pod === undefined)
    return dialTargetOf(attempts.next(addresses) ?? advertised, contact);
  const lastAt = (address: string): number => attempts.dial(address)?.lastAt ?? -Infinity;
  const hasFailed = lastAt(advertised) > lastAt(pod) && now - lastAt(advertised) < fallbackWindow;
  return hasFailed && contact.answer?.address !== advertised
    ? { ...dialTargetOf(pod, contact), isFallback: true }
    : dialTargetOf(advertised, contact);
}
