import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { parse } from "yaml";
import manifest from "../../../package.json" with { type: "json" };
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";

/** Alone: it is installed under the names that a user gets. */
const control = await useControlPlane(import.meta.url, { alone: true });
const run = promisify(execFile);
const { version } = manifest;

interface Parts {
  readonly components: readonly {
    readonly name: string;
    readonly version: string;
    readonly licenses: readonly unknown[];
  }[];
}

describe("a release", { skip: control.skip }, () => {
  const images = { agent: `sha256:${"1".repeat(64)}`, webhook: `sha256:${"2".repeat(64)}` };
  const home = "https://forge.example/team/peers";
  /** As a forge names the images of a repository. */
  const forge = "registry.example:5000/stellar/stellar-peer-discovery";
  let out = "";
  const read = async (name: string): Promise<string> => readFile(join(out, name), "utf8");
  const deployed = async (): Promise<string> =>
    control.kubectl(["-n", "stellar-system", "get", "deployment", "stellar-peer-discovery", "-o", "json"]);
  const assertImages = (text: string): void => {
    const registry = `${forge}/stellar-peer-discovery`;
    assert.match(text, new RegExp(`"image": ?"${registry}/webhook@${images.webhook}"`));
    assert.match(text, new RegExp(`"value": ?"${registry}/agent@${images.agent}"`));
  };

  let isInstalled = false;
  /** Installs the released chart, unless an earlier test has. Resolves with its path. */
  async function install(): Promise<string> {
    const chart = join(out, `stellar-peer-discovery-${version}.tgz`);
    if (!isInstalled)
      await control.helm([
        "install",
        "stellar-peer-discovery",
        chart,
        "-n",
        "stellar-system",
        "--create-namespace",
      ]);
    isInstalled = true;
    return chart;
  }

  before(async () => {
    if (control.skip) return;
    out = join(await mkdtemp(join(tmpdir(), "release-")), "artifacts");
    const given = ["--agent-digest", images.agent, "--webhook-digest", images.webhook, "--home", home];
    const args = ["tools/release/main.ts", "--out", out, "--registry", forge, ...given];
    await run(process.execPath, args);
  });
  after(() => rm(join(out, ".."), { recursive: true, force: true }));

  it("needs every name and digest, unless it is tried out", async () => {
    const tried = run(process.execPath, ["tools/release/main.ts", "--out", join(out, "none")]);
    await assert.rejects(
      tried,
      /missing, or add --dry-run: --registry, --agent-digest, --webhook-digest, --home/,
    );
  });

  it("has a checksum of each of its files", async () => {
    const sums = new Map(
      (await read("SHA256SUMS"))
        .trim()
        .split("\n")
        .map((line) => line.split("  ").toReversed() as [string, string]),
    );
    const files = (await readdir(out)).filter((name) => name !== "SHA256SUMS");
    assert.deepEqual([...sums.keys()].toSorted(), files.toSorted());
    for (const name of files)
      assert.equal(
        createHash("sha256")
          .update(await readFile(join(out, name)))
          .digest("hex"),
        sums.get(name),
      );
  });

  it("is installed from its chart alone, with the images that it was released with", async () => {
    const chart = await install();
    assertImages(await deployed());
    assert.match(await control.helm(["show", "chart", chart]), new RegExp(`home: ${home}\n`));
    const rules = [
      "--set",
      "monitoring.prometheusRule.enabled=true",
      "--api-versions",
      "monitoring.coreos.com/v1",
    ];
    const rendered = await control.helm(["template", "a", chart, "--kube-version", "1.30.0", ...rules]);
    assert.ok(rendered.includes(`runbook_url: ${home}/blob/v${version}/docs/troubleshooting.md#`));
  });

  it("is upgraded to with --reuse-values, and brings its own images", async () => {
    await install();
    const newer = join(out, "..", "newer");
    await mkdir(newer);
    await run("tar", ["-xzf", join(out, `stellar-peer-discovery-${version}.tgz`), "-C", newer]);
    const folder = join(newer, "stellar-peer-discovery");
    const about = await readFile(join(folder, "Chart.yaml"), "utf8");
    const digest = `sha256:${"3".repeat(64)}`;
    await writeFile(join(folder, "Chart.yaml"), about.replace(images.webhook, digest));
    await control.helm([
      "upgrade",
      "stellar-peer-discovery",
      folder,
      "-n",
      "stellar-system",
      "--reuse-values",
    ]);
    assert.match(await deployed(), new RegExp(`"image": ".*/webhook@${digest}"`));
    await control.helm(["uninstall", "stellar-peer-discovery", "-n", "stellar-system"]);
  });

  it("is installed by its install.yaml, by server-side apply and without Helm, and again with no difference", async () => {
    const file = join(out, "install.yaml");
    await control.kubectl(["apply", "--server-side", "--force-conflicts", "-f", file]);
    assertImages(await deployed());
    assert.equal(await control.kubectl(["diff", "--server-side", "-f", file]), "");
  });

  it("is a base for kustomize, which gives the same objects, and again with no difference", async () => {
    const folder = join(out, "..", "base");
    await mkdir(folder);
    await run("tar", ["-xzf", join(out, `kustomize-${version}.tar.gz`), "-C", folder]);
    await writeFile(
      join(folder, "kustomization.yaml"),
      "resources: [kustomize]\nlabels:\n  - pairs: {team: core}\n",
    );
    const built = await control.kubectl(["kustomize", folder]);
    assertImages(JSON.stringify(built.split(/^---$/m).map((text) => parse(text) as unknown)));
    const count = (text: string): number => text.match(/^kind: /gm)?.length ?? 0;
    assert.equal(count(built), count(await read("install.yaml")));
    await control.kubectl(["apply", "--server-side", "--force-conflicts", "-k", folder]);
    assert.equal(await control.kubectl(["diff", "--server-side", "-k", folder]), "");
    await control.kubectl(["delete", "--wait=false", "-k", folder]);
  });

  it("has the command line as one file that runs by itself, by npx and as krew unpacks it", async () => {
    const ask = async (command: string, ...args: readonly string[]): Promise<string> =>
      (await run(command, [...args, "--version"])).stdout.trim();
    assert.equal(await ask(process.execPath, join(out, "kubectl-stellar_peers")), version);
    const archive = join(out, `kubectl-stellar-peers-${version}.tgz`);
    const npx = ["exec", "--yes", "--offline", "--cache", join(out, "..", "npm"), "--package", archive, "--"];
    for (const name of ["kubectl-stellar-peers", "kubectl-stellar_peers", "stellar-peers"])
      assert.equal(await ask("npm", ...npx, name), version);
    const chart = (await run("npm", [...npx, "stellar-peers", "chart"])).stdout.trim();
    assert.deepEqual(
      await readFile(chart),
      await readFile(join(out, `stellar-peer-discovery-${version}.tgz`)),
    );
    const { spec } = parse(await read("stellar-peers.krew.yaml")) as {
      spec: { platforms: [{ uri: string; sha256: string; bin: string }] };
    };
    const [{ uri, sha256, bin }] = spec.platforms;
    const name = `kubectl-stellar_peers-${version}.tar.gz`;
    assert.equal(uri, `${home}/releases/download/v${version}/${name}`);
    assert.equal(
      createHash("sha256")
        .update(await readFile(join(out, name)))
        .digest("hex"),
      sha256,
    );
    const folder = join(out, "..", "krew");
    await mkdir(folder);
    await run("tar", ["-xzf", join(out, name), "-C", folder]);
    assert.equal(await ask(process.execPath, join(folder, bin)), version);
  });

  it("lists the parts of each program, with the license of every one, and has their notices", async () => {
    const notices = await read("THIRD_PARTY_NOTICES.txt");
    for (const [program, expected] of Object.entries({ agent: "pino", webhook: "fastify", cli: "yaml" })) {
      const { components } = JSON.parse(await read(`${program}.cdx.json`)) as Parts;
      assert.ok(
        components.some(({ name }) => name === expected),
        program,
      );
      assert.ok(!components.some(({ name }) => name === "esbuild" || name === "typescript"), program);
      for (const { name, version, licenses } of components) {
        assert.equal(licenses.length, 1, name);
        assert.ok(notices.includes(`\n${name} ${version}, `), `${name} has no notice`);
      }
    }
  });

  it("has what the changelog says of its version, and no more", async () => {
    const notes = await read("RELEASE_NOTES.md");
    assert.ok((await readFile("CHANGELOG.md", "utf8")).includes(`## ${version}\n\n${notes}\n## `));
    assert.doesNotMatch(notes, /^## /m);
  });
});
