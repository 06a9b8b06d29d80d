import { type Fields, readFields } from "../../contract/readFields.ts";
import { type Amounts, readAmount } from "./Amounts.ts";

export interface QuotaScope {
  readonly name: string;
  readonly operator: string;
  readonly values: readonly string[];
}

/** A ResourceQuota (core/v1), parsed: only its limits on CPU, memory and ephemeral storage of pods. */
export interface ResourceQuota {
  readonly name: string;
  /** By the quota's names, such as `limits.memory`. */
  readonly hard: Amounts;
  readonly used: Amounts;
  /** The quota counts pods that match all of them. */
  readonly scopes: readonly QuotaScope[];
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? (value as unknown[]) : [];
}

/** What a quota counts under this name; undefined if it is not a pod's compute resource. */
export function countedBy(name: string): readonly ["requests" | "limits", string] | undefined {
  const match = /^(?:(requests|limits)\.)?(cpu|memory|ephemeral-storage)$/.exec(name);
  if (!match) return undefined;
  return [match[1] === "limits" ? "limits" : "requests", match[2] ?? ""];
}

function readHard(value: unknown): Amounts {
  const entries = Object.entries(readFields(value)).flatMap(([name, quantity]) => {
    const counted = countedBy(name);
    return counted ? [[name, readAmount(counted[1], quantity)] as const] : [];
  });
  return Object.fromEntries(entries);
}

function readScopes(spec: Fields): readonly QuotaScope[] {
  const plain = listOf(spec["scopes"]).map((name) => ({
    name: String(name),
    operator: "Exists",
    values: [],
  }));
  const selected = listOf(readFields(spec["scopeSelector"])["matchExpressions"]).map((expression) => {
    const { scopeName, operator, values } = readFields(expression);
    return { name: String(scopeName), operator: String(operator), values: listOf(values).map(String) };
  });
  return [...plain, ...selected];
}

/**
 * Reads a ResourceQuota: its status if the quota controller has filled that, otherwise, as in a manifest, its spec with
 * nothing used.
 */
export function readResourceQuota(object: unknown): ResourceQuota {
  const { metadata, spec, status } = object as Fields;
  const { hard, used } = readFields(status);
  const { name } = readFields(metadata);
  return {
    name: typeof name === "string" ? name : "",
    hard: readHard(hard ?? readFields(spec)["hard"]),
    used: readHard(used),
    scopes: readScopes(readFields(spec)),
  };
}
