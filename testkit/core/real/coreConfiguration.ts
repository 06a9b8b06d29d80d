import { generateKeyPairSync } from "node:crypto";
import { encodeStrkey } from "../../../agent/core/strkey.ts";

export interface CoreIdentity {
  /** Common name, in logs and `/peers`. */
  readonly name: string;
  readonly seed: string;
  readonly publicKey: string;
}

export interface CoreConfiguration {
  readonly identity: CoreIdentity;
  /** The members of the quorum set. */
  readonly quorum: readonly CoreIdentity[];
  /** The percentage of the quorum set that must agree. Defaults to two thirds. Core's own default is 67. */
  readonly thresholdPercent?: number;
  /** A validator that must agree as well. `quorum` and `thresholdPercent` then describe an inner set beside it. */
  readonly outside?: CoreIdentity;
  readonly passphrase: string;
  readonly httpPort: number;
  readonly peerPort: number;
  /** The number of ledgers whose consensus Core can send to peers. Defaults to 100. Core's own default is 12. */
  readonly remembers?: number;
  /** Outbound connections that it keeps; Core's own default is 8. */
  readonly outboundSlots?: number;
  /** Addresses that it dials by itself. */
  readonly knownPeers?: readonly string[];
  /** The public keys of peers that Core drops other connections for. */
  readonly preferredKeys?: readonly string[];
  /** The addresses of peers that Core dials first, and drops other connections for. */
  readonly preferredPeers?: readonly string[];
  /** Refuses all peers that are not preferred. */
  readonly preferredOnly?: boolean;
  /** Inbound connections that it accepts; Core's own default is eight for each outbound one. */
  readonly inboundSlots?: number;
  /** Follows the quorum and relays its messages, but does not vote. */
  readonly watcher?: boolean;
  /** Runs with `--wait-for-consensus`: it does not vote before it has seen the network close a ledger. */
  readonly waitsForConsensus?: boolean;
  /** Serves the admin HTTP on all addresses. Only for a Core in a private network namespace. */
  readonly publicHttp?: boolean;
}

/**
 * Renders stellar-core.cfg for a validator on a private network, with no known peers by default. The history archive
 * that Core requires is only a placeholder. A late Core catches up from the ledgers that its peers remember, about
 * eight minutes' worth by default.
 */
export function coreConfiguration(configuration: CoreConfiguration): string {
  const { identity, passphrase, httpPort, peerPort } = configuration;
  const { remembers = 100 } = configuration;
  const { knownPeers = [], publicHttp = false, watcher = false } = configuration;
  const optional = Object.entries({
    TARGET_PEER_CONNECTIONS: configuration.outboundSlots,
    MAX_ADDITIONAL_PEER_CONNECTIONS: configuration.inboundSlots,
    PREFERRED_PEER_KEYS: configuration.preferredKeys,
    PREFERRED_PEERS: configuration.preferredPeers,
    PREFERRED_PEERS_ONLY: configuration.preferredOnly,
  }).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${JSON.stringify(value)}\n`));
  return `HTTP_PORT=${httpPort}
PUBLIC_HTTP_PORT=${publicHttp}
PEER_PORT=${peerPort}
NETWORK_PASSPHRASE="${passphrase}"
NODE_SEED="${identity.seed} ${identity.name}"
NODE_IS_VALIDATOR=${!watcher}
NODE_HOME_DOMAIN=""
DATABASE="sqlite3://stellar.db"
LOG_FILE_PATH=""
BUCKET_DIR_PATH="buckets"
NTP_DRIFT_CHECK_SERVER=""
UNSAFE_QUORUM=true
FAILURE_SAFETY=0
MAX_SLOTS_TO_REMEMBER=${remembers}
KNOWN_PEERS=${JSON.stringify(knownPeers)}
${optional.join("")}
${quorumSet(configuration)}
[HISTORY.none]
get="cp /nonexistent/{0} {1}"
`;
}

function quorumSet({ identity, outside, quorum, thresholdPercent = 66 }: CoreConfiguration): string {
  const table = (title: string, percent: number, members: readonly CoreIdentity[]): string => {
    const validators = members.map(({ name, publicKey }) =>
      publicKey === identity.publicKey ? `"$${name}"` : `"${publicKey} ${name}"`,
    );
    return `[${title}]\nTHRESHOLD_PERCENT=${percent}\nVALIDATORS=[${validators.join(", ")}]\n`;
  };
  if (!outside) return table("QUORUM_SET", thresholdPercent, quorum);
  return `${table("QUORUM_SET", 100, [outside])}\n${table("QUORUM_SET.own", thresholdPercent, quorum)}`;
}

/** Generates a key pair, as `stellar-core gen-seed` does. */
export function makeCoreIdentity(name: string): CoreIdentity {
  const { privateKey } = generateKeyPairSync("ed25519");
  const { d = "", x = "" } = privateKey.export({ format: "jwk" });
  return {
    name,
    seed: encodeStrkey("seed", Buffer.from(d, "base64url")),
    publicKey: encodeStrkey("publicKey", Buffer.from(x, "base64url")),
  };
}
