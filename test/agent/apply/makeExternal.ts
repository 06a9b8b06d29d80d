import type { Peer } from "../../../lib/contract/Peer.ts";

/** A static peer at 192.0.2.INDEX, as read from STATIC_PEERS. It has no namespace, pod or network. */
export function makeExternal(index: number): Peer {
  const ip = `192.0.2.${index}`;
  const peerString = `${ip}:11625`;
  return { name: peerString, namespace: "", nodeType: "External", ip, port: 11_625, peerString, network: "" };
}
