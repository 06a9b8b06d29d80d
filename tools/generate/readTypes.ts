import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { API, type Checker, SignatureKind, type Type } from "typescript/unstable/sync";

/** The type of a JSON output: an interface, a type alias, or the return type of a method without parameters. */
export interface Declaration {
  readonly file: string;
  readonly name: string;
}

export function findType(checker: Checker, { file, name }: Declaration): Type | undefined {
  const pattern = new RegExp(`(?<=\\b(?:interface|type) )${name}\\b|(?<=^  )(${name})\\(\\)`, "m");
  const found = pattern.exec(readFileSync(file, "utf8"));
  const symbol = found && checker.getSymbolAtPosition(resolve(file), found.index);
  if (!symbol) throw new Error(`${file} does not declare ${name}: update the tool that reads it`);
  if (found[1] === undefined) return checker.getDeclaredTypeOfSymbol(symbol);
  const method = checker.getTypeOfSymbol(symbol);
  const [signature] = method ? checker.getSignaturesOfType(method, SignatureKind.Call) : [];
  return signature && checker.getReturnTypeOfSignature(signature);
}

/** Runs `read` with the compiler's view of these files in the working directory. */
export function readTypes<T>(files: readonly string[], read: (checker: Checker) => T): T {
  // This project exists only in memory. It spares the compiler the tests and tools.
  const project = resolve("tsconfig.types.json");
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
    return read(checker);
  } finally {
    api.close();
  }
}
