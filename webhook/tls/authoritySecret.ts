import { createPrivateKey, X509Certificate } from "node:crypto";
import { labels, names } from "../../lib/contract/names.ts";
import type { Secret } from "../../lib/kube/KubeObject.ts";
import type { CertificateAuthority, SigningPair } from "./CertificateAuthority.ts";

const block = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/** Splits PEM into its certificates, each with a line feed at its end. */
function splitCertificates(pem: string): readonly string[] {
  return (pem.match(block) ?? []).map((certificate) => `${certificate}\n`);
}

function encode(text: string): string {
  return Buffer.from(text).toString("base64");
}

/** The Secret for a CA. `over` is the Secret to update; the update fails if that has changed. */
export function authoritySecret(
  name: { readonly namespace: string; readonly name: string },
  { signing, next, previous }: CertificateAuthority,
  over?: Secret,
): Secret {
  const resourceVersion = over?.metadata.resourceVersion;
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      ...name,
      ...(resourceVersion !== undefined && { resourceVersion }),
      labels: { ...over?.metadata.labels, [labels.managedBy]: names.manager },
      ...(over?.metadata.annotations && { annotations: over.metadata.annotations }),
    },
    type: "kubernetes.io/tls",
    data: {
      "tls.crt": encode(signing.certificate),
      "tls.key": encode(signing.privateKey),
      ...(next && { "next.crt": encode(next.certificate), "next.key": encode(next.privateKey) }),
      ...(previous.length > 0 && { "previous.crt": encode(previous.join("")) }),
    },
  };
}

type AuthorityReading =
  | { readonly ok: true; readonly authority: CertificateAuthority }
  | { readonly ok: false; readonly problem: string };

function text(secret: Secret, key: string): string {
  return Buffer.from(secret.data?.[key] ?? "", "base64").toString("utf8");
}

function readPair(secret: Secret, name: string): SigningPair {
  const pair = { certificate: text(secret, `${name}.crt`), privateKey: text(secret, `${name}.key`) };
  const certificate = new X509Certificate(pair.certificate);
  if (!certificate.ca) throw new Error(`${name}.crt is not a CA certificate`);
  const key = createPrivateKey(pair.privateKey);
  if (!certificate.checkPrivateKey(key)) throw new Error(`${name}.key does not match ${name}.crt`);
  // issueLeaf signs only with this kind of key.
  if (key.asymmetricKeyDetails?.namedCurve !== "prime256v1")
    throw new Error(`${name}.key is not an ECDSA key on P-256`);
  return pair;
}

/**
 * Reads the CA, or says what is wrong with it. Invalid `next` and `previous` certificates count as absent, expired ones
 * don't: replicas with different clocks must agree on the caBundle. An expired certificate in it does no harm, as Go
 * checks the dates when it verifies (crypto/x509, Certificate.Verify).
 */
export function readAuthority(secret: Secret, now: number): AuthorityReading {
  try {
    const signing = readPair(secret, "tls");
    const until = new X509Certificate(signing.certificate).validToDate;
    if (until.getTime() <= now) return { ok: false, problem: `the CA expired on ${until.toISOString()}` };
    return { ok: true, authority: { signing, next: readNext(secret), previous: readPrevious(secret) } };
  } catch (error) {
    return { ok: false, problem: error instanceof Error ? error.message : String(error) };
  }
}

function readNext(secret: Secret): SigningPair | undefined {
  try {
    return readPair(secret, "next");
  } catch {
    return undefined;
  }
}

function readPrevious(secret: Secret): readonly string[] {
  return splitCertificates(text(secret, "previous.crt")).filter((certificate) => {
    try {
      return new X509Certificate(certificate).ca;
    } catch {
      return false;
    }
  });
}
