import { isIpv4 } from "../../../lib/contract/ipv4.ts";
import { readList, readName, readRecord, readText } from "../../../lib/contract/readFields.ts";
import { isHostname } from "../../../lib/contract/settings/staticPeers.ts";
import { readPeerPort } from "./readEndpointSlice.ts";

/** Where a Service's load balancer accepts peers. */
export interface LoadBalancer {
  readonly namespace: string;
  readonly service: string;
  /** IPv4 address or hostname. */
  readonly host: string;
  /** The Service's own port, which may differ from the pod's. */
  readonly port: number;
}

/** Core's usual port (PEER_PORT in Config::Config, v27.1.0). */
const usualPort = 11_625;

/** A Service's unnamed port, as `kubectl expose` creates it, if it targets Core's default port. */
function readOnlyPort(ports: unknown): number | undefined {
  const [only, second] = readList(ports).map(readRecord);
  const isUnnamed = only?.["name"] === undefined && second === undefined;
  const isUsual = [only?.["port"], only?.["targetPort"]].includes(usualPort);
  return isUnnamed && isUsual ? readPeerPort([{ ...only, name: "peer" }]) : undefined;
}

/**
 * Reads a Service from the API. Never throws. Returns undefined without a load balancer that has an IPv4 address or a
 * hostname, or without a port for peers. Of several addresses, IPv4 goes first (Kubernetes 1.37, core/v1
 * LoadBalancerIngress: clouds with DNS-based load balancers set only a hostname).
 */
export function readLoadBalancer(object: unknown): LoadBalancer | undefined {
  const service = readRecord(object);
  const metadata = readRecord(service?.metadata);
  const name = readName(metadata?.name);
  const ingress = readList(readRecord(readRecord(service?.status)?.loadBalancer)?.ingress).map(readRecord);
  const ip = ingress.map((each) => readText(each?.ip)).find((text) => text !== undefined && isIpv4(text));
  const hostname = ingress
    .map((each) => readText(each?.hostname))
    .find((text) => text !== undefined && isHostname(text));
  const host = ip ?? hostname;
  const ports = readRecord(service?.spec)?.ports;
  const port = readPeerPort(ports) ?? readOnlyPort(ports);
  if (name === undefined || host === undefined || port === undefined) return undefined;
  return { namespace: readText(metadata?.namespace) ?? "", service: name, host, port };
}
