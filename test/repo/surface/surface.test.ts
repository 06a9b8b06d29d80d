import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { describe, it } from "node:test";
import { readSurface } from "../../../tools/surface/readSurface.ts";
import { readReleases } from "../../../tools/surface/ReleaseRecord.ts";
import { type Break, describeBreak, findBreaks } from "../../../tools/surface/Surface.ts";
import { exceptions, unofferedScripts } from "./exceptions.ts";

const releases = await readReleases();

const current = await readSurface();

/** prom-client 15.1 reads these from /proc. */
const linuxOnly = /(^|_)process_(heap_bytes|virtual_memory_bytes|open_fds|max_fds)$/;

function unexplained(release: string, breaks: readonly Break[]): readonly string[] {
  const own = exceptions.filter((exception) => exception.release === release);
  return breaks
    .filter(({ category, name }) => !own.some(({ names }) => names[category]?.includes(name)))
    .filter(({ category, name }) => !(category === "npm scripts" && unofferedScripts.includes(name)))
    .filter(({ name }) => process.platform === "linux" || !linuxOnly.test(name))
    .map(describeBreak);
}

/** `a_{b,c}` stands for `a_b` and `a_c`. */
function expand(text: string): readonly string[] {
  const [braces, choices] = /\{([\w,]+)\}/.exec(text) ?? [];
  if (braces === undefined || choices === undefined) return [text];
  return choices.split(",").flatMap((choice) => expand(text.replace(braces, choice)));
}

describe("the public surface", () => {
  for (const [release, surface] of releases)
    it(`has every name of ${release}, with its type, its default and the values that it accepted`, () => {
      const broken = unexplained(release, findBreaks(surface, current));
      assert.ok(broken.length === 0, `keep these names beside their successors:\n${broken.join("\n")}`);
    });

  it("has an exception only for a name that is gone or has another type", () => {
    for (const { release, names } of exceptions) {
      const breaks = findBreaks(releases.get(release) ?? {}, current);
      for (const [category, listed] of Object.entries(names))
        for (const name of listed)
          assert.ok(
            breaks.some((one) => one.category === category && one.name === name),
            `${category}: ${name} needs no exception`,
          );
    }
  });

  it("excuses only scripts that a release had, and that are gone", () => {
    const gone = [...releases.values()]
      .flatMap((surface) => findBreaks(surface, current))
      .filter(({ category }) => category === "npm scripts");
    assert.deepEqual(new Set(gone.map(({ name }) => name)), new Set(unofferedScripts));
  });

  it("has each exception on the upgrade page", async () => {
    const page = await readFile("docs/upgrade-from-0.1.md", "utf8");
    const listed = new Set([...page.matchAll(/`([^`\n]+)`/g)].flatMap(([, code = ""]) => expand(code)));
    const names = exceptions
      .flatMap((exception) => Object.entries(exception.names))
      // The page names a setting that accepts less, and not each sample.
      .flatMap(([category, all]) =>
        all.map((name) => name.replace(category.startsWith("accepted by ") ? /=.*/ : /^.*=/, "")),
      );
    assert.deepEqual(
      names.filter((name) => !listed.has(name)),
      [],
    );
  });

  it("has names in every category", () => {
    for (const [category, names] of Object.entries(current)) assert.notDeepEqual(names, {}, category);
  });

  it("finds what d31ee33 lost of 0eaf7cd", () => {
    const breaks = new Set(
      findBreaks(releases.get("0eaf7cd") ?? {}, releases.get("d31ee33") ?? {}).map(describeBreak),
    );
    for (const lost of [
      "chart values: webhook.certManager.enabled is gone",
      "ConfigMap keys: peers.custom.txt is gone",
      "metrics of the agent: stellar_peer_agent_document_refused is gone",
      "/status: apply.core.info.ledgerAge is gone",
      "status -o json: agents[].applied was absent | string, and is absent | boolean",
      "npm scripts: dashboard is gone",
    ])
      assert.ok(breaks.has(lost), lost);
  });
});

describe("the records", () => {
  const breaks = (from: string, to: string) =>
    findBreaks(releases.get(from) ?? {}, releases.get(to) ?? {}).map(describeBreak);

  it("show the high limits that aad228b no longer accepted", () => {
    for (const lost of [
      "accepted by inject --set: AGENT_CPU_LIMIT=8 is no longer accepted",
      "accepted by annotations: peer-discovery.stellar.org/agent-memory-limit=64Gi is no longer accepted",
    ])
      assert.ok(breaks("d31ee33", "aad228b").includes(lost), lost);
  });

  it("show a default that d31ee33 changed", () => {
    assert.ok(
      breaks("0eaf7cd", "d31ee33").includes(
        "defaults of the chart: networkPolicy.enabled was false, and is true",
      ),
    );
  });
});

describe("a change of type", () => {
  const breaks = (category: string, was: string, is: string) =>
    findBreaks({ [category]: { name: was } }, { [category]: { name: is } }).length > 0;

  it("breaks an input that accepts less", () => {
    assert.ok(breaks("chart values", "integer | string", "string"));
    assert.ok(breaks("chart values", "number", "integer"));
    assert.ok(breaks("flags", "repeated | string", "string"));
    assert.ok(!breaks("chart values", "integer", "number | string"));
  });

  it("breaks an output that may be something else, or absent", () => {
    assert.ok(breaks("/status", "number", "absent | number"));
    assert.ok(breaks("metrics of the agent", "counter", "gauge"));
    assert.ok(!breaks("/status", "absent | number", "number"));
  });
});
