import { addressFault, isIpv4 } from "../ipv4.ts";
import { knownPassphrases, publicNetwork } from "../networks.ts";
import type { AnyPeer } from "../Peer.ts";
import type { Kind } from "./readSettings.ts";
import { listOf, port } from "./settingKinds.ts";

/** `[network=]host[:port]`. A network's name is a label's value, as on Services. */
const pattern = /^(?:([A-Za-z0-9](?:[-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)=)?([^:=]+)(?::(\d+))?$/;

/** Core's default PEER_PORT. */
const defaultPort = "11625";

const label = "[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?";

/** RFC 1123. The last part begins with a letter, which distinguishes a name from an address. */
const hostname = new RegExp(String.raw`^(?=.{1,253}$)(?:${label}\.)*(?=[a-z])${label}\.?$`, "i");

export function isHostname(text: string): boolean {
  return hostname.test(text);
}

function networkOf(name: string): Pick<AnyPeer, "network" | "networkPassphrase"> {
  const network = publicNetwork(name) ?? name.toLowerCase();
  const passphrase = knownPassphrases.get(network);
  return { network, ...(passphrase !== undefined && { networkPassphrase: passphrase }) };
}

function parsePeer(text: string, loopbackPeers: boolean): AnyPeer | undefined {
  const [, network = "", host = "", portText] = pattern.exec(text) ?? [];
  const name = portText === undefined ? `${text}:${defaultPort}` : text;
  const number = port().parse(portText ?? defaultPort);
  if (number === undefined) return undefined;
  const peerString = `${host}:${number}`;
  const common = {
    name,
    namespace: "",
    nodeType: "External",
    port: number,
    peerString,
    ...networkOf(network),
  };
  if (!isIpv4(host)) return isHostname(host) ? { ...common, host } : undefined;
  return addressFault(host, loopbackPeers) === undefined ? { ...common, ip: host } : undefined;
}

/**
 * Peers outside of the cluster, each named as it is given. Without a network they count for every Core that reads the
 * list: every agent must publish the same one.
 */
export function staticPeers(loopbackPeers = false): Kind<readonly AnyPeer[]> {
  const parse = (text: string): AnyPeer | undefined => parsePeer(text, loopbackPeers);
  return listOf(
    "host:port or network=host:port of other hosts, several of them separated by commas or lines; the port is optional",
    {
      parse,
    },
  );
}

/** The chart's ConfigMap with the static peers, beside the list. Its name has at most 253 characters. */
export function staticPeersName(peersConfigMap: string): string {
  return `${peersConfigMap.slice(0, 246).replace(/\.$/, "")}-static`;
}

/** The key in that ConfigMap. Its value has the format of STATIC_PEERS. */
export const staticPeersKey = "staticPeers";
