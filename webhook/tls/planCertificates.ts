import { X509Certificate } from "node:crypto";
import { type CertificateAuthority, dayMs, lifetimeMs, type ServingLeaf } from "./CertificateAuthority.ts";

interface CertificateLife {
  /** Milliseconds since 1970. */
  readonly notAfter: number;
  /**
   * The time after two thirds of its life. The life starts at issuance, not at notBefore, which is 1970 in our
   * certificates.
   */
  readonly renewAt: number;
}

/** Reads the validity of a certificate in PEM. Throws if that is invalid. */
export function certificateLife(certificate: string): CertificateLife {
  const { validFromDate, validToDate } = new X509Certificate(certificate);
  const notAfter = validToDate.getTime();
  const life = Math.min(notAfter - validFromDate.getTime(), lifetimeMs);
  return { notAfter, renewAt: notAfter - life / 3 };
}

type AuthorityPlan = "keep" | "stage" | "promote";

/** Milliseconds for which the next CA is in every caBundle before it signs, so that each replica sees it in time. */
const stagedMs = dayMs;

/**
 * Rotates the CA in two steps, each one update of the Secret. After two thirds of its life, the next CA is staged and
 * trusted. A day later it signs, and the old one stays trusted. So no replica ever serves a leaf that the API server
 * does not trust. `now` is in milliseconds since 1970.
 */
export function planAuthority({ signing, next }: CertificateAuthority, now: number): AuthorityPlan {
  if (next && now >= certificateLife(next.certificate).notAfter - lifetimeMs + stagedMs) return "promote";
  return !next && now >= certificateLife(signing.certificate).renewAt ? "stage" : "keep";
}

type LeafPlan =
  | { readonly action: "keep" }
  | { readonly action: "issue"; readonly reason: "first" | "new authority" };

/**
 * Decides whether to issue a leaf: at the start, and for a new CA as soon as the API server trusts that (`trusted`), or
 * if the present leaf has expired anyway. It never renews a leaf under the same CA, because both expire together. `now`
 * is in milliseconds since 1970.
 */
export function planLeaf(
  leaf: ServingLeaf | undefined,
  authority: CertificateAuthority,
  trusted: boolean,
  now: number,
): LeafPlan {
  if (!leaf) return { action: "issue", reason: "first" };
  if (leaf.authority === authority.signing.certificate) return { action: "keep" };
  const isDue = trusted || now >= certificateLife(leaf.certificate).notAfter;
  return isDue ? { action: "issue", reason: "new authority" } : { action: "keep" };
}
