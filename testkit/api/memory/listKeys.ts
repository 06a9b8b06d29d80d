import { isJsonObject, type JsonObject } from "./JsonObject.ts";

const keysByField: Readonly<Record<string, readonly string[]>> = {
  conditions: ["type"],
  containers: ["name"],
  env: ["name"],
  ephemeralContainers: ["name"],
  hostAliases: ["ip"],
  imagePullSecrets: ["name"],
  initContainers: ["name"],
  matchConditions: ["name"],
  ownerReferences: ["uid"],
  secrets: ["name"],
  topologySpreadConstraints: ["topologyKey", "whenUnsatisfiable"],
  volumeDevices: ["devicePath"],
  volumeMounts: ["mountPath"],
  volumes: ["name"],
  webhooks: ["name"],
};

/**
 * Returns a list's merge keys, or undefined if the list is replaced whole, which is always the case in custom
 * resources. Strategic patches use only the first key.
 */
export function listKeys(
  apiVersion: string,
  field: string,
  items: readonly unknown[],
): readonly string[] | undefined {
  if (apiVersion.startsWith("stellar.org/") || !items.every(isJsonObject)) return undefined;
  if (field !== "ports") return Object.hasOwn(keysByField, field) ? keysByField[field] : undefined;
  // The ports of a container or Service merge by key. The ports of an EndpointSlice or NetworkPolicy are atomic.
  if (items.length > 0 && items.every((item: JsonObject) => "containerPort" in item))
    return ["containerPort", "protocol"];
  return apiVersion === "v1" && items.every((item: JsonObject) => "port" in item)
    ? ["port", "protocol"]
    : undefined;
}

/** The key of a list's item, in the form of managedFields: `k:{"name":"x"}`. */
export function itemKey(keys: readonly string[], item: JsonObject): string {
  const named = keys.map((key) => [key, item[key] ?? (key === "protocol" ? "TCP" : undefined)]);
  return `k:${JSON.stringify(Object.fromEntries(named))}`;
}
