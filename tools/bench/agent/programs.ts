import { loopbackOnly } from "../../../testkit/process/loopbackOnly.ts";
import { readLimits } from "../../../testkit/programs/readLimits.ts";
import { Program } from "../measure/Program.ts";

interface AgentPlace {
  readonly kubeconfig: string;
  /** The directory of the mounted list. */
  readonly directory: string;
  readonly healthPort: number;
  readonly coreUrl: string;
  /** The name of the agent's validator. */
  readonly name: string;
  readonly ip: string;
  readonly maxDialedPeers?: number | undefined;
}

/** The agent's bundle with the flags and the environment of its image. */
export async function agentProgram(
  place: AgentPlace,
  variables: Readonly<Record<string, string>> = {},
): Promise<Program> {
  const { kubeconfig, directory, healthPort, coreUrl, name, ip, maxDialedPeers = 500 } = place;
  const { flags, environment } = await readLimits("agent");
  return new Program(process.execPath, [...flags, ...loopbackOnly, "dist/agent.js"], {
    ...environment,
    KUBECONFIG: kubeconfig,
    PEERS_DIR: directory,
    HEALTH_ADDRESS: `127.0.0.1:${healthPort}`,
    CORE_URL: coreUrl,
    POD_NAME: `${name}-0`,
    POD_NAMESPACE: "validators",
    POD_UID: "c0ffee",
    POD_IP: ip,
    DISCOVERY_SOURCE: "stellarnodes",
    RELOAD: "connect",
    MAX_DIALED_PEERS: String(maxDialedPeers),
    ...variables,
  });
}

/**
 * prometheus-config-reloader with the Prometheus operator's flags, except for the delay between reloads (1 s by
 * default), which is not part of the comparison.
 */
export function reloaderProgram(options: {
  readonly binary: string;
  readonly directory: string;
  readonly port: number;
  readonly url: string;
}): Program {
  return new Program(
    options.binary,
    [
      `--listen-address=127.0.0.1:${options.port}`,
      `--watched-dir=${options.directory}`,
      `--reload-url=${options.url}`,
      "--delay-interval=10ms",
    ],
    { POD_NAME: "prometheus-0" },
  );
}

/** An empty HTTP server with the agent's flags: the part of each figure that is Node's own. */
export async function bareNodeProgram(port: number): Promise<Program> {
  const { flags, environment } = await readLimits("agent");
  const script = `require("node:http").createServer((_, response) => response.end()).listen(${port}, "127.0.0.1")`;
  return new Program(
    process.execPath,
    [...flags, ...loopbackOnly, "--input-type=commonjs", "--eval", script],
    environment,
  );
}
