import { type Checker, type Symbol as TypeSymbol, type Type, TypeFlags } from "typescript/unstable/sync";
import { formatted, type GeneratedFile } from "./GeneratedFile.ts";
import { findType, readTypes } from "./readTypes.ts";

type Schema = Readonly<Record<string, unknown>>;

interface Place {
  readonly checker: Checker;
  /** The object types around the value. */
  readonly enclosing: readonly Type[];
  /** The value's field is declared with `Count`, which the compiler sees only as a number. */
  readonly isCount: boolean;
}

const source = { file: "agent/status/deprecated.ts", name: "StatusAnswer" };

const primitives = [
  [TypeFlags.StringLike, "string"],
  [TypeFlags.NumberLike, "number"],
  [TypeFlags.BooleanLike, "boolean"],
  [TypeFlags.Null, "null"],
] as const;

function isAbsent({ flags }: Type): boolean {
  return (flags & TypeFlags.Undefined) !== 0;
}

function alternativesOf(type: Type | undefined): readonly Type[] {
  if (!type) throw new Error(`the compiler lacks a type in ${source.name}`);
  return type.isUnionType() ? type.getTypes() : [type];
}

function kindOf(type: Type, { checker, isCount }: Place): string {
  const [, primitive] = primitives.find(([flags]) => (type.flags & flags) !== 0) ?? [];
  if (primitive === "number" && isCount) return "integer";
  return primitive ?? (checker.isArrayLikeType(type) ? "array" : "object");
}

function describeKinds(types: readonly Type[], place: Place): Schema {
  const kinds = new Set(types.filter((type) => !isAbsent(type)).map((type) => kindOf(type, place)));
  const sorted = [...kinds].toSorted((one, other) => Number(one === "null") - Number(other === "null"));
  return { type: sorted.length === 1 ? sorted[0] : sorted, ...(kinds.has("integer") && { minimum: 0 }) };
}

/** `symbols`: the field in each alternative that has it. A deprecated field is optional, and only its kind is checked. */
function describeField(
  symbols: readonly TypeSymbol[],
  outer: Place,
): { schema: Schema; isOptional: boolean } {
  const { checker } = outer;
  const types = checker.getTypeOfSymbol(symbols).flatMap(alternativesOf);
  const tags = symbols.flatMap((symbol) => checker.getJsDocTagsOfSymbol(symbol));
  const tag = (wanted: string): string | undefined => tags.find(({ name }) => name === wanted)?.text;
  const declared = symbols[0]?.valueDeclaration?.resolve()?.getText() ?? "";
  const place = { ...outer, isCount: /^[^{]*\bCount\b/.test(declared) };
  const deprecated = tag("deprecated");
  if (deprecated !== undefined) {
    const schema = { ...describeKinds(types, place), description: `Deprecated. ${deprecated}` };
    return { schema, isOptional: true };
  }
  const schema = { ...describeValue(types, place), ...(JSON.parse(tag("schema") ?? "{}") as Schema) };
  return { schema, isOptional: types.some(isAbsent) };
}

/** The alternatives become one object, which requires only the fields that all of them have. */
function describeObjects(objects: readonly Type[], outer: Place): Schema {
  const { checker } = outer;
  const place = { ...outer, enclosing: [...outer.enclosing, ...objects] };
  const values = objects.flatMap((type) => checker.getIndexInfosOfType(type)).map((info) => info.valueType);
  if (values.length > 0)
    return { additionalProperties: describeValue(values.flatMap(alternativesOf), place) };
  const required: string[] = [];
  const properties: Record<string, Schema> = {};
  const all = objects.flatMap((type) => checker.getPropertiesOfType(type));
  for (const [name, symbols] of Map.groupBy(all, (symbol) => symbol.name)) {
    const { isOptional, schema } = describeField(symbols, place);
    properties[name] = schema;
    if (!isOptional && symbols.length === objects.length) required.push(name);
  }
  return { ...(required.length > 0 && { required }), properties };
}

/** Literals become their kind, because another version may have more codes. A recursive type is not followed. */
function describeValue(types: readonly Type[], place: Place): Schema {
  if (types.some((type) => place.enclosing.includes(type))) return {};
  const present = types.filter((type) => !isAbsent(type));
  const { array = [], object = [] } = Object.groupBy(present, (type) => kindOf(type, place));
  const items = array.flatMap((type) => (type.isTypeReference() ? place.checker.getTypeArguments(type) : []));
  return {
    ...describeKinds(types, place),
    ...(items.length > 0 && { items: describeValue(items.flatMap(alternativesOf), place) }),
    ...(object.length > 0 && describeObjects(object, place)),
  };
}

/** The schema of `/status`, from its type. A field's `@schema` tag adds keywords, written as JSON. */
export async function generateStatusSchema(): Promise<readonly GeneratedFile[]> {
  const schema = {
    $schema: "http://json-schema.org/draft-07/schema#",
    $id: "agentStatus.json",
    $comment: "Written by `npm run generate` from AgentStatus.ts.",
    title: "An agent's answer to /status. Codes are open: another version may have more.",
    ...readTypes([source.file], (checker) =>
      describeValue(alternativesOf(findType(checker, source)), { checker, enclosing: [], isCount: false }),
    ),
  };
  const path = "lib/contract/status/agentStatus.schema.json";
  return [await formatted(path, "the type of /status", JSON.stringify(schema))];
}
