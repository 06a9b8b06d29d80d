/**
 * The codes in an agent's `/status`, log and metrics. Each has a sentence, which is also its detail where there is
 * nothing more specific to say. docs/reference.md lists them all.
 */

/** Why a validator is not listed. */
export const omissionReasons = {
  "not-a-validator": "its type or its Service's label is not Validator",
  "namespace-not-enabled": "its namespace is not enabled",
  suspended: "its spec.suspended is true",
  "no-network": "it does not specify its network",
  "bad-network": "the name or passphrase of its network is too long",
  "no-service": "no Service shows its pod",
  "no-address": "no pod of its Service has an address yet",
  "no-peer-port": "its Service has no TCP port named peer or core-peer",
  "ipv6-only": "it has only IPv6 addresses, and Core needs IPv4",
  "hostname-only": "it has only a hostname, and the list needs an IPv4 address",
  terminating: "its pod is terminating",
  "no-external-ip": "advertise-address is external, and no load balancer in front of it has an address",
  "bad-advertise-address": "advertise-address is not pod, external, an IPv4 address or IPv4:port",
  "two-networks": "its pod is behind Services of two networks",
  "special-address": "its address is loopback, link-local, unspecified, multicast or broadcast",
  "list-full": "the list is full, and its namespace exceeds its share",
} as const;

export type OmissionReason = keyof typeof omissionReasons;

/** Why the leader does not publish. */
export const withholdReasons = {
  shrinking: "the list shrank by more than half; a second check must confirm it",
  "epoch-behind": "the ConfigMap's epoch is ahead of the Lease's",
  "other-writer": "another client keeps changing the ConfigMap; the list is restored at most every 30 s",
  "no-picture": "this agent has no current view of the validators",
  confined: "this agent may not read namespaces, and the list has validators of others than its own",
  "no-configmap": "the webhook has not created the ConfigMap yet",
} as const;

export type WithholdReason = keyof typeof withholdReasons;

/** Where the peers in use come from. */
export const peerSources = {
  picture: "the validators as this agent sees them in the API",
  file: "the mounted list",
  "last-picture": "the validators as this agent last saw them",
} as const;

export type PeerSource = keyof typeof peerSources;

/** Each completes "from the …". */
export const peerSourceNames: Readonly<Record<PeerSource, string>> = {
  picture: "API",
  file: "mounted list",
  "last-picture": "API's last answer",
};

/** Why the agent does not touch Core. */
export const waitingReasons = {
  "no-list": "there is no list of validators yet, neither from the API nor mounted",
  "network-ambiguous": "the list has this validator under two networks",
  "network-mismatch": "Core is on another network than its entry says",
  "network-unknown": "Core does not report its network",
  unreachable: "nothing answers at Core's HTTP port",
  "no-answer": "Core's /info fails or is unreadable",
  "no-peers-answer": "Core's /peers fails or is unreadable",
  booting: "Core is booting",
  stopping: "Core is stopping",
} as const;

export type WaitingReason = keyof typeof waitingReasons;

/** Why Core is not healthy, although its peers may be dialed. */
export const ableReasons = {
  isolated: "Core has no authenticated peer",
  "not-synced": "Core's state is not Synced!",
  "no-ledger": "Core has not closed a ledger yet",
  "ledger-old": "Core's last ledger is 15 s old or more",
  proving: "Core looks healthy; its next ledger must still close",
} as const;

export type AbleReason = keyof typeof ableReasons;

/** State of a possible peer of Core. */
export const peerStates = {
  connected: "authenticated, in either direction",
  pending: "the handshake is in progress",
  asked: "Core was asked to connect",
  unreached: "Core was asked more than once, or over 10 s ago, and is not connected",
  missing: "Core will be asked to connect",
  stale: "Core's connection is with a pod that the validator has left",
  unresolved: "its name has no address yet",
  self: "its address leads to this Core",
  "not-planned": "Core does not need it: others are connected",
} as const;

export type PeerState = keyof typeof peerStates;

