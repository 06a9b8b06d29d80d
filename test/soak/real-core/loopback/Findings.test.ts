import assert from "node:assert/strict";
import { it } from "node:test";
import { renderOutcomes } from "../Row.ts";
import { Findings } from "./Findings.ts";

it("findings become a table with a verdict where something was asked for", () => {
  const said: string[] = [];
  const birth = new Findings((line) => said.push(line));
  birth.within("one component", 1_640, 15_000);
  birth.record("connections", 48);
  const restart = new Findings((line) => said.push(line));
  restart.equals("config-reloads", 2, 1);
  restart.none("dials of a connected peer", []);
  assert.equal(
    renderOutcomes([
      { scenario: "birth", rows: birth.rows },
      { scenario: "restart", rows: restart.rows },
    ]),
    `| scenario | measured                  | figure | must be      | verdict |
| -------- | ------------------------- | ------ | ------------ | ------- |
| birth    | one component             | 1.6 s  | 15 s at most | held    |
|          | connections               | 48     |              |         |
| restart  | config-reloads            | 2      | 1            | FAILED  |
|          | dials of a connected peer | none   | none         | held    |`,
  );
  assert.deepEqual(said.slice(1, 3), ["connections: 48", "DOES NOT HOLD: config-reloads: 2 (1)"]);
});

it("the first three unexpected items are listed", () => {
  const findings = new Findings(() => undefined);
  findings.none("complaints", ["a", "b", "c", "d", "e"]);
  findings.failed(new Error("not within 5 ms:\n  a Core answers"));
  assert.deepEqual(
    findings.rows.map(({ agents, bound }) => [agents, bound?.held]),
    [
      ["a; b; c and 2 more", false],
      ["not within 5 ms: a Core answers", false],
    ],
  );
});
