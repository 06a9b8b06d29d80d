import "reflect-metadata";
import assert from "node:assert/strict";
import { webcrypto } from "node:crypto";
import { describe, it } from "node:test";
import { BasicConstraintsExtension, PemConverter, X509CertificateGenerator } from "@peculiar/x509";
import { authoritySecret, readAuthority } from "../../../webhook/tls/authoritySecret.ts";
import { trustBundle } from "../../../webhook/tls/CaBundles.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";

const start = Date.UTC(2026, 0, 1);

const year = 366 * 86_400_000;

const name = { namespace: "stellar-system", name: "ca" };

const signing = await issueAuthority(start);

const next = await issueAuthority(start);

const old = await issueAuthority(start - year);

function problem(data: Readonly<Record<string, string>>): string {
  const secret = authoritySecret(name, { signing, next: undefined, previous: [] });
  const encoded = Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString("base64")]);
  const reading = readAuthority(
    { ...secret, data: { ...secret.data, ...Object.fromEntries(encoded) } },
    start,
  );
  return reading.ok ? "none" : reading.problem;
}

describe("the Secret of a CA", () => {
  it("gives back what was written, whatever the clock says about earlier CAs", () => {
    const authority = { signing, next, previous: [old.certificate, signing.certificate] };
    const secret = authoritySecret(name, authority);
    for (const now of [start - year, start, start + year / 2])
      assert.deepEqual(readAuthority(secret, now), { ok: true, authority });
  });

  it("is unusable, with a reason, when key and certificate are not a CA's pair", async () => {
    const leaf = await issueLeaf(signing, ["a.svc"]);
    assert.match(problem({ "tls.key": next.privateKey }), /tls\.key does not match tls\.crt/);
    assert.match(problem({ "tls.crt": leaf.certificate, "tls.key": leaf.privateKey }), /not a CA/);
    assert.notEqual(problem({ "tls.crt": "no" }), "none");
    assert.notEqual(problem({ "tls.key": "" }), "none");
  });

  it("is unusable with a key that can't sign what the webhook issues", async () => {
    const algorithm = { name: "ECDSA", namedCurve: "P-384", hash: "SHA-256" };
    const keys = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
    const dates = { notBefore: new Date(start), notAfter: new Date(start + year) };
    const certificate = await X509CertificateGenerator.createSelfSigned(
      {
        name: "CN=own",
        keys,
        ...dates,
        signingAlgorithm: algorithm,
        extensions: [new BasicConstraintsExtension(true)],
      },
      webcrypto,
    );
    const key = PemConverter.encode(
      await webcrypto.subtle.exportKey("pkcs8", keys.privateKey),
      "PRIVATE KEY",
    );
    assert.match(
      problem({ "tls.crt": certificate.toString("pem"), "tls.key": key }),
      /is not an ECDSA key on P-256/,
    );
  });

  it("is unusable when it has run out", () => {
    const secret = authoritySecret(name, { signing, next, previous: [] });
    const reading = readAuthority(secret, start + year);
    assert.match(reading.ok ? "" : reading.problem, /expired/);
  });

  it("is usable without a successor that can't be read", () => {
    const secret = authoritySecret(name, { signing, next, previous: [] });
    const reading = readAuthority({ ...secret, data: { ...secret.data, "next.key": "bm8=" } }, start);
    assert.equal(reading.ok && reading.authority.next, undefined);
  });

  it("has all its CAs trusted, with the signing CA first", () => {
    const bundle = trustBundle({ signing, next, previous: [old.certificate] });
    assert.equal(
      bundle,
      signing.certificate.trimEnd() +
        "\n" +
        next.certificate.trimEnd() +
        "\n" +
        old.certificate.trimEnd() +
        "\n",
    );
  });
});
