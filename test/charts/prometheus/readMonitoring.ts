import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { renderChart } from "../renderChart.ts";

export type Labels = Readonly<Record<string, string>>;

/** A rule of a PrometheusRule. */
export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: Labels;
}

/** A relabeling rule as the Prometheus operator spells it. */
export interface Relabeling {
  readonly sourceLabels?: readonly string[];
  readonly action?: string;
  readonly regex?: string;
  readonly targetLabel?: string;
  readonly replacement?: string;
}

export interface Endpoint {
  readonly port?: string;
  readonly relabelings?: readonly Relabeling[];
  readonly metricRelabelings?: readonly Relabeling[];
}

export interface PodMonitor {
  readonly sampleLimit: number;
  readonly labelLimit: number;
  readonly labelNameLengthLimit: number;
  readonly labelValueLengthLimit: number;
  readonly podMetricsEndpoints: readonly Endpoint[];
}

export interface Monitoring {
  /** Every alert that the chart can have. */
  readonly rules: readonly AlertRule[];
  /** The spec of the agents' PodMonitor. */
  readonly podMonitor: PodMonitor;
}

/** Renders the chart's alerts and PodMonitor for the namespace stellar-system. */
export async function readMonitoring(control: Pick<ControlPlane, "helm">): Promise<Monitoring> {
  const { objects } = await renderChart(control, {
    values: [
      "monitoring.podMonitor.enabled=true",
      "monitoring.prometheusRule.enabled=true",
      "injection=both",
      "provisioner.linkedClusters={east}",
    ],
  });
  const specOf = (wanted: string): unknown =>
    (objects.find(({ kind }) => kind === wanted) as unknown as { readonly spec: unknown }).spec;
  const { groups } = specOf("PrometheusRule") as {
    readonly groups: readonly { readonly rules: readonly AlertRule[] }[];
  };
  return { rules: groups.flatMap(({ rules }) => rules), podMonitor: specOf("PodMonitor") as PodMonitor };
}

/** Spells the operator's relabelings as Prometheus's own configuration does. */
export function relabelConfigs(relabelings: readonly Relabeling[] = []): readonly object[] {
  return relabelings.map(({ sourceLabels, targetLabel, ...rest }) => ({
    ...rest,
    source_labels: sourceLabels,
    target_label: targetLabel,
  }));
}
