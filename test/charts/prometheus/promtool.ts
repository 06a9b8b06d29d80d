import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { findTool } from "../../../testkit/process/findTool.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { type AlertRule, type Labels, relabelConfigs, type Relabeling } from "./readMonitoring.ts";
import { formatSeries, interval, type Recording } from "./Recording.ts";

export const promtool = findTool("promtool");

/** Runs promtool in a folder with these files. They are written as JSON, which is YAML too. */
async function run(args: readonly string[], files: Readonly<Record<string, unknown>>): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), "promtool-"));
  try {
    for (const [name, content] of Object.entries(files))
      await writeFile(join(cwd, name), JSON.stringify(content));
    return await runCommand([promtool.path, ...args], { cwd });
  } finally {
    await rm(cwd, { recursive: true });
  }
}

const ruleFile = (rules: readonly AlertRule[]): object => ({ groups: [{ name: "chart", rules }] });

/** Rejects if Prometheus would not load the rules: their expressions, durations and templates. */
export async function checkRules(rules: readonly AlertRule[]): Promise<void> {
  await run(["check", "rules", "--lint-fatal", "rules.yaml"], { "rules.yaml": ruleFile(rules) });
}

export interface Expectation {
  /** A query whose values are all 1, such as `group by (label) (…)`. */
  readonly query: string;
  /** The labels of every series that it must return, in any order. */
  readonly series: readonly Labels[];
}

/**
 * Runs `promtool test rules` on a recording, and rejects with its report unless each query returns what is expected
 * at the recording's end. Queries can read the state of the rules from the metric ALERTS.
 */
export async function testRules(
  recording: Recording,
  rules: readonly AlertRule[],
  expectations: readonly Expectation[],
): Promise<void> {
  const test = {
    interval: `${interval}s`,
    input_series: recording.inputSeries(),
    promql_expr_test: expectations.map(({ query, series }) => ({
      expr: query,
      eval_time: `${recording.end}s`,
      exp_samples: series.map((labels) => ({ labels: formatSeries(labels), value: 1 })),
    })),
  };
  await run(["test", "rules", "test.yaml"], {
    "rules.yaml": ruleFile(rules),
    "test.yaml": { rule_files: ["rules.yaml"], evaluation_interval: `${interval}s`, tests: [test] },
  });
}

/** Returns the labels of discovered targets after relabeling; none for a dropped target. Nothing is scraped. */
export async function relabelTargets(
  targets: readonly Labels[],
  relabelings: readonly Relabeling[] | undefined,
): Promise<readonly Labels[]> {
  const job = {
    job_name: "agents",
    relabel_configs: relabelConfigs(relabelings),
    static_configs: targets.map(({ __address__, ...labels }) => ({ targets: [__address__], labels })),
  };
  // promtool always waits for the whole timeout, and prints what it has discovered by then.
  return eventually("promtool discovers the targets", patience, async () => {
    const args = ["check", "service-discovery", "--timeout=1s", "prometheus.yaml", job.job_name];
    const output = await run(args, { "prometheus.yaml": { scrape_configs: [job] } });
    const found = JSON.parse(output) as readonly { readonly labels: Labels | null }[];
    return found.length === targets.length && found.map(({ labels }) => labels ?? {});
  });
}
