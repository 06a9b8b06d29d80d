import { join } from "node:path";
import { MachineLoad } from "../MachineLoad.ts";
import type { Outcome } from "../Row.ts";
import { Findings } from "./Findings.ts";
import { RequestAudit } from "./RequestAudit.ts";
import { type Scenario, ScenarioRun, type ScenarioRunOptions } from "./ScenarioRun.ts";

/** Runs one scenario and returns its findings, even if it fails. */
async function playOne(
  { play, title }: Scenario,
  audit: RequestAudit,
  options: ScenarioRunOptions,
): Promise<Outcome> {
  options.write(`\n${options.name}: ${title}`);
  const run = new ScenarioRun(options);
  try {
    await play(run);
  } catch (error) {
    if (!options.signal.aborted) run.find.failed(error);
  } finally {
    await run.close(audit);
  }
  return { scenario: options.name, rows: run.find.rows };
}

/** Runs the scenarios one at a time, then checks the agents' requests to Cores across all of them. */
export async function playScenarios(
  chosen: readonly Scenario[],
  options: Omit<ScenarioRunOptions, "name">,
): Promise<readonly Outcome[]> {
  const { directory, signal, write } = options;
  const outcomes: Outcome[] = [];
  const audit = new RequestAudit();
  const load = await MachineLoad.measure();
  for (const scenario of chosen) {
    if (signal.aborted) return outcomes;
    const { name } = scenario;
    outcomes.push(await playOne(scenario, audit, { ...options, name, directory: join(directory, name) }));
  }
  if (signal.aborted) return outcomes;
  write("\nin all:");
  const all = new Findings((line) => write(`            ${line}`));
  audit.check(all);
  all.record("the machine meanwhile", await load.describe());
  return [...outcomes, { scenario: "in all", rows: all.rows }];
}
