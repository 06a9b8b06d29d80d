import { fillPage, type GeneratedFile } from "../scripts/generate/GeneratedFile.ts";
import { connectPanels } from "./connectPanels.ts";
import { growthPanels } from "./growthPanels.ts";
import { drawBars } from "./render/drawBars.ts";
import { drawLines, type LinePanel } from "./render/drawLines.ts";
import { type PartResult, type Results, resultsPath as source } from "./Results.ts";
import { barGroups, renderReportTable } from "./Table.ts";
import { tables } from "./tables.ts";

function tablesOf(part: string, result: PartResult): readonly string[] {
  return (tables[part]?.(result) ?? []).map((table) => renderReportTable(table, result));
}

/** The page's tables for these parts, each under its part's name. */
export function renderRatios(results: Results): readonly string[] {
  return Object.entries(results).flatMap(([part, result]) =>
    tablesOf(part, result).map((table) => `${part}\n${table}`),
  );
}

/** Says which version was measured when and where, and names the parts if they differ in that. */
function describeRuns(results: Results): string {
  const runs = Map.groupBy(Object.entries(results), ([, { version, began, machine }]) => {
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

type Chart = (result: PartResult, part: string) => string | undefined;

const bars =
  (title: string): Chart =>
  (result, part) =>
    drawBars(
      title,
      tables[part]?.(result)
        .slice(0, 1)
        .flatMap((table) => barGroups(table, result)) ?? [],
    );

/** A line needs two sizes. */
const lines =
  (title: string, panels: (figures: PartResult["figures"]) => readonly LinePanel[]): Chart =>
  ({ figures }) =>
    new Set(figures.flatMap(({ at }) => at ?? [])).size < 2
      ? undefined
      : drawLines(title, "Horizontal: the number of validators. Both axes are logarithmic.", panels(figures));

const charts: Readonly<Record<string, Chart>> = {
  agent: bars("The agent beside an empty Node server and a sidecar in Go"),
  webhook: bars("The webhook beside others that make the same patch"),
  election: bars("The agent's leader election beside that of client-go"),
  connect: lines("From a validator's new address to connections", connectPanels),
  growth: lines("What more validators cost", growthPanels),
};

/** The performance page with its tables filled in, and its charts. */
export async function generateReport(results: Results): Promise<readonly GeneratedFile[]> {
  const parts = Object.keys(tables).map((part) => {
    const result = results[part];
    const command = `\`npm run bench -- ${part}\``;
    const text = result
      ? [`${command}:`, ...tablesOf(part, result)].join("\n\n")
      : `Run ${command} for these figures.`;
    return { name: `${part} figures`, source, text };
  });
  const drawn = Object.entries(charts).flatMap(([part, draw]) => {
    const content = results[part] && draw(results[part], part);
    return content === undefined ? [] : [{ path: `docs/bench-${part}.svg`, source, content }];
  });
  const page = await fillPage("docs/performance.md", [
    { name: "run", source, text: describeRuns(results) },
    ...parts,
  ]);
  return [...page.map((file) => ({ ...file, source })), ...drawn];
}
