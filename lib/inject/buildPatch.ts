import type { V1Volume } from "@kubernetes/client-node";
import { annotations, labels, names } from "../contract/names.ts";
import { agentContainer } from "./agentContainer.ts";
import type { AgentOptions } from "./agentOptions.ts";
import type { JsonPatchOperation } from "./InjectionDecision.ts";
import type { InjectionSettings } from "./injectionSettings.ts";
import type { Pod } from "./Pod.ts";
import type { ContainerResources } from "./resources/planResources.ts";

/** Seconds; the kubelet renews the token after 80% of them. */
const tokenLifetimeSeconds = 3600;

/**
 * The agent's volumes: the list, and a service account token that only the agent mounts. The token also serves pods
 * with automountServiceAccountToken false; mounted at Kubernetes's own path, it takes the place of the automatic one.
 * Sources are optional where Kubernetes allows it, so that the pod starts without them.
 */
function agentVolumes(peersConfigMap: string): readonly V1Volume[] {
  return [
    { name: names.peersVolume, configMap: { name: peersConfigMap, optional: true } },
    {
      name: names.tokenVolume,
      projected: {
        sources: [
          { serviceAccountToken: { path: "token", expirationSeconds: tokenLifetimeSeconds } },
          {
            configMap: {
              name: "kube-root-ca.crt",
              items: [{ key: "ca.crt", path: "ca.crt" }],
              optional: true,
            },
          },
          { downwardAPI: { items: [{ path: "namespace", fieldRef: { fieldPath: "metadata.namespace" } }] } },
        ],
      },
    },
  ];
}

/** Escapes a key for a JSON pointer (RFC 6901, section 3). */
function escape(key: string): string {
  return key.replaceAll("~", "~0").replaceAll("/", "~1");
}

/** Adds an entry to a map, or the whole map if it is missing or null. */
function addEntry(path: string, existing: unknown, key: string, value: string): JsonPatchOperation {
  if (existing === undefined || existing === null) return { op: "add", path, value: { [key]: value } };
  return { op: "add", path: `${path}/${escape(key)}`, value };
}

function append(path: string, existing: unknown, items: readonly unknown[]): JsonPatchOperation[] {
  if (existing === undefined || existing === null) return [{ op: "add", path, value: items }];
  return items.map((value) => ({ op: "add", path: `${path}/-`, value }));
}

function markPod(pod: Pod, version: string): JsonPatchOperation[] {
  const marks = {
    label: { [labels.injected]: "true" },
    annotation: { [annotations.injectedVersion]: version },
  };
  if (!pod.metadata)
    return [{ op: "add", path: "/metadata", value: { labels: marks.label, annotations: marks.annotation } }];
  return [
    addEntry("/metadata/labels", pod.metadata.labels, labels.injected, "true"),
    addEntry("/metadata/annotations", pod.metadata.annotations, annotations.injectedVersion, version),
  ];
}

/** Adds the agent at the end of the pod's lists, and marks the pod with a label and an annotation. */
export function buildPatch(
  pod: Pod,
  mode: "container" | "native",
  options: AgentOptions,
  settings: InjectionSettings,
  resources: ContainerResources | undefined,
): readonly JsonPatchOperation[] {
  const container = agentContainer(pod, mode, options, settings, resources);
  return [
    ...markPod(pod, settings.version),
    ...append("/spec/volumes", pod.spec.volumes, agentVolumes(settings.peersConfigMap)),
    ...(mode === "native"
      ? append("/spec/initContainers", pod.spec.initContainers, [container])
      : append("/spec/containers", pod.spec.containers, [container])),
  ];
}
