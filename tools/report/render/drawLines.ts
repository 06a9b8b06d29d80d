import { escapeXml } from "../../../cli/report/escapeXml.ts";
import { LogScale } from "./LogScale.ts";
import { spreadLabels } from "./spreadLabels.ts";

interface PlotLine {
  readonly name: string;
  /** In ascending order of x. Points that are not positive can't be drawn on logarithmic axes. */
  readonly points: readonly { readonly x: number; readonly y: number }[];
}

/** One pair of axes of a plot. */
export interface LinePanel {
  readonly title: string;
  readonly lines: readonly PlotLine[];
  /** A horizontal line that values must not exceed. */
  readonly limit?: { readonly name: string; readonly y: number };
}

const [width, height, top] = [440, 250, 44];

const inner = { left: 52, right: 300, top: 34, bottom: 206 };

/** Dash patterns distinguish the lines without color. */
const dashes = ["", "7 3", "2 3", "9 3 2 3"];

/** Spells out each color, because renderers such as librsvg do not resolve custom properties. */
function palette(...colours: readonly string[]): string {
  return colours
    .map((colour, index) => `.line.c${index}{stroke:${colour}}.dot.c${index},text.c${index}{fill:${colour}}`)
    .join("");
}

const style = `.page{fill:#fff}text{fill:#343a40}.grid{stroke:#dee2e6}.limit{stroke:#c92a2a}.limitText{fill:#c92a2a}
.line{fill:none;stroke-width:2}${palette("#0b7285", "#d9480f", "#5f3dc4", "#2b8a3e")}
@media (prefers-color-scheme:dark){.page{fill:#0d1117}text{fill:#dee2e6}.grid{stroke:#495057}.limit{stroke:#ff8787}.limitText{fill:#ff8787}
${palette("#3bc9db", "#ffa94d", "#b197fc", "#8ce99a")}}`;

function number(value: number): string {
  if (value >= 1e6) return `${value / 1e6}M`;
  return value >= 1e3 ? `${value / 1e3}k` : String(Number(value.toPrecision(3)));
}

function positive({ points }: PlotLine): PlotLine["points"] {
  return points.filter(({ x, y }) => x > 0 && y > 0);
}

/** Leaves a 50% margin below the minimum and above the maximum. */
function scales({ lines, limit }: LinePanel): { readonly x: LogScale; readonly y: LogScale } {
  const points = lines.flatMap((line) => positive(line));
  if (points.length === 0) throw new Error("there is nothing to draw");
  const ys = [...points.map(({ y }) => y), ...(limit ? [limit.y] : [])];
  const xs = points.map(({ x }) => x);
  return {
    x: new LogScale(Math.min(...xs), Math.max(...xs), inner.left, inner.right),
    y: new LogScale(Math.min(...ys) / 1.5, Math.max(...ys) * 1.5, inner.bottom, inner.top),
  };
}

function drawPanel(panel: LinePanel, index: number): string {
  const { x, y } = scales(panel);
  const xs = [...new Set(panel.lines.flatMap((line) => positive(line).map((point) => point.x)))];
  const ends = panel.lines.map((line) => y.at(positive(line).at(-1)?.y ?? y.least));
  const labels = spreadLabels(ends, 14);
  const at = (value: number): string => value.toFixed(1);
  const parts = [
    `<g transform="translate(${(index % 2) * width} ${top + Math.floor(index / 2) * height})">`,
    `<text x="8" y="20" font-weight="bold">${escapeXml(panel.title)}</text>`,
    ...y
      .ticks()
      .flatMap((tick) => [
        `<line class="grid" x1="${inner.left}" x2="${inner.right}" y1="${at(y.at(tick))}" y2="${at(y.at(tick))}"/>`,
        `<text x="${inner.left - 6}" y="${at(y.at(tick) + 4)}" text-anchor="end">${number(tick)}</text>`,
      ]),
    ...xs.map(
      (tick) =>
        `<text x="${at(x.at(tick))}" y="${inner.bottom + 18}" text-anchor="middle">${number(tick)}</text>`,
    ),
    ...panel.lines.flatMap((line, place) => drawLine(line, place, { x, y }, labels[place] ?? 0)),
  ];
  if (panel.limit)
    parts.push(
      `<line class="limit" x1="${inner.left}" x2="${inner.right}" y1="${at(y.at(panel.limit.y))}" y2="${at(y.at(panel.limit.y))}"/>`,
      `<text class="limitText" x="${inner.left + 4}" y="${at(y.at(panel.limit.y) - 4)}">${escapeXml(panel.limit.name)}</text>`,
    );
  return [...parts, "</g>"].join("\n");
}

function drawLine(
  line: PlotLine,
  place: number,
  { x, y }: { readonly x: LogScale; readonly y: LogScale },
  label: number,
): string[] {
  const points = positive(line).map((point) => [x.at(point.x).toFixed(1), y.at(point.y).toFixed(1)] as const);
  const colour = `c${place % 4}`;
  return [
    `<polyline class="line ${colour}" stroke-dasharray="${dashes[place % 4] ?? ""}" points="${points.map((point) => point.join(",")).join(" ")}"/>`,
    ...points.map(([cx, cy]) => `<circle class="dot ${colour}" cx="${cx}" cy="${cy}" r="2.5"/>`),
    `<text class="${colour}" x="${inner.right + 8}" y="${(label + 4).toFixed(1)}">${escapeXml(line.name)}</text>`,
  ];
}

/** Draws lines on logarithmic axes, in an SVG for both light and dark pages. The output is deterministic. */
export function drawLines(title: string, below: string, panels: readonly LinePanel[]): string {
  const rows = Math.ceil(panels.length / 2);
  const bottom = top + rows * height;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${2 * width} ${bottom + 8}" font-family="sans-serif" font-size="12" role="img">
<title>${escapeXml(title)}</title>
<style>${style}</style>
<rect class="page" width="${2 * width}" height="${bottom + 8}"/>
<text x="8" y="22" font-size="14">${escapeXml(title)}</text>
${panels.map((panel, index) => drawPanel(panel, index)).join("\n")}
<text x="${inner.left}" y="${bottom - 8}">${escapeXml(below)}</text>
</svg>
`;
}
