import {
  hasUnknownNetwork,
  knownPassphrases,
  networkOf,
  unknownNetwork,
} from "../../lib/contract/networks.ts";
import { parsePeerDocument } from "../../lib/contract/parsePeerDocument.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import type { PeerProbes } from "../core/PeerProbes.ts";
import type { Answer, Question } from "../core/Question.ts";
import type { PeerView } from "../PeerView.ts";
import type { StoredDocument } from "./readStoredDocument.ts";

type Stored = Pick<StoredDocument, "data" | "foreign">;

/** The names that networkOf gives private networks. */
const hashedName = /^custom-[0-9a-f]{16}$/;

/** A name applies to one validator at one address. */
function keyOf({ cluster = "", name, namespace, peerString }: Peer): string {
  return `${cluster}/${namespace}/${name} ${peerString}`;
}

/** The names in the stored list that a Core's answer could have given. An edited list proves nothing. */
function storedNames({ data, foreign }: Stored): ReadonlyMap<string, string> {
  const parsed = foreign ? undefined : parsePeerDocument(data);
  const listed = parsed?.ok === true ? parsed.document.peers : [];
  const named = listed.filter(({ network }) => knownPassphrases.has(network) || hashedName.test(network));
  return new Map(named.map((peer) => [keyOf(peer), peer.network]));
}

/**
 * The name of an entry's network, from the name that it had and its Core's answer. A Core that is silent keeps its
 * name. One that refused every passphrase loses its name only if that was among the `tried`: a former leader may have
 * known another passphrase.
 */
function decideName(before: string, answer: Answer, tried: readonly string[]): string {
  if (answer.passphrase !== undefined) return networkOf(answer.passphrase);
  return answer.isElsewhere && tried.includes(before) ? unknownNetwork : before;
}

/**
 * Names the networks that the cluster does not name, for one term. The leader asks each such Core for its own Core's
 * passphrase and for the public ones, and takes over the names in the stored list, so that a new leader writes nothing.
 * A private network therefore stays unnamed until one of its validators leads. Passphrases are never published.
 */
export class NetworkNames {
  readonly #probes: Pick<PeerProbes, "get" | "want">;
  #names: ReadonlyMap<string, string> = new Map();

  constructor(probes: Pick<PeerProbes, "get" | "want">) {
    this.#probes = probes;
  }

  /** The view's peers with the names that are known. `own`: the passphrase of this agent's Core. */
  name(
    { peers, podAddresses }: Pick<PeerView, "peers" | "podAddresses">,
    stored: Stored,
    own: string | undefined,
  ): readonly Peer[] {
    const unknown = new Map(peers.filter(hasUnknownNetwork).map((peer) => [peer, keyOf(peer)]));
    const passphrases = [...new Set([...(own === undefined ? [] : [own]), ...knownPassphrases.values()])];
    const tried = passphrases.map(networkOf);
    // The stored list may gain a name at any time, because a write of an earlier term can arrive late.
    const isAnyUnnamed = [...unknown.values()].some((key) => !this.#names.has(key));
    const before = isAnyUnnamed ? new Map([...storedNames(stored), ...this.#names]) : this.#names;
    const questions = [...unknown].map(([{ peerString }, validator]): Question => ({
      address: podAddresses?.get(peerString) ?? peerString,
      passphrases,
      validator,
    }));
    this.#probes.want("networks", questions);
    const names = new Map<string, string>();
    for (const question of questions) {
      const key = question.validator ?? "";
      const name = decideName(
        before.get(key) ?? unknownNetwork,
        this.#probes.get("networks", question),
        tried,
      );
      if (name !== unknownNetwork) names.set(key, name);
    }
    this.#names = names;
    if (unknown.size === 0) return peers;
    return peers.map((peer) => {
      const network = names.get(unknown.get(peer) ?? "");
      return network === undefined ? peer : { ...peer, network };
    });
  }
}
