import { collectDefaultMetrics, type Registry } from "prom-client";

/** Gauges of prom-client with a counter's suffix, which promlint rejects. The same values exist by type. */
const misnamed = [
  "nodejs_active_handles_total",
  "nodejs_active_requests_total",
  "nodejs_active_resources_total",
];

/** The samples include the time between them, so an idle process reports a lag. */
const sampledLags = ["min", "max", "mean", "stddev", "p50", "p90", "p99"].map(
  (of) => `nodejs_eventloop_lag_${of}_seconds`,
);

/** Heap spaces, garbage collection and the event loop's sampled lag: 40 of about 70 series. */
const detailed = [
  "nodejs_gc_duration_seconds",
  "nodejs_heap_space_size_total_bytes",
  "nodejs_heap_space_size_used_bytes",
  "nodejs_heap_space_size_available_bytes",
  ...sampledLags,
];

/**
 * Milliseconds between two samples of the event loop's lag; each wakes the process. prom-client can't turn them off.
 */
const rareSamplesMs = 3_600_000;

/**
 * Adds the usual Node and process metrics (`process_*`, `nodejs_*`). Without `details`, it leaves out heap spaces and
 * garbage collection and measures the event loop's lag only at a scrape, for programs with many instances.
 */
export function collectProcessMetrics(register: Registry, { details }: { readonly details: boolean }): void {
  collectDefaultMetrics({ register, ...(!details && { eventLoopMonitoringPrecision: rareSamplesMs }) });
  for (const name of [...misnamed, ...(details ? [] : detailed)]) register.removeSingleMetric(name);
}

/**
 * Adds the same metrics under their deprecated names, which start with the program's prefix. Omits the sampled lags.
 */
export function collectPrefixedProcessMetrics(register: Registry, prefix: string): void {
  const before = new Set(register.getMetricsAsArray());
  collectDefaultMetrics({ register, prefix, eventLoopMonitoringPrecision: rareSamplesMs });
  for (const name of sampledLags) register.removeSingleMetric(`${prefix}${name}`);
  for (const metric of register.getMetricsAsArray())
    if (!before.has(metric)) metric.help = `Deprecated: ${metric.help}`;
}
