import type { Registry } from "prom-client";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { testRules } from "../prometheus/promtool.ts";
import type { AlertRule, Labels } from "../prometheus/readMonitoring.ts";
import { interval, Recording } from "../prometheus/Recording.ts";

interface Target {
  readonly labels: Labels;
  /** Undefined if the pod does not answer. */
  readonly registry: Pick<Registry, "metrics"> | undefined;
}

/** Scrapes programs in virtual time, and lets `promtool test rules` judge the chart's alerts by that recording. */
export class ScrapedPrograms {
  readonly clock = new VirtualClock();
  /** The pods that Prometheus has discovered, by name. */
  readonly pods = new Map<string, Target>();
  /** Runs before each round of scrapes. */
  beforeScrape: () => void = () => undefined;
  readonly #rules: readonly AlertRule[];
  readonly #fired: Set<string>;
  readonly #recording = new Recording();

  /** Adds each alert that it sees firing to `fired`. */
  constructor(rules: readonly AlertRule[], fired: Set<string>) {
    this.#rules = rules;
    this.#fired = fired;
  }

  /** Advances the clock, and scrapes meanwhile. */
  async pass(minutes: number): Promise<void> {
    for (let left = minutes * 60; left > 0; left -= interval) {
      await this.clock.advance(interval * 1_000);
      this.beforeScrape();
      const scrapes = [...this.pods].map(async ([pod, { labels, registry }]) => ({
        labels: { ...labels, pod },
        text: registry ? `up 1\n${await registry.metrics()}` : "up 0",
      }));
      this.#recording.add(await Promise.all(scrapes));
    }
  }

  /** Asserts that no alert has fired at any time so far. */
  async assertNoneFired(): Promise<void> {
    const query = 'max_over_time(ALERTS{alertstate="firing"}[1d])';
    await testRules(this.#recording, this.#rules, [{ query, series: [] }]);
  }

  /** Advances the clock, and asserts that exactly these alerts are then firing. */
  async after(minutes: number, ...alerts: readonly string[]): Promise<void> {
    await this.pass(minutes);
    await testRules(this.#recording, this.#rules, [
      {
        query: 'group by (alertname) (ALERTS{alertstate="firing"})',
        series: alerts.map((alertname) => ({ alertname })),
      },
    ]);
    for (const alert of alerts) this.#fired.add(alert);
  }
}
