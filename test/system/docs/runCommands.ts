import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type RunningControlPlane,
  toolEnvironment,
} from "../../../testkit/api/control-plane/startControlPlane.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * Runs commands as a reader would, in the project's folder, with this control plane's kubectl and helm. Resolves with
 * their output, or rejects with the error message of the first command that fails.
 */
export async function runCommands(running: RunningControlPlane, commands: string): Promise<string> {
  const { binaries, directory } = running;
  const path = [join(directory, ".local/bin"), binaries, process.env["PATH"]].join(delimiter);
  const env = { ...toolEnvironment(running), PATH: path };
  return runCommand(["bash", "-euo", "pipefail", "-c", commands], { cwd: root, env });
}
