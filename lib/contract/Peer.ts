/** One validator in `peers.json`. */
export interface Peer {
  /** Name of the StellarNode, of the pod (source `endpointslices`), or `ip:port` for a static peer. */
  readonly name: string;
  /** Empty for a static peer. */
  readonly namespace: string;
  /** `Validator`, or `External` for a static peer. */
  readonly nodeType: string;
  /** Dotted IPv4: Core supports nothing else. */
  readonly ip: string;
  readonly port: number;
  /** `ip:port`. */
  readonly peerString: string;
  /** The network's name in lower case: `mainnet`, `testnet`, …. Empty if it is not known. */
  readonly network: string;
  /**
   * Deprecated: the name that its StellarNode or label states, if it differs. Not a field of peers.json; see
   * formerList.ts.
   */
  readonly statedNetwork?: string;
  /** If known. */
  readonly networkPassphrase?: string;
  /** Name of the pod behind the address, if known and in this cluster. */
  readonly pod?: string;
  /** The local name of the validator's cluster; absent for this cluster. */
  readonly cluster?: string;
  /** True for a validator of another cluster that a multi-cluster Service in this namespace of this cluster shows. */
  readonly imported?: boolean;
  /** True if the address is meant for the outside of the cluster. */
  readonly external?: boolean;
}

/**
 * Who can change an entry: a namespace, or a linked cluster as a whole. `CLUSTER/` is never a namespace's name. Nobody
 * may affect the entries of others. An imported entry is its namespace's, because anyone who may create Services there
 * can invent any number of clusters.
 */
export function tenantOf({
  cluster,
  imported = false,
  namespace,
}: Pick<Peer, "cluster" | "imported" | "namespace">): string {
  return cluster === undefined || imported ? namespace : `${cluster}/`;
}

/**
 * The pods that may run a StellarNode's validator. A blue/green upgrade moves it to the second one (Stellar-K8s
 * 7397825, blue_green_core.rs).
 */
export function podsOfNode(name: string): readonly [string, string] {
  return [`${name}-0`, `${name}-green-0`];
}

/**
 * A peer with a hostname instead of an address. Each agent resolves it. It is never published, because the same
 * validators must give the same bytes.
 */
export interface NamedPeer extends Omit<Peer, "ip"> {
  readonly ip?: undefined;
  readonly host: string;
}

/** A peer that a Core can be connected to. */
export type AnyPeer = Peer | NamedPeer;

export function isNamed(peer: AnyPeer): peer is NamedPeer {
  return peer.ip === undefined;
}

/** Identifies an entry of the document: two with the same key make it invalid. */
export function entryKey({ cluster, name, namespace, network, peerString }: Peer): string {
  return [cluster, namespace, name, peerString, network].join(" ");
}

/** Compares by code unit, so that every machine sorts alike. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Sort order of the document: namespace, name, address; then cluster and network, as others may use the same names. */
export function comparePeers(a: AnyPeer, b: AnyPeer): number {
  return (
    compareText(a.namespace, b.namespace) ||
    compareText(a.name, b.name) ||
    compareText(a.peerString, b.peerString) ||
    compareText(a.cluster ?? "", b.cluster ?? "") ||
    compareText(a.network, b.network)
  );
}
