import { labels } from "../../lib/contract/names.ts";
import { isRecord } from "../../lib/contract/readFields.ts";

type Nullable<T> = T | null | undefined;

type Quantities = Nullable<Readonly<Record<string, string | number>>>;

export interface PodResources {
  readonly requests?: Quantities;
  readonly limits?: Quantities;
}

export interface PodContainer {
  readonly name: string;
  readonly image?: Nullable<string>;
  readonly ports?: Nullable<
    readonly {
      readonly name?: unknown;
      readonly containerPort?: unknown;
      readonly hostPort?: unknown;
      readonly protocol?: unknown;
    }[]
  >;
  readonly env?: Nullable<readonly { readonly name?: string; readonly value?: string | null }[]>;
  readonly resources?: Nullable<PodResources>;
  /** `Always` makes an init container a sidecar. */
  readonly restartPolicy?: Nullable<string>;
}

export interface PodMetadata {
  readonly name?: string;
  readonly generateName?: string;
  readonly namespace?: string;
  /** Set once the pod is stored. */
  readonly uid?: string;
  readonly labels?: Nullable<Readonly<Record<string, string>>>;
  readonly annotations?: Nullable<Readonly<Record<string, string>>>;
}

/**
 * The fields of a pod, or of a workload's pod template, that injection reads. Not client-node's V1Pod: a review or a
 * manifest holds a pod before the API server's defaults, in which any field may be null.
 */
export interface Pod {
  readonly metadata?: Nullable<PodMetadata>;
  readonly spec: {
    readonly containers: readonly PodContainer[];
    readonly initContainers?: Nullable<readonly PodContainer[]>;
    readonly volumes?: Nullable<readonly { readonly name: string }[]>;
    readonly restartPolicy?: Nullable<string>;
    readonly hostNetwork?: Nullable<boolean>;
    readonly securityContext?: Nullable<{ readonly runAsUser?: Nullable<number> }>;
    /** Pod-level resources (Kubernetes 1.34). */
    readonly resources?: Nullable<PodResources>;
    readonly os?: Nullable<{ readonly name?: unknown }>;
    readonly nodeSelector?: Nullable<Readonly<Record<string, string>>>;
    readonly activeDeadlineSeconds?: Nullable<number>;
    readonly priorityClassName?: Nullable<string>;
    readonly overhead?: Quantities;
  };
}

/** True by the operator's label, in any letter case. */
export function isValidator({ metadata }: Pick<Pod, "metadata">): boolean {
  return metadata?.labels?.[labels.nodeType]?.toLowerCase() === "validator";
}

/** A pod's injection label, in lower case. */
export function injectionLabel({ metadata }: Pick<Pod, "metadata">): string | undefined {
  return metadata?.labels?.[labels.injection]?.toLowerCase();
}

/** Whether the pod's labels ask for an agent. A misspelled injection label asks, too. */
export function wantsAgent(pod: Pick<Pod, "metadata">): boolean {
  const wish = injectionLabel(pod);
  return wish === undefined ? isValidator(pod) : wish !== "disabled";
}

/** A stored pod, as far as it tells whether it still runs. */
interface StoredPod {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly status?: { readonly phase?: string };
}

/** True once all containers have ended for good (Kubernetes, "Pod Lifecycle"). */
export function hasCompleted({ status }: StoredPod): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** True for a completed or terminating pod. */
export function hasEnded(pod: StoredPod): boolean {
  return pod.metadata.deletionTimestamp !== undefined || hasCompleted(pod);
}

/** A field of the wrong type. */
interface Mismatch {
  /** Such as `.spec.containers[0].name`. */
  readonly path: string;
  readonly value: unknown;
  readonly expected: string;
}

type Check = (value: unknown) => Mismatch | undefined;

type Fields = Readonly<Record<string, Check>>;

const absentOr =
  (check: Check): Check =>
  (value) =>
    value === undefined || value === null ? undefined : check(value);

const typed =
  (expected: string, ...types: readonly string[]): Check =>
  (value) =>
    types.includes(typeof value) ? undefined : { path: "", value, expected };

const text = typed("a string", "string");

const flag = typed("true or false", "boolean");

const number = typed("a number", "number");

