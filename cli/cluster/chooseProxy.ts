import { BlockList, isIP } from "node:net";
import type { Terminal } from "../terminal/Terminal.ts";

function family(address: string): "ipv4" | "ipv6" {
  return isIP(address) === 6 ? "ipv6" : "ipv4";
}

function isInSubnet(host: string, subnet: string): boolean {
  const [network = "", prefix = ""] = subnet.split("/");
  if (isIP(host) === 0 || isIP(network) !== isIP(host)) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family(network));
  return list.check(host, family(host));
}

function isExcepted(
  { host, port }: { readonly host: string; readonly port: string },
  entry: string,
): boolean {
  if (entry === "*") return true;
  if (entry.includes("/")) return isInSubnet(host, entry);
  const [, name = "", ownPort] =
    /^\[?(.*?)\]?(?::(\d+))?$/.exec(isIP(entry) === 6 ? `[${entry}]` : entry) ?? [];
  if (ownPort !== undefined && ownPort !== port) return false;
  const suffix = name.replace(/^\*/, "");
  return host === suffix || host.endsWith(suffix.startsWith(".") ? suffix : `.${suffix}`);
}

/**
 * Chooses the proxy from HTTPS_PROXY, HTTP_PROXY and NO_PROXY as kubectl does (golang.org/x/net/http/httpproxy):
 * NO_PROXY may contain subnets, and loopback addresses never use a proxy.
 */
export function chooseProxy(server: URL, environment: Terminal["environment"]): string | undefined {
  const read = (name: string): string | undefined => environment[name] || environment[name.toLowerCase()];
  const proxy = read(server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY");
  const host = server.hostname.replace(/^\[|\]$/g, "").toLowerCase();
  if (!proxy || host === "localhost" || host === "::1" || isInSubnet(host, "127.0.0.0/8")) return undefined;
  const port = server.port || (server.protocol === "https:" ? "443" : "80");
  const exceptions = (read("NO_PROXY") ?? "").toLowerCase().split(",");
  const isDirect = exceptions
    .map((entry) => entry.trim())
    .some((entry) => entry && isExcepted({ host, port }, entry));
  if (isDirect) return undefined;
  return proxy.includes("://") ? proxy : `http://${proxy}`;
}
