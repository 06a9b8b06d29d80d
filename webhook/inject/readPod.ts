import { isRecord } from "../../lib/contract/readFields.ts";
import type { Pod } from "./Pod.ts";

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
