import { type Peer, podsOfNode } from "../../../lib/contract/Peer.ts";
import { type ClusterPod, objectKey } from "../../../lib/kube/KubeObject.ts";
import { seenItems } from "../../cluster/observe.ts";
import { reportsOf } from "../peeringFindings.ts";
import type { AgentReport, ReportedPeer } from "../readAgentReport.ts";
import type { StatusObservation } from "../StatusObservation.ts";

/** The namespace of `namespace/pod`. */
export function namespaceOf(pod: string): string {
  return pod.split("/")[0] ?? "";
}

/** A planned peer that a Core is not connected to. */
export interface Lack {
  /** The Core's pod. */
  readonly pod: string;
  /** The peer's pod if it is known, else its entry or its address. */
  readonly target: string;
  readonly peer: ReportedPeer;
}

/** What Kubernetes, the list and the agents say about each Core, joined by `namespace/pod`. */
export class Cores {
  readonly pods: ReadonlyMap<string, ClusterPod>;
  readonly reports: ReadonlyMap<string, AgentReport>;
  readonly lacks: readonly Lack[];
  readonly #entries: ReadonlyMap<string, Peer>;
  /** A key may be in use on several networks. */
  readonly #podsByKey = new Map<string, Set<string>>();
  readonly #withKey = new Set<string>();

  constructor(observation: StatusObservation, peers: readonly Peer[]) {
    this.pods = new Map(seenItems(observation.pods).map((pod) => [objectKey(pod), pod]));
    this.reports = reportsOf(observation);
    this.#entries = new Map(peers.map((peer) => [`${peer.namespace} ${peer.peerString}`, peer]));
    this.lacks = [...this.reports].flatMap(([pod, report]) =>
      report.peers
        .filter(({ planned, state }) => planned && state !== "connected")
        .map((peer) => ({ pod, peer, target: this.#nameOf(peer) })),
    );
    for (const [pod, report] of this.reports) {
      this.#addKey(report.trust?.nodeId ?? report.nodeId, pod);
      for (const peer of report.peers) this.#addKey(peer.nodeId, this.#nameOf(peer));
    }
  }

  /** The pod whose Core has this key, preferably in one of these namespaces. */
  podOfKey(key: string, namespaces: ReadonlySet<string>): string | undefined {
    const pods = [...(this.#podsByKey.get(key) ?? [])];
    return pods.find((pod) => namespaces.has(namespaceOf(pod))) ?? pods[0];
  }

  isKeyKnown(pod: string): boolean {
    return this.#withKey.has(pod);
  }

  #addKey(key: string | undefined, pod: string): void {
    if (key === undefined) return;
    this.#podsByKey.set(key, (this.#podsByKey.get(key) ?? new Set<string>()).add(pod));
    this.#withKey.add(pod);
  }

  #nameOf({ cluster, name, namespace, peerString }: ReportedPeer): string {
    if (namespace === "") return peerString;
    if (cluster !== undefined) return `${cluster}/${namespace}/${name}`;
    const listed = this.#entries.get(`${namespace} ${peerString}`)?.pod;
    const pod = listed ?? podsOfNode(name).find((one) => this.pods.has(`${namespace}/${one}`)) ?? name;
    return `${namespace}/${pod}`;
  }
}
