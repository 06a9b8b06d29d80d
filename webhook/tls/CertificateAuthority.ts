import "reflect-metadata";
import { createPrivateKey, randomBytes, webcrypto, type webcrypto as crypto } from "node:crypto";
import { isIP } from "node:net";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";

/** ECDSA on P-256: of the algorithms that every client supports, Go's TLS client verifies it fastest. */
const certificateAlgorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** A certificate and its key, in PEM. */
export interface SigningPair {
  readonly certificate: string;
  readonly privateKey: string;
}

/** The CA that the replicas share. */
export interface CertificateAuthority {
  /** Signs leaves. */
  readonly signing: SigningPair;
  /** Signs after the next rotation; trusted already. */
  readonly next: SigningPair | undefined;
  /** Certificates of earlier CAs that stay trusted, in PEM, the latest first. Some may have expired. */
  readonly previous: readonly string[];
}

/** Generates a key pair and lets `issue` certify it. */
async function generatePair(
  issue: (keys: crypto.CryptoKeyPair) => Promise<X509Certificate>,
): Promise<SigningPair> {
  const keys = await webcrypto.subtle.generateKey(certificateAlgorithm, true, ["sign", "verify"]);
  const certificate = await issue(keys);
  const der = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return {
    certificate: `${certificate.toString("pem")}\n`,
    privateKey: `${PemConverter.encode(der, "PRIVATE KEY")}\n`,
  };
}

/** In milliseconds. */
export const dayMs = 86_400_000;

/** A CA's validity in milliseconds. */
export const lifetimeMs = 365 * dayMs;

/**
 * Start of every certificate. The API server refuses one that is not valid yet, and the clock of a replica may be ahead
 * of the API server's by any time.
 */
const notBefore = new Date(0);

/**
 * Issues a CA, valid until a year after `now` (milliseconds since 1970). Each CA has a unique name, so that a verifier
 * with several never tries the wrong one.
 */
export async function issueAuthority(now: number): Promise<SigningPair> {
  return generatePair(async (keys) =>
    X509CertificateGenerator.createSelfSigned(
      {
        serialNumber: randomBytes(16).toString("hex"),
        name: `CN=stellar-peer-discovery CA ${randomBytes(4).toString("hex")}`,
        keys,
        notBefore,
        notAfter: new Date(now + lifetimeMs),
        signingAlgorithm: certificateAlgorithm,
        extensions: [
          new BasicConstraintsExtension(true, 0, true),
          new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
          await SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
        ],
      },
      webcrypto,
    ),
  );
}

/** The serving certificate, with its CA's certificate, in PEM. */
export interface ServingLeaf extends SigningPair {
  readonly authority: string;
}

/**
 * Issues a serving certificate for `names` (DNS names and IP addresses), valid as long as the CA. A shorter life would
 * protect nothing, as each replica also has the CA's key.
 */
export async function issueLeaf(authority: SigningPair, names: readonly string[]): Promise<SigningPair> {
  const issuer = new X509Certificate(authority.certificate);
  const der = createPrivateKey(authority.privateKey).export({ type: "pkcs8", format: "der" });
  const signingKey = await webcrypto.subtle.importKey("pkcs8", der, certificateAlgorithm, false, ["sign"]);
  return generatePair(async (keys) =>
    X509CertificateGenerator.create(
      {
        serialNumber: randomBytes(16).toString("hex"),
        subject: "CN=stellar-peer-discovery",
        // Not its text: Go compares the encoded names (crypto/x509, CertPool.findPotentialParents).
        issuer: issuer.subjectName,
        publicKey: keys.publicKey,
        signingKey,
        notBefore,
        notAfter: issuer.notAfter,
        signingAlgorithm: certificateAlgorithm,
        extensions: [
          new BasicConstraintsExtension(false, undefined, true),
          new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
          new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth]),
          await AuthorityKeyIdentifierExtension.create(issuer, false, webcrypto),
          new SubjectAlternativeNameExtension(
            names.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value })),
          ),
        ],
      },
      webcrypto,
    ),
  );
}
