import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Manifests } from "./Manifests.ts";

/** One thing removed from working manifests, or wrong in them. */
export interface Mistake {
  readonly title: string;
  readonly manifests: Manifests;
  /** What `check` must say if the validators no longer connect. */
  readonly cause: RegExp;
}

type Path = readonly string[];

/** The fields to get wrong, as patterns of their paths, and how `check` names each as the cause. */
const causes: readonly (readonly [field: RegExp, cause: RegExp])[] = [
  [/^Namespace .*injection$/, /^namespace-not-enabled: .*injection/m],
  [/labels peer-discovery.*injection$/, /^(validator-not-labeled|pod-not-injected: .*invalid-label)/m],
  [
    /^StellarNode spec nodeType$|template metadata labels stellar.org\/node-type$/,
    /^validator-not-labeled: .*node-type/m,
  ],
  [/(spec network|labels stellar-network)$/, /network-mismatch|no-network|^no-peers-planned/m],
  [/annotations .*advertise-address$/, /advertise-address/],
  [/annotations .*core-http-port$/, /core-http-port/],
  [/annotations .*core-peer-port$/, /core-peer-port/],
  [/annotations peer-discovery/, /invalid-annotation/],
  [/ports \d+( name| port| containerPort)?$/, /core-(peer|http)-port|no-peer-port/],
  [/^Service spec (selector \S+|publishNotReadyAddresses)$/, /^validator-not-listed/m],
  [/metadata labels \S+$/, /^validator-not-listed/m],
];

function* fieldsOf(value: unknown, path: Path = []): Generator<readonly [Path, unknown]> {
  yield [path, value];
  if (typeof value !== "object" || value === null) return;
  for (const [key, inner] of Object.entries(value)) yield* fieldsOf(inner, [...path, key]);
}

/** A copy with another value at the path, or with none. */
function changed(value: unknown, [key = "", ...rest]: Path, to: unknown): unknown {
  const entries = Object.entries(value as object).flatMap(([name, inner]): (readonly [string, unknown])[] => {
    if (name !== key) return [[name, inner]];
    if (rest.length > 0) return [[name, changed(inner, rest, to)]];
    return to === undefined ? [] : [[name, to]];
  });
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

/** Undefined stands for its removal. The API server refuses a port without a number, and a StellarNode without a type. */
function wrongValues(key: string, value: unknown): readonly unknown[] {
  if (typeof value === "number") return [value + 100];
  if (typeof value !== "string") return [undefined];
  if (/^\d+$/.test(value)) return [undefined, String(Number(value) + 100)];
  if (key === "network") return ["mainnet"];
  if (key === "nodeType") return [`${value}s`];
  if (key === "stellar-network") return [undefined, "mainnet", `${value}s`];
  const otherCase =
    value === value.toLowerCase() ? value.replace(/^./, (first) => first.toUpperCase()) : value.toLowerCase();
  return [undefined, `${value}s`, ...(key.includes("stellar") ? [otherCase] : [])];
}

/** Each mistake in these objects of some manifests: every label, port, annotation and Service. */
export function mistakesIn(manifests: Manifests, objects: readonly KubeObject[]): readonly Mistake[] {
  const replaced = (object: KubeObject, by: readonly unknown[]): Manifests => ({
    ...manifests,
    objects: manifests.objects.flatMap((one) => (one === object ? (by as KubeObject[]) : [one])),
  });
  return objects.flatMap((object) => {
    const subject = `${object.kind} ${object.metadata.name}`;
    const fields = [...fieldsOf(object)].flatMap(([path, value]) => {
      const [, cause] = causes.find(([field]) => field.test([object.kind, ...path].join(" "))) ?? [];
      if (!cause) return [];
      return wrongValues(path.at(-1) ?? "", value).map((to) => ({
        title: `${subject}: ${path.join(".")} is ${JSON.stringify(to) ?? "removed"}`,
        manifests: replaced(object, [changed(object, path, to)]),
        cause,
      }));
    });
    const removal = {
      title: `${subject} is removed`,
      manifests: replaced(object, []),
      cause: /^validator-not-listed/m,
    };
    return object.kind === "Service" ? [removal, ...fields] : fields;
  });
}

const wrongSettings: readonly (readonly [variable: string, value: string, cause: RegExp])[] = [
  ["AGENT_CORE_HTTP_PORT", "11726", /agent\.coreHttpPort/],
  ["AGENT_CORE_PEER_PORT", "11725", /agent\.corePeerPort/],
  ["AGENT_DISCOVERY_SOURCE", "stellarnodes", /agent\.discovery\.source/],
  ["AGENT_DISCOVERY_SOURCE", "endpointslices", /agent\.discovery\.source/],
  ["AGENT_DISCOVERY_SELECTOR", "role=validator", /agent\.discovery\.selector/],
  ["AGENT_DISCOVERY_NAMESPACES", "all", /agent\.discovery\.namespaces/],
  ["AGENT_RELOAD", "off", /agent\.reload/],
];

/** The chart's settings that don't fit the manifests. */
export function wrongSettingsOf(manifests: Manifests): readonly Mistake[] {
  return wrongSettings.map(([variable, value, cause]) => ({
    title: `${variable} is ${value}`,
    manifests: { ...manifests, environment: { [variable]: value } },
    cause,
  }));
}