const quantity = typed("a quantity", "string", "number");

function firstMismatch<Key>(
  keys: Iterable<Key>,
  check: (key: Key) => Mismatch | undefined,
  step: (key: Key) => string,
): Mismatch | undefined {
  for (const key of keys) {
    const found = check(key);
    if (found) return { ...found, path: step(key) + found.path };
  }
  return undefined;
}

const list =
  (item: Check): Check =>
  (value) =>
    Array.isArray(value)
      ? firstMismatch(
          value.keys(),
          (index) => item(value[index]),
          (index) => `[${index}]`,
        )
      : { path: "", value, expected: "a list" };

const map =
  (item: Check): Check =>
  (value) =>
    isRecord(value)
      ? firstMismatch(
          Object.keys(value),
          (key) => item(value[key]),
          (key) => `[${JSON.stringify(key.slice(0, 317))}]`,
        )
      : { path: "", value, expected: "a map" };

function object(fields: Fields): Check {
  const checks = Object.entries(fields).map(([name, check]) => ({ name, check }));
  // A plain loop, because this runs for each variable and port of each pod.
  return (value) => {
    if (!isRecord(value)) return { path: "", value, expected: "a map" };
    for (const { name, check } of checks) {
      const found = check(Object.hasOwn(value, name) ? value[name] : undefined);
      if (found) return { ...found, path: `.${name}${found.path}` };
    }
    return undefined;
  };
}

const texts = absentOr(map(absentOr(text)));

const quantities = absentOr(map(absentOr(quantity)));

const resources = object({ requests: quantities, limits: quantities });

const container = object({
  name: text,
  ports: absentOr(list(object({}))),
  env: absentOr(list(object({ name: absentOr(text), value: absentOr(text) }))),
  resources: absentOr(resources),
  restartPolicy: absentOr(text),
});

const metadata = object({
  name: absentOr(text),
  generateName: absentOr(text),
  namespace: absentOr(text),
  labels: texts,
  annotations: texts,
});

const spec = object({
  containers: list(container),
  initContainers: absentOr(list(container)),
  volumes: absentOr(list(object({ name: text }))),
  restartPolicy: absentOr(text),
  hostNetwork: absentOr(flag),
  securityContext: absentOr(object({ runAsUser: absentOr(number) })),
  resources: absentOr(resources),
  os: absentOr(object({})),
  nodeSelector: texts,
  activeDeadlineSeconds: absentOr(number),
  priorityClassName: absentOr(text),
  overhead: quantities,
});

const pod = object({ metadata: absentOr(metadata), spec });

/** Says which field keeps `readPod` from reading this object, and what to do. */
export function describeMalformedPod(object: unknown): string {
  const mismatch = pod(object);
  if (!mismatch) return "spec.containers is empty";
  const { path, value, expected } = mismatch;
  const field = path.slice(1) || "the object";
  if (value === undefined || value === null) return `${field} is missing`;
  if (expected === "a string" && (typeof value === "number" || typeof value === "boolean"))
    return `${field} is the ${typeof value} ${value}, and must be a string: quote it, as in "${value}"`;
  return `${field} must be ${expected}`;
}

type Texts = Readonly<Record<string, string | null>> | null | undefined;

/** Kubernetes stores a null in a map of strings as an empty string. */
function withoutNulls(values: Texts): Readonly<Record<string, string>> | null | undefined {
  if (!values || !Object.values(values).includes(null))
    return values as Readonly<Record<string, string>> | undefined;
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value ?? ""]));
}

/**
 * Returns the pod if the fields that injection reads have the right types, otherwise undefined. Reads a null in a map
 * as Kubernetes does: as an empty string, or a quantity of 0. The API server checks everything else.
 */
export function readPod(value: unknown): Pod | undefined {
  if (pod(value)) return undefined;
  const read = value as Pod;
  if (read.spec.containers.length === 0) return undefined;
  if (!read.metadata) return read;
  const [labels, annotations] = [withoutNulls(read.metadata.labels), withoutNulls(read.metadata.annotations)];
  if (labels === read.metadata.labels && annotations === read.metadata.annotations) return read;
  return { ...read, metadata: { ...read.metadata, labels, annotations } };
}
