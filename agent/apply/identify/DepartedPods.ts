import { type AnyPeer, isNamed } from "../../../lib/contract/Peer.ts";

/** The listed peers of all networks, and the pods' own addresses by peerString where others are advertised. */
interface Pods {
  readonly listed: readonly AnyPeer[];
  readonly podAddresses: ReadonlyMap<string, string>;
}

/** The validators by their pods' own addresses. An advertised address is left out: it may lead to a newer pod. */
function byPodAddress({ listed, podAddresses }: Pods): ReadonlyMap<string, AnyPeer> {
  const peers = new Map<string, AnyPeer>();
  for (const peer of listed) {
    if (peer.nodeType === "External" || isNamed(peer)) continue;
    const address = podAddresses.get(peer.peerString) ?? (peer.external === true ? "" : peer.peerString);
    if (address !== "") peers.set(address, peer);
  }
  return peers;
}

/**
 * The pods that left the list since the agent last saw Core's connections. Core may have connected to one in between,
 * and only its former entry tells whose connection that is.
 */
export class DepartedPods {
  /** In milliseconds. */
  readonly #lifetime: number;
  /** By the pod's address. `at` is in monotonic milliseconds. */
  readonly #departed = new Map<string, { readonly peer: AnyPeer; readonly at: number }>();
  #pods: Pods = { listed: [], podAddresses: new Map() };

  constructor(lifetime: number) {
    this.#lifetime = lifetime;
  }

  update(pods: Pods, now: number): void {
    for (const [address, { at }] of this.#departed)
      if (now - at >= this.#lifetime) this.#departed.delete(address);
    if (pods.listed === this.#pods.listed && pods.podAddresses === this.#pods.podAddresses) return;
    for (const [address, peer] of byPodAddress(this.#pods)) this.#departed.set(address, { peer, at: now });
    for (const { peerString } of pods.listed) this.#departed.delete(peerString);
    for (const address of pods.podAddresses.values()) this.#departed.delete(address);
    this.#pods = pods;
  }

  /** The validator whose pod had this address, unless the address is listed again. */
  at(address: string): AnyPeer | undefined {
    return this.#departed.get(address)?.peer;
  }

  clear(): void {
    if (this.#departed.size > 0) this.#departed.clear();
  }
}