/** Why a peer that answers on Core's network is not connected. */
export const refusalReasons = {
  "slots-full": "Core refuses it because its outbound slots are full",
  "preferred-only": "Core refuses it although it has a free outbound slot, as with PREFERRED_PEERS_ONLY",
  "remote-full":
    "the other Core refuses after the handshake: its inbound slots are full, or it has PREFERRED_PEERS_ONLY",
  "remote-stale":
    "the other Core refuses, probably because it still holds a dead connection to this validator's former pod; if there was none, it has no inbound slot for this one",
  "remote-refuses":
    "the other Core refuses: its inbound slots are full, it has PREFERRED_PEERS_ONLY, their clocks or versions differ, or one has banned the other",
  "stale-connection": "Core refuses it because it still holds a dead connection to its former pod",
  "shared-id": "Core refuses it because its former pod still runs with the same node id",
  unknown: "no connection lasts, and Core has not shown why",
} as const;

export type RefusalReason = keyof typeof refusalReasons;

/** What the operator can do about each refusal. */
const refusalCures: Readonly<Record<RefusalReason, string>> = {
  "slots-full": "add its key to PREFERRED_PEER_KEYS, or raise TARGET_PEER_CONNECTIONS",
  "preferred-only": "add its key to PREFERRED_PEER_KEYS",
  "remote-full":
    "on the other Core, add this validator's key to PREFERRED_PEER_KEYS, or raise MAX_ADDITIONAL_PEER_CONNECTIONS",
  "remote-stale":
    "wait a minute or two for it to time out; with agent.dropPeers dead or auto, the other agent drops it",
  "remote-refuses":
    "on the other Core, add this validator's key to PREFERRED_PEER_KEYS, or raise MAX_ADDITIONAL_PEER_CONNECTIONS; its log has the cause",
  "stale-connection": "wait a minute or two for it to time out, or set agent.dropPeers to dead or auto",
  "shared-id": "stop the former pod",
  unknown: "see the logs of both Cores; if slots are full, add each key to the other's PREFERRED_PEER_KEYS",
};

/** Core's own refusal hides the other side's. If drops did not help, a free slot may not be enough. */
export function cureFor(reason: RefusalReason, noDrop: string | undefined): string {
  const mayBeBoth = reason === "slots-full" && noDrop === "backoff";
  return mayBeBoth
    ? `${refusalCures[reason]}; if it is still refused, then ${refusalCures["remote-full"]}`
    : refusalCures[reason];
}

/** Why the agent drops a connection. */
export const dropReasons = {
  dead: "its validator answers from a new pod",
  room: "a validator needs its outbound slot",
  yield: "Core lacks its quorum, and needs the slot to dial for itself",
  undo: "Core needs the peer that had the slot before",
} as const;

export type DropReason = keyof typeof dropReasons;

/** Why the agent drops no connection for a refused peer. */
export const noDropReasons = {
  disabled: "agent.dropPeers does not allow it",
  foreign: "the peer is neither in this namespace nor in Core's quorum set",
  "foreign-slot": "other namespaces get one slot by a drop, and one drop in 30 minutes",
  searching: "Core is searching for its quorum, and the peer is not in its quorum set",
  needed: "ledgers stopped without the last peer that could go",
  "no-counts": "Core does not show which peers bring it messages",
  "no-quorum-set": "Core's quorum set can't be read",
  reserved: "half of the outbound slots, and at least one, stay with other peers",
  protected: "every outbound peer is listed, static, preferred or in Core's quorum set",
  waiting: "the other side, or an earlier drop, may still connect it",
  backoff: "earlier drops did not help",
} as const;

export type NoDropReason = keyof typeof noDropReasons;

/** Why Core has no planned peer although there should be some. */
export const noPeersReasons = {
  "none-answers": "the other validators' networks are unknown, and none of their Cores answers",
  "none-usable": "the addresses of the other validators lead to this Core, or can't belong to another host",
  "none-listed": "the other validators of its namespace are not listed",
} as const;

export type NoPeersReason = keyof typeof noPeersReasons;

/** Why a linked cluster's list is not current here. */
export const linkProblems = {
  "no-secret": "its Secret does not exist; run `kubectl stellar-peers link` and apply the output",
  "bad-secret": "its Secret can't be used",
  unreachable: "its API server can't be read",
  untrusted: "its API server's certificate is not from the link's certificate authority; link it again",
  refused: "it refuses the link's account; link it again",
  expired: "the link's token has expired; link it again",
  "no-list": "it has no list of validators",
  "bad-list": "its list is invalid",
  itself: "it is this cluster; delete the Secret",
  repeated: "another link leads to the same cluster; delete one of them",
} as const;

export type LinkProblem = keyof typeof linkProblems;
