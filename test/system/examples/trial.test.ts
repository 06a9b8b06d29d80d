import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { it } from "node:test";
import { parseAllDocuments } from "yaml";
import { coreConfiguration } from "../../../testkit/core/real/coreConfiguration.ts";
import { publicKeyOf } from "./publicKeyOf.ts";

interface Secret {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly stringData: { readonly "stellar-core.cfg": string };
}

async function configurations(file: string): Promise<ReadonlyMap<string, string>> {
  const documents = parseAllDocuments(
    await readFile(new URL(`../../../examples/${file}`, import.meta.url), "utf8"),
  );
  const secrets = documents.map((each) => each.toJS() as Secret).filter(({ kind }) => kind === "Secret");
  return new Map(
    secrets.map(({ metadata, stringData }) => [
      metadata.name.replace("-core", ""),
      stringData["stellar-core.cfg"],
    ]),
  );
}

const withoutHistory = (text: string): string =>
  text.replaceAll(/^(ARTIFICIALLY_|MAX_SLOTS_).*\n|\[HISTORY[^]*/gm, "");

it("a late trial Core can read the archive of each of the first three, on a volume that outlives their pods", async () => {
  for (const file of ["trial-validators.yaml", "trial-fourth-validator.yaml"]) {
    const all = await configurations(file);
    for (const [name, text] of all) {
      for (const other of ["alpha", "beta", "gamma"]) {
        assert.ok(text.includes(`get="cp /history/${other}/{0} {1}"`), `${name} reads ${other}`);
        assert.equal(text.includes(`put="cp {0} /history/${other}/{1}"`), name === other);
      }
      // Cores that disagree on the length of a checkpoint can't read each other's archives.
      assert.match(text, /^ARTIFICIALLY_ACCELERATE_TIME_FOR_TESTING=true$/m);
      // Peers send a late Core the oldest ledgers that they remember, and it then follows those (27.1.0).
      assert.doesNotMatch(text, /MAX_SLOTS_TO_REMEMBER/);
    }
    const manifests = await readFile(new URL(`../../../examples/${file}`, import.meta.url), "utf8");
    assert.equal(manifests.match(/mountPath: \/history$/gm)?.length, all.size);
    assert.equal(manifests.match(/claimName: trial-history$/gm)?.length, all.size);
  }
});

it("the validators for trying out are configured as the private networks of real Cores in these tests are", async () => {
  const three = await configurations("trial-validators.yaml");
  const all = new Map([...three, ...(await configurations("trial-fourth-validator.yaml"))]);
  assert.deepEqual([...all.keys()], ["alpha", "beta", "gamma", "delta"]);
  const identities = [...all].map(([name, text]) => {
    const seed = /^NODE_SEED="(S\w+) /m.exec(text)?.[1] ?? "";
    return { name, seed, publicKey: publicKeyOf(seed) };
  });
  // Only tests must stay off the network; the examples keep Core's check of its clock. Only the examples have archives.
  for (const identity of identities)
    assert.equal(
      withoutHistory(all.get(identity.name) ?? ""),
      withoutHistory(
        coreConfiguration({
          identity,
          quorum: identities.slice(0, 3),
          passphrase: "stellar-peer-discovery trial",
          httpPort: 11_626,
          peerPort: 11_625,
        }),
      ).replace('NTP_DRIFT_CHECK_SERVER=""\n', ""),
    );
});
