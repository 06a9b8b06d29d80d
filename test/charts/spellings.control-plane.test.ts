import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";

const control = await useControlPlane(import.meta.url);

const chart = "charts/stellar-peer-discovery";

/** Runs Helm with a values file: unlike `--set`, YAML makes false of `off` and a float of each number. */
async function helmWith(values: string, command = ["template"]): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "values-"));
  try {
    const file = join(directory, "values.yaml");
    await writeFile(
      file,
      values.includes("egistry") ? values : `${values}\nglobal: {imageRegistry: r.example}`,
    );
    return await control.helm([...command, control.prefix, chart, "-n", "default", "-f", file]);
  } finally {
    await rm(directory, { recursive: true });
  }
}

const resources = (text: string): string => `agent: {resources: {${text}}}`;

const peers =
  'agent: {discovery: {staticPeers: ["a.example:11625", "testnet=192.0.2.1:11625", "b.example:1"]}}';

const off = await readFile(new URL("fixtures/values-off.yaml", import.meta.url), "utf8");

describe("values as people type them", { skip: control.skip }, () => {
  for (const [title, typed, clean] of [
    ["an unquoted off", off, 'agent: {reload: "off"}'],
    [
      "words in any letter case",
      'agent: {logLevel: DEBUG, reload: " Connect"}\nwebhook: {failurePolicy: fail}',
      "agent: {logLevel: debug, reload: connect}\nwebhook: {failurePolicy: Fail}",
    ],
    [
      "numeric tags",
      "image: {tag: 20261225}\nagent: {image: {tag: 1.2}}",
      'image: {tag: "20261225"}\nagent: {image: {tag: "1.2"}}',
    ],
    ["a trailing slash in the global registry", "global: {imageRegistry: r.example/}", ""],
    [
      "trailing slashes in registries",
      "image: {registry: r.example/a/}\nagent: {image: {registry: r.example/a/}}",
      "global: {imageRegistry: r.example/a}",
    ],
    [
      "static peers without a port",
      "agent: {discovery: {staticPeers: [a.example, testnet=192.0.2.1, 'b.example:1']}}",
      peers,
    ],
    [
      "static peers, one to a line",
      "agent:\n  discovery:\n    staticPeers: |\n      a.example\n      testnet=192.0.2.1\n\n      b.example:1\n",
      peers,
    ],
    [
      "numeric amounts, and units in any letter case",
      resources("limits: {cpu: 0.5, memory: 256mi}"),
      resources('limits: {cpu: "0.5", memory: 256Mi}'),
    ],
    [
      "amounts with a wrong unit",
      resources("requests: {cpu: 100, memory: 64m}, limits: {cpu: 200, memory: 128m}"),
      resources("limits: {cpu: 200}"),
    ],
    [
      "a wrong unit beside a small limit",
      resources("requests: {memory: 32}, limits: {memory: 48Mi}"),
      resources("requests: {memory: 48Mi}, limits: {memory: 48Mi}"),
    ],
  ] as const)
    it(`${title}: the same objects as with the clean spelling`, async () => {
      assert.equal(await helmWith(typed), await helmWith(clean));
    });

  it("the notes warn of a replaced amount, and of a tag that YAML may have changed", async () => {
    const values = `${resources("requests: {memory: 200}")}\nimage: {tag: 1.10}`;
    const notes = await helmWith(values, ["install", "--dry-run=client"]);
    assert.match(
      notes,
      /WARNING: agent.resources.requests.memory is "200".*did you mean 200Mi\? The agent gets 64Mi/,
    );
    assert.match(notes, /WARNING: image.tag is the number 1.1\..*quote it/);
  });

  it("high limits reach the webhook", async () => {
    const text = await helmWith(resources("limits: {cpu: 8, memory: 64Gi}"));
    assert.match(text, /AGENT_CPU_LIMIT\s+value: "8"/);
    assert.match(text, /AGENT_MEMORY_LIMIT\s+value: "64Gi"/);
  });

  it("a limit for ephemeral storage reaches the webhook", async () => {
    const text = await helmWith(resources("limits: {ephemeral-storage: 64Mi}"));
    assert.match(text, /AGENT_EPHEMERAL_STORAGE_LIMIT\s+value: "64Mi"/);
  });

  it("the schema has no pattern, which Helm would print", async () => {
    assert.doesNotMatch(await readFile(`${chart}/values.schema.json`, "utf8"), /"pattern"/);
  });
});
