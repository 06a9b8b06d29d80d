import { type Names, typeOf } from "./Surface.ts";

/** The parts of JSON Schema that name fields and their types. */
export interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

/** The schema, and all that it refers to or combines. */
function flatten(schema: Schema, root: Schema): readonly Schema[] {
  const { $ref, allOf = [], anyOf = [], oneOf = [] } = schema;
  const target = $ref === undefined ? undefined : root.$defs?.[$ref.replace("#/$defs/", "")];
  if ($ref !== undefined && !target) throw new Error(`the schema has no ${$ref}`);
  const parts = [...(target ? [target] : []), ...allOf, ...anyOf, ...oneOf];
  return [schema, ...parts.flatMap((part) => flatten(part, root))];
}

function* fieldsOf(path: string, schema: Schema, root: Schema): Generator<readonly [string, string]> {
  for (const part of flatten(schema, root)) {
    for (const type of [part.type ?? []].flat()) yield [path, type];
    for (const value of part.enum ?? ("const" in part ? [part.const] : [])) {
      yield [path, value === null ? "null" : typeof value];
      yield [`${path}=${String(value)}`, ""];
    }
    for (const [name, inner] of Object.entries(part.properties ?? {}))
      yield* fieldsOf(path === "" ? name : `${path}.${name}`, inner, root);
    if (typeof part.additionalProperties === "object")
      yield* fieldsOf(`${path}.*`, part.additionalProperties, root);
    if (part.items) yield* fieldsOf(`${path}[]`, part.items, root);
  }
}

/** Every field of a schema by its path, and each value of an enumeration as `PATH=VALUE`. */
export function readSchemaFields(root: Schema): Names {
  const byPath = Map.groupBy(fieldsOf("", root, root), ([path]) => path);
  byPath.delete("");
  return Object.fromEntries([...byPath].map(([path, all]) => [path, typeOf(all.map(([, type]) => type))]));
}
