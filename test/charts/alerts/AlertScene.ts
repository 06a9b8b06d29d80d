import type { Registry } from "prom-client";
import { VirtualClock } from "../../lab/VirtualClock.ts";
import { evaluate } from "../promql/evaluate.ts";
import { Scrapes } from "../promql/Scrapes.ts";

/** A rule of a PrometheusRule. */
export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  /** A duration, such as `5m`. */
  readonly for: string;
}

/** Seconds between scrapes, and between evaluations. */
const interval = 30;

const target = { namespace: "stellar-system", pod: "p-0", instance: "10.0.0.1:1" };

/** A Prometheus in virtual time that scrapes one program and evaluates the chart's rules. */
export class AlertScene {
  readonly clock = new VirtualClock();
  /** The scraped registry; undefined if the target is down. */
  registry: Registry | undefined;
  /** Additional pods, each a separate target. */
  others: readonly Registry[] = [];
  /** Runs before each scrape. */
  beforeScrape: () => void = () => undefined;
  readonly #rules: readonly AlertRule[];
  readonly #scrapes = new Scrapes();
  /** When each alert's expression became true for a series. */
  readonly #since = new Map<string, number>();
  #seconds = 0;

  constructor(rules: readonly AlertRule[]) {
    this.#rules = rules;
  }

  /** Advances the clock and returns the names of the alerts that are then firing. */
  async pass(minutes: number): Promise<readonly string[]> {
    let firing: readonly string[] = [];
    for (let left = minutes * 60; left > 0; left -= interval) {
      await this.clock.advance(interval * 1_000);
      this.#seconds += interval;
      this.beforeScrape();
      const all = [...(this.registry ? [this.registry] : []), ...this.others];
      for (const [index, registry] of all.entries()) {
        const labels = index === 0 ? target : { ...target, pod: `p-${index}` };
        this.#scrapes.take(this.#seconds, await registry.metrics(), labels);
      }
      firing = this.#evaluate();
    }
    return firing;
  }

  #evaluate(): readonly string[] {
    const holding = new Map<string, AlertRule>();
    for (const rule of this.#rules)
      for (const { labels } of evaluate(rule.expr, this.#scrapes, this.#seconds))
        holding.set(`${rule.alert} ${JSON.stringify(labels)}`, rule);
    for (const key of this.#since.keys()) if (!holding.has(key)) this.#since.delete(key);
    const firing = [...holding].filter(([key, rule]) => {
      const since = this.#since.get(key) ?? this.#seconds;
      this.#since.set(key, since);
      return this.#seconds - since >= Number.parseInt(rule.for, 10) * 60;
    });
    return [...new Set(firing.map(([, { alert }]) => alert))];
  }
}
