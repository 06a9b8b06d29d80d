import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { runCommand } from "../../../../testkit/process/runCommand.ts";
import type { Outcome } from "../Row.ts";

/** What to play, and with what. All paths are absolute. */
export interface Order {
  readonly names: readonly string[];
  readonly runs: number;
  readonly binary: string;
  readonly agent: string;
  /** An existing folder for the Cores' data and all logs. */
  readonly directory: string;
}

/** The options of unshare(1). The namespaces have no names, so nothing of them outlasts their processes. */
function isolation(): readonly string[] {
  const asRoot = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  return [...asRoot, "--net", "--mount", "--pid", "--mount-proc", "--kill-child"];
}

/** Says why this process can't build private networks, or resolves with undefined if it can. */
export async function findObstacle(): Promise<string | undefined> {
  const trial = "ip link add type veth && iptables -t nat -A PREROUTING -j DNAT --to-destination 10.0.0.1";
  try {
    await runCommand(["unshare", ...isolation(), "sh", "-c", trial]);
    return undefined;
  } catch (error) {
    const cause = (error instanceof Error ? error.message : String(error)).split(`${trial}: `).at(-1);
    return (
      `The comparisons give each pod a network namespace, and this process can't make one (${cause}). ` +
      "They need Linux, unshare, nsenter, ip and iptables, and root or unprivileged user namespaces. " +
      "`--only loopback` plays the other scenarios."
    );
  }
}

/**
 * Plays comparisons in new network, mount and process namespaces, which have no route to this machine or beyond. When
 * the signal aborts or this process dies, all their processes end. Resolves with the outcomes until then.
 */
export async function runIsolated(order: Order, signal: AbortSignal): Promise<readonly Outcome[]> {
  const program = fileURLToPath(new URL("main.ts", import.meta.url));
  const child = spawn("unshare", [...isolation(), process.execPath, program, JSON.stringify(order)], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    // A terminal's SIGINT would reach the Cores first, and they would count as crashed.
    detached: true,
  });
  const outcomes: Outcome[] = [];
  child.on("message", (message) => outcomes.push(message as Outcome));
  const end = (): void => void child.kill("SIGKILL");
  signal.addEventListener("abort", end);
  if (signal.aborted) end();
  await once(child, "close");
  signal.removeEventListener("abort", end);
  if (!signal.aborted && outcomes.length < order.names.length)
    throw new Error(`the comparisons ended with ${child.exitCode ?? child.signalCode}`);
  return order.names.flatMap((name) => outcomes.filter(({ scenario }) => scenario === name));
}
