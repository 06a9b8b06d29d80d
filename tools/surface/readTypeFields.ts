import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { API, type Checker, SignatureKind, type Type, TypeFlags } from "typescript/unstable/sync";
import { type Names, typeOf } from "./Surface.ts";

/** The type of a JSON output: an interface, a type alias, or the return type of a method without parameters. */
export interface Declaration {
  readonly file: string;
  readonly name: string;
}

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

function findType(checker: Checker, { file, name }: Declaration): Type | undefined {
  const pattern = new RegExp(`(?<=\\b(?:interface|type) )${name}\\b|(?<=^  )(${name})\\(\\)`, "m");
  const found = pattern.exec(readFileSync(file, "utf8"));
  const symbol = found && checker.getSymbolAtPosition(resolve(file), found.index);
  if (!symbol) throw new Error(`${file} does not declare ${name}: update tools/surface/layouts.ts`);
  if (found[1] === undefined) return checker.getDeclaredTypeOfSymbol(symbol);
  const method = checker.getTypeOfSymbol(symbol);
  const [signature] = method ? checker.getSignaturesOfType(method, SignatureKind.Call) : [];
  return signature && checker.getReturnTypeOfSignature(signature);
}

/**
 * The fields of JSON outputs, as the compiler sees their types in the working directory. Each value of an enumeration
 * is a name of its own, `PATH=VALUE`.
 */
export function readTypeFields(outputs: Readonly<Record<string, Declaration>>): Record<string, Names> {
  // This project exists only in memory. It spares the compiler the tests and tools.
  const project = resolve("tsconfig.surface.json");
  const files = Object.values(outputs).map(({ file }) => file);
  const config = JSON.stringify({ extends: "./tsconfig.json", include: [], files });
  const api = new API({
    cwd: process.cwd(),
    fs: {
      fileExists: (file) => file === project || undefined,
      readFile: (file) => (file === project ? config : undefined),
    },
  });
  try {
    const checker = api.updateSnapshot({ openProjects: [project] }).getProject(project)?.checker;
    if (!checker) throw new Error("the compiler could not open the project");
    return Object.fromEntries(
      Object.entries(outputs).map(([output, declaration]) => {
        const reader = new FieldReader(checker);
        reader.read("", [findType(checker, declaration)]);
        return [output, reader.names];
      }),
    );
  } finally {
    api.close();
  }
}
