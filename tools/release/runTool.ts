import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** Runs a program. Resolves with its output, or rejects with its error message. */
export async function runTool(program: string, args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(program, [...args], { maxBuffer: 64 * 2 ** 20 });
  return stdout;
}
