import { escapeXml } from "../../../cli/report/renderGraph.ts";
import type { Figure } from "../Figure.ts";
import { summarize } from "../measure/summarize.ts";

const [barWidth, rowHeight, top] = [260, 26, 44];

/** The average width of a character, and the width of the longest value after a bar. */
const [characterWidth, valueWidth] = [7, 110];

const products: ReadonlySet<string> = new Set(["agent", "leader", "webhook", "cli"]);
const colours = { product: "#0b7285", peer: "#868e96", text: "#868e96" };

/** Returns the figures that have a counterpart to compare with, grouped together. */
export function comparedFigures(figures: readonly Figure[]): readonly Figure[] {
  const kinds = Map.groupBy(figures, ({ at, what }) => `${what} ${at ?? ""}`);
  return [...kinds.values()].filter((alike) => alike.length > 1).flat();
}

/**
 * Draws medians as bars, in an SVG for both light and dark pages. Each `what` has its own scale, since units differ.
 * The output is deterministic.
 */
export function drawBars(title: string, figures: readonly Figure[]): string {
  const height = top + figures.length * rowHeight + 8;
  const longest = Math.max(...figures.map(({ what, of }) => `${what}, ${of}`.length));
  const labelWidth = Math.ceil(longest * characterWidth) + 16;
  const rows = figures.map((figure, index) => {
    const { median } = summarize(figure.values);
    const alike = figures.filter(({ what }) => what === figure.what);
    const most = Math.max(...alike.map(({ values }) => summarize(values).median));
    const width = most === 0 ? 0 : (median / most) * barWidth;
    const y = top + index * rowHeight;
    const colour = products.has(figure.of) ? colours.product : colours.peer;
    return [
      `<text x="${labelWidth - 8}" y="${y + 14}" text-anchor="end">${escapeXml(`${figure.what}, ${figure.of}`)}</text>`,
      `<rect x="${labelWidth}" y="${y}" width="${width.toFixed(1)}" height="18" fill="${colour}"/>`,
      `<text x="${(labelWidth + width + 6).toFixed(1)}" y="${y + 14}">${Number(median.toPrecision(3))} ${escapeXml(figure.unit)}</text>`,
    ].join("\n");
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${labelWidth + barWidth + valueWidth} ${height}" font-family="sans-serif" font-size="12" fill="${colours.text}" role="img">
<title>${escapeXml(title)}</title>
<text x="8" y="22" font-size="14">${escapeXml(title)}</text>
${rows.join("\n")}
</svg>
`;
}
