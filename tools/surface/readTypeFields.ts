import { type Checker, type Type, TypeFlags } from "typescript/unstable/sync";
import { type Declaration, findType, readTypes } from "../generate/readTypes.ts";
import { type Names, typeOf } from "./Surface.ts";

const primitives = [
  [TypeFlags.Undefined, "absent"],
  [TypeFlags.Null, "null"],
  [TypeFlags.StringLike, "string"],
  [TypeFlags.NumberLike, "number"],
  [TypeFlags.BooleanLike, "boolean"],
] as const;

/** Collects the fields of one type, by path. */
class FieldReader {
  readonly names: Record<string, string> = {};
  readonly #checker: Checker;
  /** The object types around the path that is being read. */
  readonly #enclosing = new Set<Type>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** `types` are the alternatives for the value at `path`. */
  read(path: string, types: readonly (Type | undefined)[]): void {
    const all = types.flatMap((type) => {
      if (!type) throw new Error(`the compiler has no type for ${path}`);
      return type.isUnionType() ? type.getTypes() : [type];
    });
    const ofKind = Map.groupBy(all, (type) => this.#kindOf(path, type));
    if (path !== "") this.names[path] = typeOf(ofKind.keys());
    for (const type of all) if (type.isStringLiteralType()) this.names[`${path}=${type.value}`] = "";
    const items = (ofKind.get("array") ?? []).flatMap((type) =>
      type.isTypeReference() ? this.#checker.getTypeArguments(type) : [],
    );
    if (items.length > 0) this.read(`${path}[]`, items);
    // A recursive type has its fields recorded at its outermost path.
    const objects = (ofKind.get("object") ?? []).filter((type) => !this.#enclosing.has(type));
    for (const type of objects) this.#enclosing.add(type);
    this.#readObjects(path === "" ? "" : `${path}.`, objects);
    for (const type of objects) this.#enclosing.delete(type);
  }

  #kindOf(path: string, type: Type): string {
    const primitive = primitives.find(([flags]) => (type.flags & flags) !== 0);
    if (primitive) return primitive[1];
    if (this.#checker.isArrayLikeType(type)) return "array";
    if (type.isObjectType() || type.isIntersectionType()) return "object";
    throw new Error(`${path || "the output"} has no JSON type: ${this.#checker.typeToString(type)}`);
  }

  /** A field that only some of the alternatives have may be absent. */
  #readObjects(prefix: string, objects: readonly Type[]): void {
    const checker = this.#checker;
    const properties = objects.flatMap((type) => checker.getPropertiesOfType(type));
    for (const [name, symbols] of Map.groupBy(properties, (symbol) => symbol.name)) {
      const absent = symbols.length < objects.length ? [checker.getUndefinedType()] : [];
      this.read(`${prefix}${name}`, [...checker.getTypeOfSymbol(symbols), ...absent]);
    }
    const values = objects.flatMap((type) => checker.getIndexInfosOfType(type)).map((info) => info.valueType);
    if (values.length > 0) this.read(`${prefix}*`, values);
  }
}

/**
 * The fields of JSON outputs, as the compiler sees their types in the working directory. Each value of an enumeration
 * is a name of its own, `PATH=VALUE`.
 */
export function readTypeFields(outputs: Readonly<Record<string, Declaration>>): Record<string, Names> {
  const files = Object.values(outputs).map(({ file }) => file);
  return readTypes(files, (checker) =>
    Object.fromEntries(
      Object.entries(outputs).map(([output, declaration]) => {
        const reader = new FieldReader(checker);
        reader.read("", [findType(checker, declaration)]);
        return [output, reader.names];
      }),
    ),
  );
}
