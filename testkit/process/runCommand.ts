import { execFile, type ExecFileOptions } from "node:child_process";
import { basename } from "node:path";

export interface CommandOptions extends Pick<ExecFileOptions, "cwd" | "env" | "timeout"> {
  readonly stdin?: string;
}

/** Resolves with the command's output. Rejects with its error, or if it takes longer than two minutes. */
export async function runCommand(
  [file = "", ...args]: readonly string[],
  { stdin = "", ...options }: CommandOptions = {},
): Promise<string> {
  const limits = { maxBuffer: 64 * 2 ** 20, timeout: 600_000, ...options, encoding: "utf8" } as const;
  return new Promise((resolve, reject) => {
    const child = execFile(file, args, limits, (error, stdout, stderr) => {
      if (!error) return resolve(stdout);
      const complaint = stderr.trim() || stdout.trim() || error.message;
      return reject(new Error(`${[basename(file), ...args].join(" ")}: ${complaint}`, { cause: error }));
    });
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(stdin);
  });
}
