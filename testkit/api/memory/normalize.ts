import { isDeepStrictEqual } from "node:util";
import { isJsonObject, type JsonObject } from "./JsonObject.ts";
import { refusals } from "./refusals.ts";
import type { ResourceType } from "./resourceTypes.ts";
import type { StoredObject } from "./StoredObject.ts";

const leftOutWhenEmpty = ["annotations", "finalizers", "labels", "managedFields", "ownerReferences"];

const emptyMaps = ["binaryData", "data"];

function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}

function without(object: JsonObject, names: readonly string[]): JsonObject {
  if (!names.some((name) => isEmpty(object[name]))) return object;
  const kept = Object.entries(object).filter(([name, value]) => !(names.includes(name) && isEmpty(value)));
  return Object.fromEntries(kept);
}

/** Returns the value as JSON would carry it, without nulls. Frozen values come from the server and need no change. */
function present(value: unknown): unknown {
  if (Object.isFrozen(value)) return value;
  if (Array.isArray(value)) return value.map(present);
  if (!isJsonObject(value)) return value;
  const kept: Record<string, unknown> = { ...value };
  for (const name of Object.keys(kept)) {
    const child = kept[name];
    if (child === null || child === undefined) Reflect.deleteProperty(kept, name);
    else if (typeof child === "object") kept[name] = present(child);
  }
  return kept;
}

/** Converts an object to its stored form: without nulls, and without the empty maps that the server omits. */
export function normalize({ apiVersion, kind }: ResourceType, object: JsonObject): JsonObject {
  const { metadata, ...rest } = present(object) as JsonObject;
  const fields = without(rest, emptyMaps);
  return {
    ...(kind === "Secret" ? withStringData(fields) : fields),
    apiVersion,
    kind,
    metadata: without(isJsonObject(metadata) ? metadata : {}, leftOutWhenEmpty),
  };
}

function withStringData({ stringData, ...secret }: JsonObject): JsonObject {
  const typed = { type: "Opaque", ...secret };
  if (!isJsonObject(stringData)) return typed;
  const encoded = Object.entries(stringData).map(([name, value]) => [
    name,
    Buffer.from(String(value)).toString("base64"),
  ]);
  const data = isJsonObject(secret["data"]) ? secret["data"] : {};
  return { ...typed, data: { ...data, ...Object.fromEntries(encoded) } };
}

const podDefaults = {
  restartPolicy: "Always",
  terminationGracePeriodSeconds: 30,
  dnsPolicy: "ClusterFirst",
  serviceAccountName: "default",
};

const firstStatus: Readonly<Record<string, JsonObject>> = {
  Namespace: { phase: "Active" },
  Pod: { phase: "Pending" },
};

/**
 * Adds the defaults that the server sets before admission: a few pod fields, a namespace's name label, and the initial
 * status, which replaces any status in the request.
 */
export function withDefaults({ kind, hasStatus }: ResourceType, object: JsonObject): JsonObject {
  const { status: sent, ...rest } = object;
  const status = hasStatus ? firstStatus[kind] : sent;
  const begun = { ...rest, ...(status !== undefined && { status }) };
  if (kind === "Pod") return { ...begun, spec: { ...podDefaults, ...mapOf(object["spec"]) } };
  if (kind !== "Namespace") return begun;
  const metadata = mapOf(object["metadata"]);
  const labels = { ...mapOf(metadata["labels"]), "kubernetes.io/metadata.name": metadata["name"] };
  return { ...begun, metadata: { ...metadata, labels } };
}

function mapOf(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

/** Metadata that a write can't change. */
const serverOwned: ReadonlySet<string> = new Set([
  "name",
  "namespace",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "generateName",
  "managedFields",
]);

/**
 * Returns the object after a write: `written` plus the server-owned fields. A write to a subresource changes only
 * `status`. Other writes change everything except `status`.
 */
export function nextObject(
  type: ResourceType,
  stored: StoredObject,
  written: JsonObject,
  subresource?: "status",
): StoredObject {
  if (subresource) return withField(stored, "status", written["status"]);
  const sent = Object.entries(written["metadata"] as JsonObject).filter(([name]) => !serverOwned.has(name));
  const kept = Object.entries(stored.metadata).filter(([name]) => serverOwned.has(name));
  const metadata = Object.fromEntries([...sent, ...kept]);
  const next = { ...written, metadata } as unknown as StoredObject;
  const whole = type.hasStatus ? withField(next, "status", stored["status"]) : next;
  if (!type.hasGeneration || isDeepStrictEqual(counted(stored), counted(whole))) return whole;
  return { ...whole, metadata: { ...whole.metadata, generation: (stored.metadata.generation ?? 0) + 1 } };
}

function withField(object: StoredObject, name: string, value: unknown): StoredObject {
  const { [name]: _former, ...rest } = object;
  return { ...rest, ...(value !== undefined && { [name]: value }) } as StoredObject;
}

/** The fields whose changes increase the generation. */
function counted({ metadata: _metadata, status: _status, ...rest }: StoredObject): JsonObject {
  return rest;
}

const microTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}(Z|[+-]\d\d:\d\d)$/;

/** Throws the server's 400 for a Lease whose times do not have exactly six fractional digits (meta/v1 MicroTime). */
export function assertWritable({ kind }: ResourceType, { spec }: JsonObject): void {
  if (kind !== "Lease" || !isJsonObject(spec)) return;
  for (const name of ["acquireTime", "renewTime"]) {
    const time = spec[name];
    if (time !== undefined && !(typeof time === "string" && microTime.test(time)))
      throw refusals.badRequest(
        `Lease cannot be handled: spec.${name}: parsing time ${JSON.stringify(time)}`,
      );
  }
}

const label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";

const forms: Readonly<Record<ResourceType["names"], { readonly form: RegExp; readonly limit: number }>> = {
  label: { form: new RegExp(`^${label}$`), limit: 63 },
  subdomain: { form: new RegExp(String.raw`^${label}(\.${label})*$`), limit: 253 },
  segment: { form: /^(?!\.{1,2}$)[^/%]+$/, limit: 253 },
};

/** Throws the server's 422 for a name that objects of this kind can't have. */
export function assertName({ kind, names }: ResourceType, name: string): void {
  if (name === "") throw refusals.invalid(kind, name, "name or generateName is required");
  const { form, limit } = forms[names];
  if (!form.test(name) || name.length > limit)
    throw refusals.invalid(kind, name, `metadata.name: Invalid value: ${JSON.stringify(name)}`);
}
