import type { Installation } from "../../../cli/cluster/Installation.ts";
import type { WebhookEntry } from "../../../cli/cluster/observePolicies.ts";
import { labels } from "../../../lib/contract/names.ts";
import type { Deployment, WebhookConfiguration } from "../../../lib/kube/KubeObject.ts";
import type { LabelSelector } from "../../../lib/kube/matchesSelector.ts";

export interface InstallationChanges {
  readonly caBundle?: string;
  readonly available?: number;
  /** Namespace labels to require in addition to `injection=enabled`. */
  readonly selector?: Readonly<Record<string, string>>;
  /** Selects pods. */
  readonly objectSelector?: LabelSelector;
  /** The configuration's name and the release's namespace. */
  readonly name?: string;
  readonly namespace?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The API server injects, and there is no webhook. */
  readonly policyAlone?: boolean;
}

const created = "2026-01-01T00:00:00Z";

/** A healthy release of the chart in stellar-system, with the test's changes. */
export function installation(changes: InstallationChanges = {}): Installation {
  const {
    caBundle = "Q0E=",
    available = 2,
    selector = {},
    name = "spd",
    namespace = "stellar-system",
  } = changes;
  const environment = { AGENT_IMAGE: "registry.example/agent:1.2.3", ...changes.environment };
  const env = Object.entries(environment).map(([name, value]) => ({ name, value }));
  const entry: WebhookEntry = {
    name: "inject.peer-discovery.stellar.org",
    failurePolicy: "Ignore",
    namespaceSelector: { matchLabels: { [labels.injection]: "enabled", ...selector } },
    clientConfig: { caBundle, service: { namespace, name } },
    ...(changes.objectSelector && { objectSelector: changes.objectSelector }),
  };
  const configuration: WebhookConfiguration = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name, creationTimestamp: created },
    webhooks: [{ ...entry, admissionReviewVersions: ["v1"], sideEffects: "NoneOnDryRun" }],
  };
  const deployment: Deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace: "stellar-system", name: "spd", labels: { "app.kubernetes.io/version": "1.2.3" } },
    spec: { replicas: 2, selector: {}, template: { spec: { containers: [{ name: "webhook", env }] } } },
    status: { availableReplicas: available },
  };
  const release = { configuration, entry, deployment: { state: "seen", value: deployment } } as const;
  if (!changes.policyAlone) return release;
  const policy = {
    name,
    isBound: true,
    parameter: { state: "seen", value: configuration },
    typeWarnings: [],
  } as const;
  return { ...release, entry: { ...entry, name, clientConfig: { service: { namespace, name } } }, policy };
}
