/**
 * The chart's golden files, which let tools and tests use the chart without Helm. The tests in `test/charts` hold them
 * to the chart, and rewrite them with `UPDATE_GOLDEN=1`.
 *
 * `golden/default.yaml` is what Helm renders from the default values. `golden/NAME.diff` is a unified diff to the
 * rendering of another set of values. It starts from the default, after the changes that `sweepingChanges.ts` states.
 */
import { readFile, writeFile } from "node:fs/promises";
import { applyPatch, createTwoFilesPatch, FILE_HEADERS_ONLY } from "diff";
import { applySweepingChanges } from "./sweepingChanges.ts";

const fileOf = (name: string): URL => new URL(`golden/${name}`, import.meta.url);

const dashboardFile = "dashboards/stellar-peer-discovery.json";

/** Stands in a diff for the dashboard, which the chart must embed unchanged. */
const dashboardMarker = `    <${dashboardFile}>`;

async function readDashboard(): Promise<string> {
  const text = await readFile(
    new URL(`../../charts/stellar-peer-discovery/${dashboardFile}`, import.meta.url),
    "utf8",
  );
  return text.trim().replaceAll(/^/gm, "    ");
}

async function readBase(name: string): Promise<string> {
  return applySweepingChanges(name, await readFile(fileOf("default.yaml"), "utf8"));
}

/** What `helm template` prints for a named set of values. Rejects if its diff does not apply to the default. */
export async function readRendering(name = "default"): Promise<string> {
  const base = await readBase(name);
  if (name === "default") return base;
  const text = applyPatch(base, await readFile(fileOf(`${name}.diff`), "utf8"));
  if (text !== false) return text.split(dashboardMarker).join(await readDashboard());
  throw new Error(
    `${name}.diff does not apply to default.yaml: run UPDATE_GOLDEN=1 npx node --test test/charts/rendering.control-plane.test.ts`,
  );
}

/** A unified diff in which each hunk names the template that it starts in, as Git names the function. */
function describeChanges(name: string, base: string, text: string): string {
  const options = { context: 2, headerOptions: FILE_HEADERS_ONLY };
  const diff = createTwoFilesPatch("default.yaml", `${name}.yaml`, base, text, undefined, undefined, options);
  const lines = base.split("\n");
  return diff.replaceAll(/^@@ -(\d+).*/gm, (header, start: string) => {
    const untilChange = lines.slice(0, Number(start) + options.context);
    const source = untilChange.findLast((line) => line.startsWith("# Source: ")) ?? "";
    return `${header} ${source.replace(/^.*\/templates\//, "")}`.trimEnd();
  });
}

/**
 * Stores a rendering; store the default first. A diff that still gives the text stays as it is, even if its line numbers
 * have shifted, so that one new line in a template changes one golden file.
 */
export async function writeRendering(name: string, text: string): Promise<void> {
  if (name === "default") return writeFile(fileOf("default.yaml"), text);
  if (text === (await readRendering(name).catch(() => undefined))) return;
  const short = text.replace(await readDashboard(), dashboardMarker);
  await writeFile(fileOf(`${name}.diff`), describeChanges(name, await readBase(name), short));
}

export type RightsHolder = "agent" | "link" | "webhook";

/** What a real API server allows this account: one resource and its verbs on each line. */
export async function readRights(holder: RightsHolder): Promise<string> {
  return readFile(fileOf(`${holder}-rights.txt`), "utf8");
}

export async function writeRights(holder: RightsHolder, text: string): Promise<void> {
  await writeFile(fileOf(`${holder}-rights.txt`), text);
}
