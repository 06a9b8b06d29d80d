import { readFile } from "node:fs/promises";
import { Ajv } from "ajv";
import { parse } from "yaml";
import { readSchemaFields } from "./readSchemaFields.ts";
import { trySamples } from "./samples.ts";
import type { Surface } from "./Surface.ts";

type Values = Record<string, unknown>;

const chart = "charts/stellar-peer-discovery";

function isGroup(value: unknown): value is Values {
  return (
    typeof value === "object" && value !== null && !Array.isArray(value) && Object.keys(value).length > 0
  );
}

/** Each value by its path, as its group and its key there. */
function* leavesOf(group: Values, prefix = ""): Generator<readonly [string, readonly [Values, string]]> {
  for (const [key, value] of Object.entries(group))
    if (isGroup(value)) yield* leavesOf(value, `${prefix}${key}.`);
    else yield [prefix + key, [group, key]];
}

/** Turns the rules that the chart's templates check (see ValueSchema) into plain JSON Schema. */
function withTemplateRules(_key: string, schema: unknown): unknown {
  if (!isGroup(schema)) return schema;
  const { "x-pattern": pattern, "x-refused": refused, $schema: _draft, ...rest } = schema;
  const [first] = (schema["anyOf"] ?? []) as readonly Values[];
  return {
    ...rest,
    ...(first?.["enum"] !== undefined && { enum: first["enum"] }),
    ...(pattern !== undefined && { pattern }),
    ...(refused !== undefined && { not: { type: "string", pattern: refused } }),
  };
}

/** The chart's defaults, and the samples that its schema accepts. Checks that only Helm can run are not covered. */
export async function readChartValues(): Promise<Surface> {
  const values = parse(await readFile(`${chart}/values.yaml`, "utf8")) as Values;
  const schema = JSON.parse(
    await readFile(`${chart}/values.schema.json`, "utf8"),
    withTemplateRules,
  ) as Values;
  const isValid = new Ajv({ strict: false, validateFormats: false }).compile<Values>(schema);
  if (!isValid(values))
    throw new Error(`the chart's schema refuses its defaults: ${JSON.stringify(isValid.errors)}`);
  const leaves = new Map(leavesOf(values));
  // A deprecated value has no default, and is still accepted.
  const paths = Object.entries(readSchemaFields(schema)).flatMap(([path, type]) =>
    /[=*[]/.test(path) || type === "object" ? [] : [path],
  );
  const accepts = (path: string, text: string): boolean => {
    const keys = path.split(".");
    const key = keys.pop() ?? "";
    const group = keys.reduce<Values | undefined>(
      (outer, inner) => outer?.[inner] as Values | undefined,
      values,
    );
    if (!group) return false;
    const usual = group[key];
    const typed: unknown = /^(true|false|[\d.]+)$/.test(text) ? parse(text) : text;
    const isAccepted = [text, typed].some((value) => {
      group[key] = Array.isArray(usual) ? [value] : value;
      return isValid(values);
    });
    if (usual === undefined) Reflect.deleteProperty(group, key);
    else group[key] = usual;
    return isAccepted;
  };
  return {
    "defaults of the chart": Object.fromEntries(
      [...leaves].map(([path, [group, key]]) => [path, JSON.stringify(group[key])]),
    ),
    "accepted by the chart": await trySamples(paths, accepts),
  };
}
