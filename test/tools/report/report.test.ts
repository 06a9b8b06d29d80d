import assert from "node:assert/strict";
import { it } from "node:test";
import { renderAims } from "../../../tools/report/aims.ts";
import { barGroups, leastSamples, renderReportTable } from "../../../tools/report/Table.ts";
import { tables } from "../../../tools/report/tables.ts";
import { type PartResult, readResults, resultsPath } from "../../../tools/report/Results.ts";

const saved = await readResults(resultsPath);

function measured(what: string, values: Record<string, number[]>): PartResult {
  const figures = Object.entries(values).map(([of, values]) => ({
    part: "agent",
    what,
    of,
    unit: "s",
    values,
  }));
  const settings = { rounds: 5, validators: 100, restSeconds: 60 };
  const machine = { node: "v26", platform: "linux", processors: 2, model: "any" };
  return { began: "", ended: "", version: "1", settings, machine, figures };
}

const rows = [{ label: "start", what: "start" }];

const table = {
  corner: "",
  compares: true,
  rows,
  columns: ["own", "rival"].map((of) => ({ label: of, of })),
} as const;

const render = (own: number[], rival: number[]) =>
  renderReportTable(table, measured("start", { own, rival }));

const five = (least: number) => [0, 1, 2, 3, 4].map((step) => least + step);

it("a figure has two digits and its spread", () => {
  assert.match(
    render([1_838, 1_252, 2_033, 1_700, 1_900], five(0)) ?? "",
    /1,800 s \(1,300–2,000\) \| 2\.0 s \(0–4\.0\)/,
  );
});

it("a loss is named like a win, and neither if the samples overlap", () => {
  assert.match(render(five(8), five(18)) ?? "", /\| 0\.50, better +\|$/);
  assert.match(render(five(18), five(8)) ?? "", /\| 2\.0, worse +\|$/);
  assert.match(render(five(8), five(10)) ?? "", /\| 0\.83, within the spread +\|$/);
});

it("there is no ratio to zero", () => {
  assert.match(render(five(1), [0, 0, 0, 0, 0]) ?? "", /\| worse +\|$/);
});

it("neither the table nor the chart shows a figure with fewer than five samples", () => {
  const few = measured("start", { own: [1], rival: [1, 2, 3, 4] });
  assert.equal(renderReportTable(table, few), undefined);
  assert.deepEqual(barGroups(table, few), []);
  assert.doesNotMatch(render(five(1), [7]) ?? "", /7\.0|better/);
});

it("an exact count needs one sample, and keeps its digits", () => {
  const counts = { corner: "", rows, columns: [{ label: "own", of: "own", exact: true }] } as const;
  assert.match(renderReportTable(counts, measured("start", { own: [2_492] })) ?? "", /2,492/);
});

it("an aim stands beside its ratio, or says that it was not measured", () => {
  const aims = renderAims({ agent: measured("start to ready", { agent: [0.3], "bare Node": [0.1] }) });
  assert.match(aims, /time until ready ÷ bare Node +\| 3\.0 +\| at most 2/);
  assert.match(aims, /anonymous memory ÷ bare Node +\| not measured/);
});

it("the saved results have a figure for every aim, and a full run one for every row of the page", () => {
  assert.doesNotMatch(renderAims(saved), /not measured/);
  for (const [part, result] of Object.entries(saved).filter(([, one]) => one.settings.rounds >= leastSamples))
    for (const each of tables[part]?.(result) ?? [])
      assert.equal(renderReportTable(each, result)?.split("\n").length, each.rows.length + 2, part);
});
