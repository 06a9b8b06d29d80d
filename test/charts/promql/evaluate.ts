import { type Expression, parseExpression, type Selector } from "./parseExpression.ts";
import { labelKey, type Labels, type Sample, type Scrapes, type Series } from "./Scrapes.ts";

const comparisons: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  ">": (a, b) => a > b,
  "<": (a, b) => a < b,
  "==": (a, b) => a === b,
};

const arithmetic: Readonly<Record<string, (a: number, b: number) => number>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
};

function without(labels: Labels, ignored: readonly string[]): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([label]) => !ignored.includes(label)));
}

/**
 * Combines series with a scalar, or one-to-one with series that have the same labels. A comparison filters the left
 * side, and arithmetic returns new series. `or` adds the right series that the left side lacks. `and` keeps the left
 * series that have a match, and `unless` those that don't.
 * @throws SyntaxError for any other operator
 */
function combine(
  { ignoring, on, operator }: Pick<Extract<Expression, { kind: "binary" }>, "ignoring" | "on" | "operator">,
  left: readonly Sample[],
  right: number | readonly Sample[],
): readonly Sample[] {
  const keyOf = ({ labels }: Sample): string =>
    labelKey(without(labels, on ? Object.keys(labels).filter((label) => !on.includes(label)) : ignoring));
  if (operator === "or" && typeof right !== "number") {
    const there = new Set(left.map(keyOf));
    return [...left, ...right.filter((sample) => !there.has(keyOf(sample)))];
  }
  if ((operator === "and" || operator === "unless") && typeof right !== "number") {
    const there = new Set(right.map(keyOf));
    return left.filter((sample) => there.has(keyOf(sample)) === (operator === "and"));
  }
  const others =
    typeof right === "number" ? right : new Map(right.map((sample) => [keyOf(sample), sample.value]));
  const other = (sample: Sample): number | undefined =>
    typeof others === "number" ? others : others.get(keyOf(sample));
  const [holds, compute] = [comparisons[operator], arithmetic[operator]];
  return left.flatMap((sample) => {
    const value = other(sample);
    if (value === undefined) return [];
    const labels = without(sample.labels, ignoring);
    if (holds) return holds(sample.value, value) ? [{ ...sample, labels }] : [];
    if (!compute) throw new SyntaxError(`not understood: ${operator}`);
    return [{ name: "", labels, value: compute(sample.value, value) }];
  });
}

interface Point {
  readonly at: number;
  readonly value: number;
}

/** A counter's total increase over the points; a decrease is a reset to 0. */
function grown(points: readonly Point[]): number {
  return points.slice(1).reduce((sum, { value }, index) => {
    const before = points[index]?.value ?? 0;
    return sum + (value < before ? value : value - before);
  }, 0);
}

/**
 * A counter's increase over a range that ends now, like Prometheus's `increase`. Extrapolates from the first and last
 * points to the ends of the range, or by half a step if an end is more than a step away, but never below 0. Returns
 * undefined for fewer than two points.
 */
function extrapolate(points: readonly Point[], now: number, range: number): number | undefined {
  const [first, last] = [points[0], points.at(-1)];
  if (!first || !last || points.length < 2) return undefined;
  const growth = grown(points);
  const sampled = last.at - first.at;
  const step = sampled / (points.length - 1);
  const reach = (distance: number): number => (distance >= step * 1.1 ? step / 2 : distance);
  const toZero = growth > 0 ? sampled * (first.value / growth) : Infinity;
  const toStart = Math.min(reach(first.at - (now - range)), toZero);
  return growth * ((sampled + toStart + reach(now - last.at)) / sampled);
}

interface Bucket {
  readonly upTo: number;
  /** Cumulative: includes all lower buckets. */
  readonly count: number;
}

/** Interpolates linearly within the quantile's bucket. For the last bucket, returns its lower bound. */
function quantileOf(quantile: number, buckets: readonly Bucket[]): number {
  const total = buckets.at(-1)?.count ?? 0;
  if (buckets.length < 2 || buckets.at(-1)?.upTo !== Infinity || total === 0) return NaN;
  const rank = quantile * total;
  const index = buckets.findIndex(({ count }) => count >= rank);
  const [below, found] = [buckets[index - 1], buckets[index]];
  if (!found) return NaN;
  if (found.upTo === Infinity) return below?.upTo ?? NaN;
  const [start, before] = [below?.upTo ?? 0, below?.count ?? 0];
  return start + (found.upTo - start) * ((rank - before) / (found.count - before));
}

/**
 * Prometheus's `histogram_quantile` over classic buckets, for each set of labels besides `le`. NaN without any value.
 */
function quantiles(quantile: number, buckets: readonly Sample[]): readonly Sample[] {
  const withoutLe = ({ labels }: Sample): Sample["labels"] =>
    Object.fromEntries(Object.entries(labels).filter(([label]) => label !== "le"));
  const groups = Map.groupBy(buckets, (sample) => labelKey(withoutLe(sample)));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const sorted = group
      .map(({ labels, value }) => ({
        upTo: labels["le"] === "+Inf" ? Infinity : Number(labels["le"]),
        count: value,
      }))
      .toSorted((a, b) => a.upTo - b.upTo);
    return [{ name: "", labels: withoutLe(first), value: quantileOf(quantile, sorted) }];
  });
}

