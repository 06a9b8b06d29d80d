import { readFile } from "node:fs/promises";
import { evaluate } from "../promql/evaluate.ts";
import { labelKey, type Labels, type Scrapes } from "../promql/Scrapes.ts";

interface Threshold {
  readonly color: string;
  /** The lower bound; null if there is none. */
  readonly value: number | null;
}

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly description: string;
  /** In a grid of 24 columns. */
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly fieldConfig: {
    readonly defaults: {
      readonly unit: string;
      readonly thresholds?: { readonly steps: readonly Threshold[] };
    };
  };
  readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[];
}

/** The fields of a Grafana dashboard that are used here. */
interface Dashboard {
  readonly title: string;
  readonly panels: readonly Panel[];
}

const file = new URL(
  "../../../charts/stellar-peer-discovery/dashboards/stellar-peer-discovery.json",
  import.meta.url,
);

/** Reads the chart's dashboard. */
export async function readDashboard(): Promise<Dashboard> {
  return JSON.parse(await readFile(file, "utf8")) as Dashboard;
}

/** One line, or one bar, of a panel. */
interface PanelSeries {
  readonly legend: string;
  /** One value per timestamp; undefined for a gap. */
  readonly values: readonly (number | undefined)[];
}

function legendOf(format: string, labels: Labels): string {
  return format.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => labels[label] ?? "");
}

/**
 * Evaluates a panel's queries at each of these times, as Grafana does.
 * @throws SyntaxError for an unsupported query
 */
export function queryPanel(
  { targets }: Panel,
  scrapes: Scrapes,
  times: readonly number[],
  /** Grafana's value for `$__rate_interval`, in seconds: four scrapes. */
  rateInterval: number,
): readonly PanelSeries[] {
  return targets.flatMap(({ expr, legendFormat }) => {
    const query = expr
      .replaceAll("$__rate_interval", `${rateInterval}s`)
      // Grafana substitutes this for All.
      .replaceAll(/\$(cluster|namespace|network)\b/g, ".*");
    const found = new Map<string, { legend: string; values: (number | undefined)[] }>();
    for (const [index, at] of times.entries())
      for (const { labels, value } of evaluate(query, scrapes, at)) {
        const key = labelKey(labels);
        const series = found.get(key) ?? {
          legend: legendOf(legendFormat, labels),
          values: times.map(() => undefined),
        };
        found.set(key, series);
        series.values[index] = Number.isFinite(value) ? value : undefined;
      }
    return [...found.values()];
  });
}
