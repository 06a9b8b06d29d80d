import { labels } from "../../lib/contract/names.ts";
import { type Finding, notVisible } from "../Finding.ts";
import { type Installation, injectsByPolicyAlone } from "./Installation.ts";
import type { Observed } from "./observe.ts";
import type { InjectionPolicy } from "./observePolicies.ts";

/** What keeps the API server from injecting by its policy. */
export function policyFindings({
  name,
  isBound,
  parameter,
  typeWarnings,
}: InjectionPolicy): readonly Finding[] {
  const found: Finding[] = [];
  const action = "run helm upgrade with the same values: it brings back what is missing";
  if (!isBound)
    found.push({
      severity: "problem",
      code: "policy-not-bound",
      detail: `MutatingAdmissionPolicy ${name} has no binding`,
      action,
    });
  if (parameter.state === "absent")
    found.push({
      severity: "problem",
      code: "policy-parameter-missing",
      detail: `the ConfigMap that MutatingAdmissionPolicy ${name} reads does not exist`,
      action,
    });
  for (const warning of typeWarnings)
    found.push({
      severity: "warning",
      code: "policy-type-warning",
      detail: `the API server warns of the expressions of MutatingAdmissionPolicy ${name}: ${warning}`,
      action: "upgrade the chart to a version for this Kubernetes",
    });
  return found;
}

function deploymentFindings(installation: Installation): readonly Finding[] {
  const { configuration, entry, deployment } = installation;
  // Where the API server injects, pods get their agent without it.
  const severity = injectsByPolicyAlone(installation) ? "warning" : "problem";
  const { service } = entry.clientConfig;
  const { namespace, name } = service ?? { namespace: "", name: "" };
  const where = service
    ? `Deployment ${namespace}/${name}`
    : `MutatingWebhookConfiguration ${configuration.metadata.name ?? ""}`;
  // A webhook that is called by its address has no Deployment to look at, whatever the user's rights.
  if (deployment.state === "unknown" && !service)
    return [{ severity: "note", code: "not-visible", detail: `${where}: ${deployment.detail}` }];
  if (deployment.state === "unknown") return [notVisible(where, deployment.detail)];
  if (deployment.state === "absent") {
    const action = `install the chart again: helm upgrade --install ${name} charts/stellar-peer-discovery -n ${namespace}`;
    return [{ severity, code: "webhook-not-running", detail: `${where} does not exist`, action }];
  }
  const wanted = deployment.value.spec?.replicas ?? 1;
  const available = deployment.value.status?.availableReplicas ?? 0;
  if (available >= wanted && available > 0) return [];
  return [
    {
      severity: available === 0 ? severity : "warning",
      code: available === 0 ? "webhook-not-ready" : "webhook-degraded",
      detail: `${where}: ${available} of ${wanted} replicas are available`,
      action: `look why: kubectl -n ${namespace} describe deployment ${name}; kubectl -n ${namespace} logs deployment/${name}`,
    },
  ];
}

function installationFinding(installation: Installation): readonly Finding[] {
  const { configuration, entry, policy } = installation;
  const { service, caBundle = "" } = entry.clientConfig;
  const found = [...(policy ? policyFindings(policy) : []), ...deploymentFindings(installation)];
  if (caBundle !== "" || injectsByPolicyAlone(installation)) return found;
  const logs = service ? `kubectl -n ${service.namespace} logs deployment/${service.name}` : "its logs";
  const finding: Finding = {
    severity: "problem",
    code: "ca-bundle-empty",
    detail: `clientConfig.caBundle is empty in MutatingWebhookConfiguration ${configuration.metadata.name ?? ""}`,
    action: `the webhook writes it when it starts; look why it does not: ${logs}`,
  };
  return [finding, ...found];
}

/** What is wrong with the webhook itself. */
export function installationFindings(installations: Observed<readonly Installation[]>): readonly Finding[] {
  if (installations.state === "unknown")
    return [notVisible("MutatingWebhookConfigurations", installations.detail)];
  const found = installations.state === "seen" ? installations.value : [];
  if (found.length > 0) return found.flatMap(installationFinding);
  return [
    {
      severity: "problem",
      code: "webhook-missing",
      detail: "no MutatingWebhookConfiguration has the webhook inject.peer-discovery.stellar.org",
      action:
        "install the chart: helm install stellar-peer-discovery charts/stellar-peer-discovery -n stellar-system --create-namespace",
    },
  ];
}

function labelsOf({ entry }: Installation): Readonly<Record<string, string>> {
  return entry.namespaceSelector?.matchLabels ?? {};
}

/** No namespace can fit both: they ask for different values of one label. */
function areApart(one: Installation, other: Installation): boolean {
  const [first, second] = [labelsOf(one), labelsOf(other)];
  return Object.keys(first).some(
    (key) => key !== labels.injection && second[key] !== undefined && second[key] !== first[key],
  );
}

function describe({ configuration, entry }: Installation): string {
  const namespace = entry.clientConfig.service?.namespace;
  const name = configuration.metadata.name ?? "";
  return namespace === undefined ? name : `${name} in namespace ${namespace}`;
}

/** A namespace that holds two of them: they share the list and the Leases, and delete each other's copies. */
function sharedNamespace(installations: readonly Installation[]): string | undefined {
  const namespaces = installations.flatMap(({ entry }) => entry.clientConfig.service?.namespace ?? []);
  return namespaces.find((namespace, index) => namespaces.indexOf(namespace) < index);
}

/**
 * Says so where there are several releases of the chart. A problem in one namespace. A warning where a namespace may fit
 * two of them: each pod then has the agent of whichever the API server calls first, and each namespace one list of two.
 */
export function sideBySideFindings(installations: readonly Installation[]): readonly Finding[] {
  if (installations.length < 2) return [];
  const shared = sharedNamespace(installations);
  if (shared !== undefined)
    return [
      {
        severity: "problem",
        code: "several-installations",
        detail: `${installations.map(describe).join("; ")}; each needs a namespace of its own`,
        action: `uninstall all but one release in namespace ${shared}`,
      },
    ];
  const overlap = installations.some((one, index) =>
    installations.slice(index + 1).some((other) => !areApart(one, other)),
  );
  const detail = installations.map(describe).join("; ");
  if (!overlap) return [{ severity: "note", code: "several-installations", detail }];
  return [
    {
      severity: "warning",
      code: "several-installations",
      detail: `${detail}; a namespace may fit more than one of them`,
      action:
        "uninstall all but one, or give each a namespaceSelector of its own, with different values of one label",
    },
  ];
}
