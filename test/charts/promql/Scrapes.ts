import { relabel, type Relabeling } from "../relabel.ts";

export type Labels = Readonly<Record<string, string>>;

/** One value of a time series at one time. */
export interface Sample {
  readonly name: string;
  readonly labels: Labels;
  readonly value: number;
}

/** The same labels give the same key, regardless of order. */
export function labelKey(labels: Labels): string {
  return JSON.stringify(Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

const line = /^(?<name>[a-zA-Z_:][\w:]*)(?:\{(?<labels>.*)\})? (?<value>\S+)$/;

const label = /([a-zA-Z_]\w*)="((?:[^"\\]|\\.)*)"/g;

const escapes: Readonly<Record<string, string>> = { "\\n": "\n", '\\"': '"', "\\\\": "\\" };

const special: Readonly<Record<string, number>> = { "+Inf": Infinity, "-Inf": -Infinity, Nan: NaN, NaN };

/**
 * Parses Prometheus's text format.
 * @throws SyntaxError for a line that is neither a comment nor a sample
 */
function parseExposition(text: string): readonly Sample[] {
  return text.split("\n").flatMap((each) => {
    if (each === "" || each.startsWith("#")) return [];
    const groups = line.exec(each)?.groups;
    if (!groups?.["name"]) throw new SyntaxError(`no sample: ${each}`);
    const { name, labels = "", value = "" } = groups;
    const pairs = [...labels.matchAll(label)].map(([, key = "", escaped = ""]) => [
      key,
      escaped.replaceAll(/\\./g, (pair) => escapes[pair] ?? pair),
    ]);
    return [
      { name, labels: Object.fromEntries(pairs) as Sample["labels"], value: special[value] ?? Number(value) },
    ];
  });
}

interface Scrape {
  readonly at: number;
  readonly samples: ReadonlyMap<string, readonly Sample[]>;
}

/** The points of one series within a range, oldest first. */
export interface Series {
  readonly labels: Labels;
  readonly points: readonly { readonly at: number; readonly value: number }[];
}

/** Seconds after the last scrape for which Prometheus keeps a series. */
const lookback = 300;

/** A target's labels win; the metric's own become exported_*: Prometheus without honor_labels. */
function withTarget(labels: Labels, target: Labels): Labels {
  const own = Object.entries(labels).map(([key, value]) => [key in target ? `exported_${key}` : key, value]);
  return { ...(Object.fromEntries(own) as Labels), ...target };
}

/** Scraped samples, by target. Times are in seconds and must increase for each target. */
export class Scrapes {
  readonly #targets = new Map<string, Scrape[]>();

  /**
   * Records one target's `/metrics` response. If `text` is undefined, the target is down and its series end.
   * `metricRelabelings` come from the target's monitor.
   */
  take(
    at: number,
    text: string | undefined,
    target: Labels,
    metricRelabelings: readonly Relabeling[] = [],
  ): void {
    const samples = parseExposition(text ?? "").flatMap((sample) => {
      const shown = { __name__: sample.name, ...withTarget(sample.labels, target) };
      const { __name__: name, ...labels } = relabel(shown, metricRelabelings) ?? {};
      return name === undefined ? [] : [{ ...sample, name, labels }];
    });
    const key = labelKey(target);
    const scrapes = this.#targets.get(key) ?? [];
    this.#targets.set(key, scrapes);
    scrapes.push({ at, samples: Map.groupBy(samples, ({ name }) => name) });
  }

  /** The newest value of each series of that name, unless a later scrape of its target lacks it. */
  now(at: number, name: string): readonly Sample[] {
    return [...this.#targets.values()].flatMap((scrapes) => {
      const newest = scrapes.findLast((scrape) => scrape.at <= at && scrape.at > at - lookback);
      return newest?.samples.get(name) ?? [];
    });
  }

  /** Each series with that name, with its points from the last `seconds`. */
  within(at: number, name: string, seconds: number): readonly Series[] {
    const found = new Map<string, { labels: Labels; points: { at: number; value: number }[] }>();
    for (const scrape of [...this.#targets.values()].flat())
      if (scrape.at <= at && scrape.at > at - seconds)
        for (const { labels, value } of scrape.samples.get(name) ?? []) {
          const series = found.get(labelKey(labels)) ?? { labels, points: [] };
          found.set(labelKey(labels), series);
          series.points.push({ at: scrape.at, value });
        }
    return [...found.values()];
  }
}
