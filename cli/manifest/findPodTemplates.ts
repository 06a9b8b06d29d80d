import { type Fields, readRecord } from "../../lib/contract/readFields.ts";

/** Where an object of each kind keeps its pod, by the group of its API. */
const workloads: Readonly<Record<string, readonly string[]>> = {
  "/Pod": [],
  "/PodTemplate": ["template"],
  "/ReplicationController": ["spec", "template"],
  "apps/DaemonSet": ["spec", "template"],
  "apps/Deployment": ["spec", "template"],
  "apps/ReplicaSet": ["spec", "template"],
  "apps/StatefulSet": ["spec", "template"],
  "apps.kruise.io/CloneSet": ["spec", "template"],
  "apps.kruise.io/DaemonSet": ["spec", "template"],
  "apps.kruise.io/StatefulSet": ["spec", "template"],
  "apps.openshift.io/DeploymentConfig": ["spec", "template"],
  "argoproj.io/Rollout": ["spec", "template"],
  "batch/CronJob": ["spec", "jobTemplate", "spec", "template"],
  "batch/Job": ["spec", "template"],
};

/** A pod, or what a workload makes pods of, found in a manifest. */
export interface PodTemplate {
  readonly apiVersion: string;
  /** Of the object that holds it: `Pod`, `StatefulSet`, … . */
  readonly kind: string;
  readonly name: string;
  /** Absent: the manifest says none. */
  readonly namespace: string | undefined;
  /** Where in the document it stands. */
  readonly path: readonly (string | number)[];
  /** As planInjection takes it. */
  readonly pod: unknown;
  /** Names of the volumes that the workload adds to its pods: a StatefulSet's claim templates. */
  readonly claims: readonly string[];
  /** How many pods there are to be of it; 1 where that is not said. */
  readonly replicas: number;
}

/** A pod template in an object whose kind is not known to make pods of it. */
interface UnknownTemplate {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  /** Such as `spec.template`. */
  readonly where: string;
}

/** How deep templates are looked for. */
const deepest = 8;

function isPodTemplate(value: Readonly<Record<string, unknown>>): boolean {
  const containers = readRecord(value["spec"])?.["containers"];
  if (!Array.isArray(containers) || containers.length === 0) return false;
  return (containers as unknown[]).every((container) => {
    const { name, image } = readRecord(container) ?? {};
    return typeof name === "string" || typeof image === "string";
  });
}

/**
 * Where an object has what looks like a pod, or refers to another workload's: at any place, since any kind may be
 * meant.
 */
function findUnknownTemplates(object: unknown, path: readonly (string | number)[] = []): readonly string[] {
  if (path.length > deepest) return [];
  if (Array.isArray(object))
    return (object as unknown[]).flatMap((item, index) => findUnknownTemplates(item, [...path, index]));
  const record = readRecord(object);
  if (!record) return [];
  if (isPodTemplate(record)) return [path.length === 0 ? "spec" : path.join(".")];
  if (path.length === 1 && readRecord(record["workloadRef"])) return [[...path, "workloadRef"].join(".")];
  return Object.entries(record).flatMap(([key, value]) => findUnknownTemplates(value, [...path, key]));
}

/** Says so, for the person who gave the manifest. */
export function describeUnknownTemplate(template: UnknownTemplate, fallback: string): string {
  const { apiVersion, kind, name, namespace = fallback, where } = template;
  return `${kind} ${namespace}/${name}: not understood: ${apiVersion} ${kind} has a pod template at ${where}, and is not known to make its pods of it; nothing was added there, and only the webhook can add an agent to its pods`;
}

type Path = readonly (string | number)[];

export interface FoundTemplates {
  readonly templates: readonly PodTemplate[];
  /** In objects of kinds that are not known to make pods. */
  readonly unknown: readonly UnknownTemplate[];
}

function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

function groupOf(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}

function follow(object: unknown, path: Path): unknown {
  return path.reduce<unknown>((value, key) => readRecord(value)?.[key], object);
}

function claimsOf(object: Fields): readonly string[] {
  const claims = readRecord(object["spec"])?.["volumeClaimTemplates"];
  if (!Array.isArray(claims)) return [];
  return (claims as unknown[]).flatMap((claim) => text(follow(claim, ["metadata", "name"])) ?? []);
}

function replicasOf(object: Fields): number {
  const counts = [
    ["spec", "replicas"],
    ["spec", "parallelism"],
    ["spec", "jobTemplate", "spec", "parallelism"],
  ].map((path) => follow(object, path));
  return counts.find((count) => typeof count === "number") ?? 1;
}

function describe(object: Fields) {
  const metadata = readRecord(object["metadata"]);
  const generated = text(metadata?.["generateName"]);
  return {
    kind: text(object["kind"]) ?? "",
    name: text(metadata?.["name"]) ?? (generated === undefined ? "(no name)" : `${generated}*`),
    namespace: text(metadata?.["namespace"]),
  };
}

function findIn(object: Fields, path: Path): FoundTemplates {
  const described = describe(object);
  const apiVersion = text(object["apiVersion"]) ?? "";
  const key = `${groupOf(apiVersion)}/${described.kind}`;
  const place = Object.hasOwn(workloads, key) ? workloads[key] : undefined;
  const pod = place && follow(object, place);
  // An Argo Rollout may refer to a Deployment instead of having a template.
  if (place === undefined || (pod === undefined && follow(object, ["spec", "workloadRef"]) !== undefined)) {
    const unknown = findUnknownTemplates(object).map((where) => ({ ...described, apiVersion, where }));
    return { templates: [], unknown };
  }
  const template = {
    ...described,
    apiVersion,
    path: [...path, ...place],
    pod,
    claims: claimsOf(object),
    replicas: replicasOf(object),
  };
  return { templates: [template], unknown: [] };
}

/** The pods in one object, which may be a List of objects; none when it is of a kind that has none. */
export function findPodTemplates(object: unknown, path: Path = []): FoundTemplates {
  const record = readRecord(object);
  if (!record) return { templates: [], unknown: [] };
  const items = record["items"];
  if (!(text(record["kind"]) ?? "").endsWith("List") || !Array.isArray(items)) return findIn(record, path);
  const found = (items as unknown[]).map((item, index) => findPodTemplates(item, [...path, "items", index]));
  return {
    templates: found.flatMap(({ templates }) => templates),
    unknown: found.flatMap(({ unknown }) => unknown),
  };
}
