import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import type { SigningPair } from "./CertificateAuthority.ts";

/** The files of a mounted Secret of type kubernetes.io/tls; undefined if missing. */
export interface MountedPair {
  readonly certificate: string | undefined;
  readonly privateKey: string | undefined;
}

type MountedLeafReading =
  | { readonly ok: true; readonly leaf: SigningPair }
  | { readonly ok: false; readonly problem: string };

function refuse(problem: string): MountedLeafReading {
  return { ok: false, problem };
}

/**
 * Reads a serving certificate from mounted files, or says what is wrong with them. `now` is in milliseconds since 1970.
 */
export function readMountedLeaf({ certificate, privateKey }: MountedPair, now: number): MountedLeafReading {
  if (certificate === undefined || privateKey === undefined)
    return refuse(
      "tls.crt or tls.key is missing; check that the Secret exists, or that cert-manager has issued the Certificate",
    );
  try {
    const leaf = new X509Certificate(certificate);
    if (!leaf.checkPrivateKey(createPrivateKey(privateKey)))
      return refuse("tls.key does not match tls.crt, as while they are replaced");
    if (leaf.validToDate.getTime() <= now)
      return refuse(`tls.crt expired on ${leaf.validToDate.toISOString()}`);
    // Also reads the certificates after the first, as the server will.
    createSecureContext({ cert: certificate, key: privateKey });
    return { ok: true, leaf: { certificate, privateKey } };
  } catch (error) {
    return refuse(`tls.crt or tls.key is invalid: ${error instanceof Error ? error.message : String(error)}`);
  }
}
