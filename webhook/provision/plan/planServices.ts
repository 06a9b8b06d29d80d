import { labels, names } from "../../../lib/contract/names.ts";
import type { Service } from "../../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../../lib/kube/matchesSelector.ts";
import { type ProvisionAction, ownLabels, planObject } from "./ProvisionAction.ts";
import type { ProvisionObservation, ProvisionSettings } from "./ProvisionObservation.ts";

/** The operator's labels on the pods of validators (Stellar-K8s 7397825, resources.rs, standard_labels). */
const validators = { [labels.managedBy]: "stellar-operator", [labels.nodeType]: "Validator" };

/**
 * Keeps Consul from counting the Service: its pods start only with one that counts (connect-init in consul-k8s,
 * getConnectServiceRegistrations), and users in its mesh have their own.
 */
const consulIgnores = "consul.hashicorp.com/service-ignore";

function wantedService(
  namespace: string,
  { corePeerPort, peersNamespace }: Pick<ProvisionSettings, "corePeerPort" | "peersNamespace">,
): Service {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      namespace,
      name: names.validatorsService,
      labels: { ...ownLabels(peersNamespace), [consulIgnores]: "true" },
    },
    spec: {
      clusterIP: "None",
      // Validators need each other in order to become ready.
      publishNotReadyAddresses: true,
      // Core needs IPv4, which may be the cluster's second family.
      ipFamilyPolicy: "PreferDualStack",
      selector: validators,
      ports: [{ name: "peer", port: corePeerPort, protocol: "TCP" }],
    },
  };
}

function contentOf({ metadata, spec }: Service): string {
  const ports = spec?.ports?.map(({ name, port }) => [name, port]);
  const selector = Object.entries(spec?.selector ?? {}).map((pair) => pair.join("="));
  const { publishNotReadyAddresses, ipFamilyPolicy } = spec ?? {};
  const isIgnored = metadata.labels?.[consulIgnores];
  return JSON.stringify([selector.sort(), ports, publishNotReadyAddresses, ipFamilyPolicy, isIgnored]);
}

/**
 * Agents find addresses in the EndpointSlices of Services, and the operator makes no Service for a running validator
 * (Stellar-K8s 7397825, reconciler.rs, apply_stellar_node). So each enabled namespace with such validators has one
 * headless Service for all of them, until it is no longer enabled.
 */
export function planServices(
  { namespaces, bare, injected, services }: ProvisionObservation,
  settings: ProvisionSettings,
): readonly ProvisionAction[] {
  const unwanted = new Map(services.map((service) => [service.metadata.namespace, service]));
  const own = [...injected, ...bare].filter(({ metadata }) =>
    matchesSelector(metadata.labels ?? {}, { matchLabels: validators }),
  );
  const needed = new Set(own.map(({ metadata }) => metadata.namespace));
  const actions = namespaces.flatMap((namespace) => {
    const present = unwanted.get(namespace);
    unwanted.delete(namespace);
    if (!present && !needed.has(namespace)) return [];
    return planObject(present, wantedService(namespace, settings), contentOf);
  });
  return [...[...unwanted.values()].map((object) => ({ verb: "delete", object }) as const), ...actions];
}
