import { stringify } from "yaml";
import { saneAmounts } from "../../lib/inject/resources/saneAmounts.ts";
import type { GeneratedFile } from "./GeneratedFile.ts";

const path = "charts/stellar-peer-discovery/templates/_rules.generated.tpl";

/**
 * A schema of the chart's values. Helm would print a `pattern` in its error, so patterns stand under keywords that Helm
 * ignores, and _normalize.tpl checks them.
 */
export interface ValueSchema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, ValueSchema>>;
  properties?: Record<string, ValueSchema>;
  readonly additionalProperties?: ValueSchema | boolean;
  readonly items?: ValueSchema;
  readonly anyOf?: readonly ValueSchema[];
  readonly oneOf?: readonly ValueSchema[];
  readonly enum?: readonly unknown[];
  /** What a text must match, and must not match. */
  readonly "x-pattern"?: string;
  readonly "x-refused"?: string;
  /** Follows "must be" in the error. */
  readonly "x-allowed"?: string;
  /** Which other spellings _normalize.tpl accepts. */
  readonly "x-spelling"?: string;
}

type Rule = Readonly<Record<string, unknown>>;

/** Undefined if nothing is left. */
function compact(rule: Rule): Rule | undefined {
  const entries = Object.entries(rule).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** If several alternatives set the same keyword, the first wins. */
function ruleOf(schema: ValueSchema | boolean | undefined, root: ValueSchema): Rule | undefined {
  if (typeof schema !== "object") return undefined;
  if (schema.$ref) return ruleOf(root.$defs?.[schema.$ref.replace("#/$defs/", "")], root);
  const alternatives = (schema.anyOf ?? schema.oneOf ?? []).map((one) => ruleOf(one, root));
  const fields = Object.entries(schema.properties ?? {}).map(
    ([name, one]) => [name, ruleOf(one, root)] as const,
  );
  const own = compact({
    words: schema.anyOf?.[0]?.enum,
    spelling: schema["x-spelling"],
    pattern: schema["x-pattern"],
    refused: schema["x-refused"],
    allowed: schema["x-allowed"],
    fields: compact(Object.fromEntries(fields)),
    each: ruleOf(schema.items ?? schema.additionalProperties, root),
  });
  return compact(Object.assign({}, ...alternatives.toReversed(), own) as Rule);
}

/** The schema's words and patterns as a named template, because templates can't read the schema. */
export function generateValueRules(schema: ValueSchema): GeneratedFile {
  const parts = Object.entries({ rules: ruleOf(schema, schema), saneAmounts }).map(
    ([name, part]) =>
      `{{- define "spd.${name}" -}}\n${stringify(part, { lineWidth: 0, version: "1.1", aliasDuplicateObjects: false })}{{- end -}}\n`,
  );
  const content = [
    "{{/* Written by `npm run generate` from values.schema.json and lib/inject/resources/saneAmounts.ts. */}}\n",
    ...parts,
  ].join("");
  return { path, source: "values.schema.json", content };
}
