import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The programs that .ci/tools installs, with the names that each may have in PATH. */
const tools = {
  actionlint: { names: ["actionlint"], formula: "actionlint" },
  chromium: { names: ["chromium", "chromium-browser", "google-chrome"], formula: "--cask chromium" },
  microsocks: { names: ["microsocks"], formula: "microsocks" },
  prometheus: { names: ["prometheus"], formula: "prometheus" },
  promtool: { names: ["promtool"], formula: "prometheus" },
} as const;

export interface Tool {
  /** The program's file; empty if it is missing. */
  readonly path: string;
  /** False if the program is there. Otherwise how to install it, for a test's `skip`. */
  readonly skip: string | false;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Finds a program in PATH, unless a variable with its name in capitals, such as CHROMIUM, gives its file.
 * @throws if that variable names no program, or if the program is missing and CI=true
 */
export function findTool(tool: keyof typeof tools, environment: NodeJS.ProcessEnv = process.env): Tool {
  const variable = tool.toUpperCase();
  const chosen = environment[variable];
  if (chosen && !isProgram(chosen)) throw new Error(`${variable} is ${chosen}, which is not a program`);
  const { names, formula } = tools[tool];
  const folders = (environment["PATH"] ?? "").split(delimiter);
  const path = chosen || names.flatMap((name) => folders.map((folder) => join(folder, name))).find(isProgram);
  if (path) return { path, skip: false };
  const skip = `no ${tool} in PATH: run .ci/tools as root (Debian, Ubuntu) or \`brew install ${formula}\`, or set ${variable}`;
  if (environment["CI"] === "true") throw new Error(`CI=true allows no skipped test, and there is ${skip}`);
  return { path: "", skip };
}
