import assert from "node:assert/strict";
import { it } from "node:test";
import { renderAims } from "../../../tools/report/aims.ts";
import { renderReportTable } from "../../../tools/report/Table.ts";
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
  const settings = { validators: 100, restSeconds: 60, fleets: [300] };
  const machine = { node: "v26", platform: "linux", processors: 2, model: "any" };
  return { began: "", ended: "", version: "1", settings, machine, figures };
}

it("a comparison divides the medians, and gives no ratio to zero", () => {
  const result = measured("start", { agent: [2, 3, 9], slow: [6], idle: [0] });
  const columns = ["agent", "slow", "idle"].map((of) => ({ label: of, of }));
  const table = { corner: "", compares: true, columns, rows: [{ label: "start", what: "start" }] };
  assert.match(renderReportTable(table, result), /\| 3 s +\| \*\*0\.5\*\* \(6 s\) \| \(0 s\) +\|$/);
});

it("an aim stands beside its ratio, or says that it was not measured", () => {
  const aims = renderAims({ agent: measured("start to ready", { agent: [0.3], "bare Node": [0.1] }) });
  assert.match(aims, /time until ready ÷ bare Node +\| 3 +\| at most 2/);
  assert.match(aims, /anonymous memory ÷ bare Node +\| not measured/);
});

it("the saved results have a figure for every aim, and for every row of the page", () => {
  assert.doesNotMatch(renderAims(saved), /not measured/);
  for (const [part, result] of Object.entries(saved))
    for (const table of tables[part]?.(result) ?? [])
      assert.equal(renderReportTable(table, result).split("\n").length, table.rows.length + 2, part);
});
