import { fillPage, type GeneratedFile } from "../generate/GeneratedFile.ts";
import { drawBars } from "./render/drawBars.ts";
import { type PartResult, type Results, resultsPath as source } from "./Results.ts";
import { barGroups, leastSamples, renderReportTable } from "./Table.ts";
import { tables } from "./tables.ts";

function tablesOf(part: string, result: PartResult | undefined): readonly string[] {
  if (!result) return [];
  return (tables[part]?.(result) ?? []).flatMap((table) => renderReportTable(table, result) ?? []);
}

/** The page's tables for these parts, each under its part's name. */
export function renderRatios(results: Results): readonly string[] {
  return Object.entries(results).flatMap(([part, result]) =>
    tablesOf(part, result).map((table) => `${part}\n${table}`),
  );
}

/** Says which version was measured when and where, and names the parts if they differ in that. */
function describeRuns(results: Results): string {
  const shown = Object.entries(results).filter(([part]) => Object.hasOwn(tables, part));
  const runs = Map.groupBy(shown, ([, { version, began, machine }]) => {
    const { processors, model, platform, node } = machine;
    return `version ${version} on ${began.slice(0, 10)}, with ${processors} cores (${model}), ${platform} and Node ${node}`;
  });
  const sentences = [...runs].map(([run, parts]) =>
    runs.size === 1
      ? `The bench measured ${run}.`
      : `- ${parts.map(([part]) => `\`${part}\``).join(", ")}: ${run}.`,
  );
  return sentences.join("\n");
}

const chart = {
  name: "bench-webhook.svg",
  title: "The webhook beside others that make the same patch. Less is better.",
};

/** Returns undefined if the webhook's table has no row to show. */
function drawChart(result: PartResult | undefined): string | undefined {
  if (!result) return undefined;
  const groups = (tables["webhook"]?.(result) ?? []).flatMap((table) => barGroups(table, result));
  return groups.length === 0 ? undefined : drawBars(chart.title, groups);
}

/** The performance page with its tables filled in, and its chart. */
export async function generateReport(results: Results): Promise<readonly GeneratedFile[]> {
  const drawn = drawChart(results["webhook"]);
  const parts = Object.keys(tables).map((part) => {
    const shown = tablesOf(part, results[part]);
    const picture =
      part === "webhook" && drawn !== undefined ? [`![The same table as bars](${chart.name})`] : [];
    const missing = `No saved run has ${leastSamples} samples of these figures. \`npm run bench -- ${part}\` measures them.`;
    const text = shown.length === 0 ? missing : [...shown, ...picture].join("\n\n");
    return { name: `${part} figures`, source, text };
  });
  const page = await fillPage("docs/performance.md", [
    { name: "run", source, text: describeRuns(results) },
    ...parts,
  ]);
  const charts = drawn === undefined ? [] : [{ path: `docs/${chart.name}`, source, content: drawn }];
  return [...page.map((file) => ({ ...file, source })), ...charts];
}
