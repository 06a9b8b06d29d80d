import type { Fields } from "../../contract/readFields.ts";
import { type Amounts, readAmounts } from "./Amounts.ts";

export interface LimitRangeItem {
  /** Only `Container` and `Pod` matter here. */
  readonly type: string;
  readonly min: Amounts;
  readonly max: Amounts;
  /** LimitRanger's defaults for containers without a limit. */
  readonly default: Amounts;
  readonly defaultRequest: Amounts;
  /** In thousandths. */
  readonly maxLimitRequestRatio: Amounts;
}

/** A LimitRange (core/v1), parsed. */
export interface LimitRange {
  readonly name: string;
  readonly items: readonly LimitRangeItem[];
}

/** Adds the API server's defaults (1.37, core/v1 SetDefaults_LimitRangeItem), which manifests lack. */
function readItem(item: Fields): LimitRangeItem {
  const type = typeof item["type"] === "string" ? item["type"] : "";
  const [min, max] = [readAmounts(item["min"]), readAmounts(item["max"])];
  const limits = { ...(type === "Container" ? max : {}), ...readAmounts(item["default"]) };
  const requests = type === "Container" ? { ...min, ...limits } : {};
  return {
    type,
    min,
    max,
    default: limits,
    defaultRequest: { ...requests, ...readAmounts(item["defaultRequest"]) },
    maxLimitRequestRatio: Object.fromEntries(
      Object.entries(item["maxLimitRequestRatio"] ?? {}).map(([name, ratio]) => [
        name,
        readAmounts({ ratio })["ratio"] ?? 0,
      ]),
    ),
  };
}

/** Reads a LimitRange; invalid parts count as absent. */
export function readLimitRange(object: unknown): LimitRange {
  const { metadata, spec } = object as { metadata?: { name?: unknown }; spec?: { limits?: unknown } };
  const limits = Array.isArray(spec?.limits) ? (spec.limits as unknown[]) : [];
  const items = limits.filter((one): one is Fields => typeof one === "object" && one !== null);
  return { name: typeof metadata?.name === "string" ? metadata.name : "", items: items.map(readItem) };
}
