import type { Figure } from "./Figure.ts";
import { summarize } from "./summarize.ts";
import type { LinePanel } from "./render/drawLines.ts";

/** The maximum size of a ConfigMap's values, in bytes. */
const configMap = 1024 * 1024;

/** The panels of the plot: medians by number of validators. */
export function growthPanels(figures: readonly Figure[]): readonly LinePanel[] {
  const line = (name: string, what: string) => ({
    name,
    points: figures
      .filter((figure) => figure.what === what && figure.at !== undefined)
      .map(({ at = 0, values }) => ({ x: at, y: summarize(values).median })),
  });
  const both = (what: string) => [
    line("leader", `${what}, leader`),
    line("any other agent", `${what}, follower`),
  ];
  return [
    { title: "Anonymous memory of an agent, MB", lines: both("anonymous memory") },
    { title: "CPU of an agent at rest, millicores", lines: both("processor at rest") },
    {
      title: "Size of the list, bytes",
      lines: [line("in the ConfigMap", "document")],
      limit: { name: "a ConfigMap holds 1 MiB", y: configMap },
    },
    {
      title: "Time for the webhook to answer, ms",
      lines: [line("median", "review of 10 KB, p50"), line("99th percentile", "review of 10 KB, p99")],
    },
  ];
}
