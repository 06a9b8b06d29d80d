import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { parse } from "yaml";

const root = join(import.meta.dirname, "../../..");
const folder = join(root, ".github/workflows");

interface Step {
  readonly run?: string;
  readonly uses?: string;
  readonly with?: {
    readonly "fail-build"?: boolean;
    readonly file?: string;
    readonly "only-fixed"?: boolean;
    readonly "persist-credentials"?: boolean;
  };
}

interface Workflow {
  readonly permissions: unknown;
  readonly jobs: Readonly<
    Record<
      string,
      {
        readonly needs?: string;
        readonly permissions?: Readonly<Record<string, string>>;
        readonly "timeout-minutes"?: number;
        readonly steps: readonly Step[];
        readonly strategy?: { readonly matrix: Readonly<Record<string, readonly string[]>> };
      }
    >
  >;
}

function read(file: string): unknown {
  return JSON.parse(readFileSync(join(root, file), "utf8")) as unknown;
}

const { scripts } = read("package.json") as { scripts: Readonly<Record<string, string>> };

/** With each value of its matrix in the place of the expression. */
function filled(text: string, matrix: Readonly<Record<string, readonly string[]>> = {}): readonly string[] {
  return Object.entries(matrix).reduce<readonly string[]>(
    (texts, [name, values]) =>
      texts.flatMap((one) => values.map((value): string => one.replaceAll(`\${{ matrix.${name} }}`, value))),
    [text],
  );
}

it(".nvmrc names a Node that package.json accepts, and npm ci warns of no install script", () => {
  const { engines, allowScripts } = read("package.json") as {
    readonly engines: { readonly node: string };
    readonly allowScripts: Readonly<Record<string, boolean>>;
  };
  const oldest = engines.node.replace(">=", "");
  assert.ok(Number(readFileSync(join(root, ".nvmrc"), "utf8")) >= Number.parseFloat(oldest));
  // npm warns of install scripts that nobody decided on.
  const { packages } = read("package-lock.json") as {
    readonly packages: Readonly<
      Record<string, { readonly hasInstallScript?: boolean; readonly optional?: boolean }>
    >;
  };
  const scripted = Object.entries(packages).filter(([, one]) => one.hasInstallScript && !one.optional);
  assert.deepEqual(
    scripted.map(([path]) => path.replace(/^.*node_modules\//, "")),
    Object.keys(allowScripts),
  );
});

for (const file of readdirSync(folder))
  describe(`the workflow ${file}`, () => {
    const workflow = parse(readFileSync(join(folder, file), "utf8")) as Workflow;
    const jobs = Object.entries(workflow.jobs);

    it("reads the repository and no more, unless a job says so, and never runs without an end", () => {
      assert.deepEqual(workflow.permissions, { contents: "read" });
      for (const [name, job] of jobs) assert.ok((job["timeout-minutes"] ?? 0) > 0, name);
    });

    it("takes its actions at one commit each, and says which version that is", () => {
      const named = readFileSync(join(folder, file), "utf8").match(/uses: .*/g) ?? [];
      assert.ok(named.length > 0);
      for (const line of named) assert.match(line, /^uses: [\w-]+\/[\w.-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+$/);
      const commits = new Set(named.map((line) => line.replace("uses: ", "")));
      const actions = new Set([...commits].map((one) => one.split("@")[0]));
      assert.equal(commits.size, actions.size);
    });

    it("runs no script of a package where it may sign or publish, and leaves no token in the checkout", () => {
      for (const [name, { permissions, steps }] of jobs) {
        if (permissions?.["id-token"] !== "write") continue;
        const installs = steps.filter(({ run = "" }) => /npm (ci|i|install)\b/.test(run));
        for (const { run = "" } of installs) assert.match(run, /--ignore-scripts/, name);
        for (const { uses = "", with: inputs } of steps)
          if (uses.startsWith("actions/checkout@"))
            assert.equal(inputs?.["persist-credentials"], false, name);
      }
    });

    it("runs scripts of package.json", () => {
      const commands = jobs.flatMap(([, { steps }]) => steps.flatMap(({ run }) => run ?? []));
      const named = commands.flatMap((run) =>
        [...run.matchAll(/npm run ([\w:-]+)/g)].map(([, name]) => name ?? ""),
      );
      assert.ok(named.length > 0);
      for (const name of named) assert.ok(name in scripts, name);
    });

    it("names files that are there", () => {
      for (const [, { steps, strategy }] of jobs)
        for (const { run = "", with: inputs = {} } of steps) {
          const dockerfiles = filled(inputs.file ?? "", strategy?.matrix).filter(Boolean);
          const charts = [...run.matchAll(/charts\/[\w./-]+/g)].map(([path]) => path);
          for (const path of [...dockerfiles, ...charts.filter((one) => !one.includes("@"))])
            assert.ok(existsSync(join(root, path)), path);
        }
    });
  });

it("a release is published only after a scan of both of its images found nothing that is mended already", () => {
  const { jobs } = parse(readFileSync(join(folder, "release.yaml"), "utf8")) as Workflow;
  assert.equal(jobs["publish"]?.needs, "scan");
  assert.equal(jobs["scan"]?.needs, "images");
  assert.deepEqual(jobs["scan"].strategy?.matrix, jobs["images"]?.strategy?.matrix);
  const scan = jobs["scan"].steps.find(({ uses }) => uses?.startsWith("anchore/scan-action@"));
  const { "fail-build": fails, "only-fixed": fixed } = scan?.with ?? {};
  assert.deepEqual([fails, fixed], [true, true]);
});
