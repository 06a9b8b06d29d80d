import { hash } from "node:crypto";
import { Memo } from "../memo/Memo.ts";
import { formerNameOf, withCanonicalName } from "./formerList.ts";
import { configMapKeys } from "./names.ts";
import { hasUnknownNetwork, knownPassphrases, networkOf, unknownNetwork } from "./networks.ts";
import { comparePeers, compareText, type Peer } from "./Peer.ts";

/** The suffix of a key whose name was changed. */
const hashed = /-[0-9a-f]{8}$/;

/**
 * The ConfigMap key of one network's list: `peers.NETWORK.txt`. ConfigMap keys allow only letters, digits, `-`, `_`
 * and `.` (Kubernetes 1.37, ConfigMap.data). Other characters are replaced, long names are cut, and a hash keeps the
 * keys of two networks apart. A name that already ends like a hash also gets one, so that no network can take
 * another's key.
 */
export function networkFileName(network: string): string {
  const safe = network.replaceAll(/[^-._a-zA-Z0-9]/g, "-").slice(0, 100);
  if (safe === network && !hashed.test(network)) return `peers.${safe}.txt`;
  return `peers.${safe}-${hash("sha256", network).slice(0, 8)}.txt`;
}

/** Format 1 added no hash to a name that ends like one. */
function formerFileName(network: string): string {
  return /^[-._a-zA-Z0-9]{0,100}$/.test(network) ? `peers.${network}.txt` : networkFileName(network);
}

/**
 * The keys of the networks' lists that hold this entry: today's first, then those of format 1. An entry without a
 * network is in none, because the chart's admission policy refuses the key `peers..txt`.
 */
export function networkKeys(peer: Peer): readonly string[] {
  if (peer.network === unknownNetwork) return [];
  const { network } = withCanonicalName(peer);
  const former = [peer.network, formerNameOf(network) ?? peer.network].map(formerFileName);
  return [...new Set([networkFileName(network), ...former])];
}

/** One JSON object per line with fixed key order, so that a diff of the ConfigMap shows one line per validator. */
function renderPeer(peer: Peer): string {
  return JSON.stringify({
    name: peer.name,
    namespace: peer.namespace,
    nodeType: peer.nodeType,
    ip: peer.ip,
    port: peer.port,
    peerString: peer.peerString,
    network: peer.network,
    networkPassphrase: peer.networkPassphrase,
    pod: peer.pod,
    cluster: peer.cluster,
    imported: peer.imported,
    external: peer.external,
  });
}

/** The names that the leader may give an unknown network. All hashed ones take the same space. */
const learnedNames = [...knownPassphrases.keys(), networkOf("")];

/**
 * Bytes that one peer adds to the output of renderPeers: its line in peers.json with the comma, and its lines in
 * peers.txt and in its network's lists. The list itself adds three bytes and the digits of the count. An
 * unknown network counts with the name that it may get.
 */
export function peerBytes(peer: Peer): number {
  if (hasUnknownNetwork(peer))
    return Math.max(...learnedNames.map((network) => peerBytes({ ...peer, network })));
  const lists = 1 + networkKeys(peer).length;
  return (
    Buffer.byteLength(renderPeer(peer)) + ",\n".length + lists * Buffer.byteLength(`${peer.peerString}\n`)
  );
}

/** A new view keeps most entries of the last one. */
const renderedPeers = new Memo<string>();

function lineOf(peer: Peer): string {
  return renderedPeers.get(peer, [], () => renderPeer(peer));
}

/** peers.json for peers that are in document order (comparePeers). */
export function renderPeersJson(sorted: readonly Peer[]): string {
  return sorted.length === 0 ? "[]\n" : `[\n${sorted.map(lineOf).join(",\n")}\n]\n`;
}

function lines(peers: readonly Peer[]): string {
  return peers.map((peer) => `${peer.peerString}\n`).join("");
}

type Data = Readonly<Record<string, string>>;

function render(peers: readonly Peer[], keysOf: (peer: Peer) => readonly string[]): Data {
  const sorted = [...peers].sort(comparePeers);
  const networks = new Map<string, string>();
  for (const peer of sorted)
    for (const key of keysOf(peer)) networks.set(key, `${networks.get(key) ?? ""}${peer.peerString}\n`);
  return {
    [configMapKeys.peersJson]: renderPeersJson(sorted),
    [configMapKeys.peersTxt]: lines(sorted),
    [configMapKeys.peerCount]: String(sorted.length),
    ...Object.fromEntries([...networks].sort(([a], [b]) => compareText(a, b))),
  };
}

/**
 * The ConfigMap's data for these peers, without `revision`. The order of the peers does not matter. Each network gets
 * its own key, and the keys that it had in format 1, unless one of those is the hashed key of another network.
 */
export function renderPeers(peers: readonly Peer[]): Data {
  const keys = new Map(peers.map((peer) => [peer, networkKeys(peer)]));
  const own = [...keys.values()].map(([key = ""]) => key);
  const taken = new Set(own.filter((key) => hashed.test(key.slice(0, -".txt".length))));
  return render(peers, (peer) =>
    (keys.get(peer) ?? []).filter((key, index) => index === 0 || !taken.has(key)),
  );
}

/** True if `data` is, to the byte and apart from `revision`, what this or an earlier release renders from `peers`. */
export function isRendering(data: Data, peers: readonly Peer[]): boolean {
  const count = Object.keys(data).filter((key) => key !== configMapKeys.revision).length;
  const equals = (rendered: Data): boolean =>
    Object.keys(rendered).length === count &&
    Object.entries(rendered).every(([key, value]) => data[key] === value);
  return (
    equals(renderPeers(peers)) ||
    [networkFileName, formerFileName].some((keyOf) =>
      equals(render(peers, ({ network }) => [keyOf(network)])),
    )
  );
}

/** SHA-256 of peers.json in hex: the value of the annotation `hash`. */
export function hashPeers(peersJson: string): string {
  return hash("sha256", peersJson);
}

/**
 * A hash of the validators and their addresses, without their networks. The leader names networks that agents' views
 * leave unknown, so only this hash shows whether such a view agrees with the list.
 */
export function hashAddresses(peers: readonly Peer[]): string {
  const lines = peers.map(
    ({ cluster = "", name, namespace, peerString }) => `${cluster}/${namespace}/${name} ${peerString}`,
  );
  return hash("sha256", lines.toSorted().join("\n"));
}
