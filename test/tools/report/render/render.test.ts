import assert from "node:assert/strict";
import { it } from "node:test";
import { drawBars } from "../../../../tools/report/render/drawBars.ts";
import { renderTable } from "../../../../tools/report/render/renderTable.ts";

const figure = { part: "agent", what: "memory", of: "agent", unit: "MB", values: [80, 90, 70] };

const bar = (label: string, value: number) => ({ label, value, text: `${value} MB` });

const draw = (...bars: ReturnType<typeof bar>[]) => drawBars("Cost", [{ heading: "Memory", bars }]);

it("the table has a row a figure, of the same width as its head", () => {
  const lines = renderTable([figure, { ...figure, of: "a peer" }]).split("\n");
  assert.equal(lines.length, 4);
  assert.equal(new Set(lines.map(({ length }) => length)).size, 1);
  assert.match(lines[2] ?? "", /80 MB +\| 70 to 90 +\| 3 /);
});

it("a figure without samples has a row that says so", () => {
  assert.match(renderTable([{ ...figure, values: [] }]), /\| 0 +\|$/);
});

it("in the chart the bars of a group share a scale, and names are escaped", () => {
  const svg = draw(bar("agent", 80), bar("a <peer>", 40));
  assert.match(svg, /width="300\.0"/);
  assert.match(svg, /width="150\.0"/);
  assert.match(svg, /a &lt;peer&gt;/);
});

it("a chart is as wide as its longest name needs", () => {
  const widthOf = (label: string): number => Number(/viewBox="0 0 (\d+) /.exec(draw(bar(label, 1)))?.[1]);
  assert.ok(widthOf("controller-runtime") > widthOf("pepr"));
});

it("a chart of zeros has bars of no width", () => {
  assert.match(draw(bar("agent", 0)), /width="0\.0"/);
});
