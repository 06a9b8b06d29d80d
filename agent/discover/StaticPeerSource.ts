import type { AnyPeer } from "../../lib/contract/Peer.ts";
import { staticPeers, staticPeersKey } from "../../lib/contract/settings/staticPeers.ts";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";

/** The static peers of an agent that can read the chart's ConfigMap. */
export interface ChartPeers {
  /** Undefined if the agent uses its variable STATIC_PEERS. */
  readonly peers: readonly AnyPeer[] | undefined;
  /** Why the ConfigMap's content is not used, if it is invalid. */
  readonly problem?: string;
}

const none: ChartPeers = { peers: undefined };

/** Parses each version of the ConfigMap once. Invalid content changes nothing: a typo must not remove peers. */
export class StaticPeerSource {
  readonly #kind: ReturnType<typeof staticPeers>;
  readonly #own: readonly AnyPeer[];
  #object: ConfigMap | undefined;
  #current = none;

  /** `own` are the peers of a variable that a user may have set. They are kept in addition to the chart's. */
  constructor(loopbackPeers: boolean, own: readonly AnyPeer[]) {
    this.#own = own;
    this.#kind = staticPeers(loopbackPeers);
  }

  /** `object` is undefined if the ConfigMap is missing or forbidden, as under a chart before 0.2.0. */
  read(object: ConfigMap | undefined): ChartPeers {
    if (object !== this.#object) this.#current = object ? this.#parse(object) : none;
    this.#object = object;
    return this.#current;
  }

  #parse({ data, metadata: { namespace = "", name = "" } }: ConfigMap): ChartPeers {
    const text = data?.[staticPeersKey];
    const peers = text === undefined ? undefined : this.#kind.parse(text);
    if (peers) {
      const listed = new Set(peers.map(({ peerString }) => peerString));
      return { peers: [...peers, ...this.#own.filter(({ peerString }) => !listed.has(peerString))] };
    }
    const invalid = text?.split(/[,\n]/).find((entry) => !this.#kind.parse(entry));
    const fault =
      invalid === undefined
        ? `has no key ${staticPeersKey}`
        : `has the entry ${JSON.stringify(invalid.trim().slice(0, 80))}, and entries must be ${this.#kind.allowed}`;
    return { peers: this.#current.peers, problem: `ConfigMap ${namespace}/${name} ${fault}` };
  }
}
