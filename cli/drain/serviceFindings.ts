import type { ClusterPod, Service } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";
import { type CorePorts, corePortsOf } from "../../webhook/inject/corePorts.ts";
import type { Finding } from "../Finding.ts";
import { isOperators } from "./Coverage.ts";
import { listSome } from "./DrainNetwork.ts";

const patch = JSON.stringify({ spec: { publishNotReadyAddresses: true } });

/** A Service without a selector, or with an empty one, selects no pod. */
function leadsToPeerPort({ metadata, spec }: Service, pod: ClusterPod, defaults: CorePorts): boolean {
  const { ports = [], selector = {} } = spec ?? {};
  if (metadata.namespace !== pod.metadata.namespace || Object.keys(selector).length === 0) return false;
  if (!matchesSelector(pod.metadata.labels ?? {}, { matchLabels: selector })) return false;
  const { corePeerPort } = corePortsOf(pod, defaults);
  const declared = pod.spec?.containers.flatMap((container) => container.ports ?? []) ?? [];
  return ports.some(({ port, protocol = "TCP", targetPort = port }) => {
    const target =
      typeof targetPort === "number"
        ? targetPort
        : declared.find(({ name }) => name === targetPort)?.containerPort;
    return protocol === "TCP" && target === corePeerPort;
  });
}

/** For each namespace, the Services that close Core's peer port while one of these pods is unready. Pure. */
export function serviceFindings(
  services: readonly Service[],
  pods: readonly ClusterPod[],
  defaults: CorePorts,
): readonly Finding[] {
  const closing = services.filter(
    (service) =>
      !service.spec?.publishNotReadyAddresses && pods.some((pod) => leadsToPeerPort(service, pod, defaults)),
  );
  return [...Map.groupBy(closing, ({ metadata }) => metadata.namespace)].map(([namespace, own]) => {
    const names = own.map(({ metadata }) => metadata.name ?? "");
    const where = own.some(isOperators)
      ? "patch it, or add a Service of your own if the operator undoes that"
      : "set it in the manifest, or run";
    return {
      severity: "note",
      code: "peer-service-needs-ready",
      detail: `Service ${listSome(names.map((name) => `${namespace}/${name}`))}: without publishNotReadyAddresses, peers can't connect to Core while its pod is unready, as it is when the agent is down`,
      action: `${where}: kubectl -n ${namespace} patch service ${names.join(" ")} -p '${patch}'`,
    };
  });
}
