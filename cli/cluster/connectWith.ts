import type { Agent } from "node:https";
import type { KubeConfig } from "../../lib/kube/clientNode.ts";
import { tlsOptions } from "../../lib/kube/http/tlsOptions.ts";
import { readCredentials } from "../../lib/kube/KubeConfigConnection.ts";
import type { KubeConnection, KubeCredentials } from "../../lib/kube/KubeConnection.ts";

/**
 * A command's connection to the current cluster of `config`. It asks client-node for credentials before each request,
 * so that a plugin's credential is replaced when it expires. `headers` are sent in addition to client-node's.
 */
export function connectWith(
  config: KubeConfig,
  headers: KubeCredentials["headers"] = {},
  invalidate: () => void = () => undefined,
): KubeConnection {
  const { server: address = "", proxyUrl } = config.getCurrentCluster() ?? {};
  const server = new URL(address);
  const isDirect = server.protocol === "https:" && !proxyUrl;
  const credentials = async (): Promise<KubeCredentials> => {
    const { agent, tls, headers: own } = await readCredentials(config);
    const direct = { tls, headers: { ...own, ...headers } };
    if (isDirect) return direct;
    // Over a proxy's socket, Node does not know the server's address, and would verify the name "localhost".
    const named = { servername: server.hostname.replace(/^\[|\]$/g, ""), ...tls };
    // An agent's options override a request's. client-node keeps the first certificate, and plugins issue new ones.
    Object.assign((agent as Agent).options, tlsOptions(named));
    // No maxSockets: port-forwards and followed logs keep their sockets, so queued requests would time out.
    return { ...direct, tls: named, agent: Object.assign(agent, { keepAlive: true, maxFreeSockets: 16 }) };
  };
  return { server, interactive: true, credentials, invalidate };
}