type Value = number | readonly Sample[];

const folds: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum: (values) => values.reduce((sum, value) => sum + value, 0),
  max: (values) => values.reduce((a, b) => (b > a || Number.isNaN(a) ? b : a)),
  min: (values) => values.reduce((a, b) => (b < a || Number.isNaN(a) ? b : a)),
  count: (values) => values.length,
  avg: (values) => values.reduce((sum, value) => sum + value, 0) / values.length,
};

/** Range functions for one series. They return undefined if it has too few points. */
const overTime: Readonly<Record<string, (series: Series, at: number, range: number) => number | undefined>> =
  {
    rate: (series, at, range) => {
      const growth = extrapolate(series.points, at, range);
      return growth === undefined ? undefined : growth / range;
    },
    increase: (series, at, range) => extrapolate(series.points, at, range),
    max_over_time: ({ points }) => Math.max(...points.map(({ value }) => value)),
  };

class Evaluation {
  readonly #scrapes: Scrapes;
  readonly #at: number;

  constructor(scrapes: Scrapes, at: number) {
    this.#scrapes = scrapes;
    this.#at = at;
  }

  of(expression: Expression): Value {
    const { kind } = expression;
    if (kind === "number") return expression.value;
    if (kind === "selector") return this.#newest(expression);
    if (kind === "call") return this.#call(expression.name, expression.operands);
    if (kind === "aggregate")
      return this.#aggregate(expression.name, expression.by, this.#vector(expression.of));
    return combine(expression, this.#vector(expression.left), this.of(expression.right));
  }

  #newest(selector: Selector): readonly Sample[] {
    const { name, range } = selector;
    if (range !== undefined) throw new SyntaxError(`${name}: a range alone is no answer`);
    return this.#matching(selector, this.#scrapes.now(this.#at, name));
  }

  #vector(expression: Expression | undefined): readonly Sample[] {
    const value = expression === undefined ? undefined : this.of(expression);
    if (value === undefined || typeof value === "number") throw new SyntaxError("series expected");
    return value;
  }

  #call(name: string, [first, second]: readonly Expression[]): readonly Sample[] {
    const fold = overTime[name];
    if (fold) return this.#overTime(name, fold, first);
    if (name === "vector" && first?.kind === "number") return [{ name: "", labels: {}, value: first.value }];
    if (name === "absent" && first?.kind === "selector") return this.#absent(first);
    if (name === "histogram_quantile" && first?.kind === "number")
      return quantiles(first.value, this.#vector(second));
    throw new SyntaxError(`not understood: ${name}`);
  }

  #overTime(
    name: string,
    fold: (series: Series, at: number, range: number) => number | undefined,
    over: Expression | undefined,
  ): readonly Sample[] {
    if (over?.kind !== "selector" || over.range === undefined) throw new SyntaxError(`${name} takes a range`);
    const { range } = over;
    return this.#matching(over, this.#scrapes.within(this.#at, over.name, range)).flatMap((series) => {
      const value = fold(series, this.#at, range);
      return value === undefined ? [] : [{ name: "", labels: series.labels, value }];
    });
  }

  #absent(selector: Selector): readonly Sample[] {
    if (this.#vector(selector).length > 0) return [];
    const known = selector.matchers.filter(({ equal }) => equal).map(({ label, value }) => [label, value]);
    return [{ name: "", labels: Object.fromEntries(known) as Labels, value: 1 }];
  }

  #matching<Item extends { readonly labels: Labels }>(
    { matchers }: Selector,
    items: readonly Item[],
  ): readonly Item[] {
    return items.filter(({ labels }) =>
      matchers.every(({ label, value, equal, pattern }) => {
        const own = labels[label] ?? "";
        return (pattern ? new RegExp(`^(?:${value})$`).test(own) : own === value) === equal;
      }),
    );
  }

  #aggregate(name: string, by: readonly string[], samples: readonly Sample[]): readonly Sample[] {
    const fold = folds[name];
    if (!fold) throw new SyntaxError(`not understood: ${name}`);
    const kept = (labels: Labels): Labels =>
      Object.fromEntries(by.flatMap((label) => (labels[label] ? [[label, labels[label]]] : [])));
    const groups = Map.groupBy(samples, ({ labels }) => labelKey(kept(labels)));
    return [...groups.values()].map((group) => ({
      name: "",
      labels: kept(group[0]?.labels ?? {}),
      value: fold(group.map(({ value }) => value)),
    }));
  }
}

/**
 * Evaluates an instant query by Prometheus's rules. Supports the subset of PromQL that the chart's alerts and dashboard
 * use.
 * @throws SyntaxError for an unsupported query, which never returns an empty result
 */
export function evaluate(expression: string, scrapes: Scrapes, at: number): readonly Sample[] {
  const value = new Evaluation(scrapes, at).of(parseExpression(expression));
  return typeof value === "number" ? [{ name: "", labels: {}, value }] : value;
}
