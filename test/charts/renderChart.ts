import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { ControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";

const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));

export interface Rendering {
  readonly release?: string;
  readonly namespace?: string;
  /** `path=value`, as `--set` takes it. */
  readonly values?: readonly string[];
  readonly kubeVersion?: string;
  /** API versions that Helm should assume the server has, such as `security.openshift.io/v1`. */
  readonly apiVersions?: readonly string[];
}

/** Returns the output of `helm template` and its objects, parsed lazily. Rejects with helm's error message. */
export async function renderChart(
  { helm }: Pick<ControlPlane, "helm">,
  {
    release = "stellar-peer-discovery",
    namespace = "stellar-system",
    values = [],
    kubeVersion,
    apiVersions = [],
  }: Rendering = {},
): Promise<{ readonly text: string; readonly objects: readonly KubeObject[] }> {
  const text = await helm([
    "template",
    release,
    chart,
    "--namespace",
    namespace,
    ...(kubeVersion === undefined ? [] : ["--kube-version", kubeVersion]),
    ...apiVersions.flatMap((version) => ["--api-versions", version]),
    "--set",
    "global.imageRegistry=registry.example",
    ...values.flatMap((value) => ["--set", value]),
  ]);
  return {
    text,
    get objects() {
      return parseAllDocuments(text).flatMap((document) => (document.toJS() as KubeObject | null) ?? []);
    },
  };
}

const many = (count: number): string => `apiVersion: v2
name: cases
version: 1.0.0
dependencies:
${Array.from({ length: count }, (_, index) => `  - { name: stellar-peer-discovery, alias: case${index}, version: "*" }`).join("\n")}
`;

/**
 * Returns the chart's schema errors for each assignment (`path=value`, as for `--set` or `--set-json`); empty for a
 * valid assignment. Runs helm once, on a parent chart with one copy of this chart per assignment.
 */
export async function readSchemaComplaints(
  { helm }: Pick<ControlPlane, "helm">,
  assignments: readonly string[],
  flag: "--set" | "--set-json" = "--set",
): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), "cases-"));
  try {
    await writeFile(join(directory, "Chart.yaml"), many(assignments.length));
    await cp(chart, join(directory, "charts", "stellar-peer-discovery"), { recursive: true });
    const values = assignments.flatMap((assignment, index) => [
      flag,
      assignment.replaceAll(/(^|,)(?=[^,={}]+=)/g, `$1case${index}.`),
    ]);
    const complaint = await helm(["template", "cases", directory, ...values]).then(
      () => "",
      (error: unknown) => String(error),
    );
    return assignments.map(
      (_, index) => new RegExp(`^case${index}:\\n((?:- .*\\n?)*)`, "m").exec(complaint)?.[1] ?? "",
    );
  } finally {
    await rm(directory, { recursive: true });
  }
}
