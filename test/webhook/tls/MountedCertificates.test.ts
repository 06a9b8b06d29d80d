import assert from "node:assert/strict";
import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { issueAuthority, issueLeaf, type SigningPair } from "../../../webhook/tls/CertificateAuthority.ts";
import { MountedCertificates } from "../../../webhook/tls/MountedCertificates.ts";
import { type MountedPair, readMountedLeaf } from "../../../webhook/tls/readMountedLeaf.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { handshake } from "./handshake.ts";

const now = Date.now();

const authority = await issueAuthority(now);

const leaf = await issueLeaf(authority, ["webhook.stellar-system.svc"]);

const other = await issueLeaf(authority, ["webhook.stellar-system.svc"]);

const pair: MountedPair = leaf;

function problem(change: Partial<MountedPair>, at = now): string {
  const reading = readMountedLeaf({ ...pair, ...change }, at);
  assert.ok(!reading.ok, "it was taken");
  return reading.problem;
}

describe("readMountedLeaf", () => {
  it("takes certificate and key", () => {
    const reading = readMountedLeaf(pair, now);
    assert.ok(reading.ok);
    assert.equal(reading.leaf.certificate, leaf.certificate);
    assert.equal(reading.leaf.privateKey, leaf.privateKey);
  });

  it("says what is missing, and what to look at", () => {
    assert.match(problem({ certificate: undefined }), /missing.*cert-manager has issued the Certificate/);
    assert.match(problem({ privateKey: undefined }), /that the Secret exists/);
  });

  it("takes no key of another certificate, as in the middle of a replacement", () => {
    assert.match(problem({ privateKey: other.privateKey }), /does not match/);
  });

  it("rejects an expired or malformed certificate", () => {
    assert.match(problem({}, now + 365 * 86_400_000), /expired on/);
    assert.match(problem({ certificate: "x" }), /is invalid/);
    assert.match(problem({ privateKey: "x" }), /is invalid/);
    const cut = leaf.certificate + authority.certificate.slice(0, 200);
    assert.match(problem({ certificate: cut }), /is invalid/, "a server reads what follows, too");
    assert.ok(readMountedLeaf({ ...pair, certificate: leaf.certificate + authority.certificate }, now).ok);
  });
});

const name = "webhook.stellar-system.svc";

const patience = 20_000;

/** A replica whose certificate is mounted, as the kubelet mounts a Secret: all of it is replaced at once. */
class MountedReplica {
  readonly log = new RecordedLog();
  readonly served: SigningPair[] = [];
  readonly certificates: MountedCertificates;
  readonly #directory: string;
  readonly #ending = new AbortController();
  readonly #running: Promise<unknown>;
  #generation = 0;

  private constructor(directory: string) {
    this.#directory = directory;
    this.certificates = new MountedCertificates({
      clock: systemClock,
      log: this.log,
      directory,
      onCertificate: (certificate) => this.served.push(certificate),
    });
    this.#running = this.certificates.run(this.#ending.signal).catch((error: unknown) => {
      if (!this.#ending.signal.aborted) throw error;
    });
  }

  static async start(): Promise<MountedReplica> {
    const directory = await mkdtemp(join(tmpdir(), "mounted-certificates-"));
    for (const file of ["tls.crt", "tls.key"]) await symlink(`..data/${file}`, join(directory, file));
    return new MountedReplica(directory);
  }

  async mount(leaf: SigningPair): Promise<void> {
    const folder = `..${(this.#generation += 1)}`;
    await mkdir(join(this.#directory, folder));
    const files = { "tls.crt": leaf.certificate, "tls.key": leaf.privateKey };
    for (const [file, text] of Object.entries(files))
      await writeFile(join(this.#directory, folder, file), text);
    await symlink(folder, join(this.#directory, "..new"));
    await rename(join(this.#directory, "..new"), join(this.#directory, "..data"));
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#running;
    await rm(this.#directory, { recursive: true });
  }
}

describe("a mounted certificate", () => {
  let replica: MountedReplica;
  let authority: SigningPair;
  const issue = (): Promise<SigningPair> => issueLeaf(authority, [name]);

  before(async () => {
    authority = await issueAuthority(Date.now());
    replica = await MountedReplica.start();
  });
  after(() => replica.stop());

  it("is followed from before it exists", async (context) => {
    await context.test("is waited for, with a line that says what to look at", async () => {
      await eventually("it is reported", patience, () =>
        replica.log.about("tls.failed").some(({ message }) => /that the Secret exists/.test(message)),
      );
      assert.equal(replica.certificates.ready(), false);
      assert.equal(replica.log.about("tls.failed").length, 1);
    });

    await context.test("is served once it is there, and its CA is nobody's business here", async () => {
      await replica.mount(await issue());
      await eventually("it is ready", patience, () => replica.certificates.ready());
      const [served] = replica.served;
      assert.ok(served);
      assert.equal(await handshake(served, authority.certificate, name), undefined);
    });

    await context.test("is served after it was renewed", async () => {
      await replica.mount(await issue());
      await eventually("the next one is served", patience, () => replica.served.length === 2);
    });

    await context.test("that can't be used leaves the last one as it is", async () => {
      const [good, other] = [await issue(), await issue()];
      await replica.mount({ certificate: good.certificate, privateKey: other.privateKey });
      await eventually("it is reported", patience, () =>
        replica.log.about("tls.failed").some(({ message }) => /does not match/.test(message)),
      );
      assert.equal(replica.served.length, 2);
      assert.ok(replica.certificates.ready());
    });
  });
});
