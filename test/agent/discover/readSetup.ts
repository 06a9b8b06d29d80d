import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import type { ClusterPod, KubeObject, Service } from "../../../lib/kube/KubeObject.ts";
import { podsOf, runningPod } from "../../../testkit/cluster/workloads.ts";

/** The Services of a file in setups/, and the pods of its StatefulSets at 10.0.0.1 and up. */
export function readSetup(name: string): {
  readonly services: readonly Service[];
  readonly pods: readonly ClusterPod[];
} {
  const text = readFileSync(new URL(`setups/${name}.yaml`, import.meta.url), "utf8");
  const all = parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
  return {
    services: all.filter(({ kind }) => kind === "Service"),
    pods: all.flatMap(podsOf).map((pod, index) => runningPod(pod, { ip: `10.0.0.${index + 1}` })),
  };
}
