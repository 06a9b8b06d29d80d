import type { QuorumSet } from "../../lib/contract/QuorumSet.ts";
import type { CoreInfo } from "../../lib/contract/status/AgentStatus.ts";

/** A connection in `/peers`. */
export interface CorePeer {
  /**
   * `ip:port`. An inbound peer has the source IP of its packets, which differs from the listed one behind NAT. Its
   * port is the one it announces, and 0 before its HELLO (TCPPeer::accept and Peer::recvHello in src/overlay,
   * v27.1.0).
   */
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  readonly authenticated: boolean;
  /** Empty during the handshake: Core then reports only the address. */
  readonly id: string;
  /** The age of an authenticated connection, rounded down. */
  readonly ageSeconds?: number;
}

/** True for a connection that takes one of Core's outbound slots. */
export function isOutbound({ authenticated, direction }: CorePeer): boolean {
  return authenticated && direction === "outbound";
}

/** The answer to `/peers`. */
export interface CorePeers {
  /** Authenticated connections first, then pending handshakes. */
  readonly connections: readonly CorePeer[];
  /** Entries that could not be read and are missing from `connections`. */
  readonly unread: number;
}

/** The flooded messages, such as votes, that a connection has brought since it was made. */
export interface MessageCounts {
  /** Those that Core had from no other peer yet. */
  readonly unique: number;
  readonly duplicate: number;
}

/** Who Core is, and whom it trusts. */
export interface OwnQuorum {
  readonly nodeId: string;
  readonly set: QuorumSet;
  /** The node ids in the set and its inner sets. */
  readonly members: ReadonlySet<string>;
  /** The members that Core called missing or disagreeing when it was asked; absent if there were none. */
  readonly missing?: readonly string[];
}

/** Why Core gave no usable answer. */
export interface CoreFailure {
  readonly ok: false;
  readonly reason:
    /** Nothing listens. */
    | "refused"
    /** No answer within the deadline. */
    | "timeout"
    /** The connection broke. */
    | "broken"
    /** Core is still starting and answers no command yet. */
    | "booting"
    /** 404: this Core has no such command. */
    | "unknown-command"
    /** A status other than 200, such as a redirect. */
    | "status"
    /** More bytes than any Core sends. */
    | "too-large"
    /** An unexpected format: HTML, truncated JSON, or missing fields. */
    | "unreadable"
    /** `{"error": …}` or `{"exception": …}` with status 200. */
    | "error-answer";
  readonly detail: string;
}

export type CoreResult<T> = { readonly ok: true; readonly value: T } | CoreFailure;

/**
 * Core's admin HTTP. Requests are sent one at a time, because Core handles them on its main thread, where a slow
 * request stalls consensus. Answers are data or a CoreFailure; calls reject only with the signal's reason. Source:
 * recordings of 19.0.1 and 27.1.0; src/main/CommandHandler.cpp at v27.1.0.
 */
export interface CoreApi {
  info(signal: AbortSignal): Promise<CoreResult<CoreInfo>>;
  peers(signal: AbortSignal): Promise<CoreResult<CorePeers>>;
  /**
   * Success only means that Core took the request; check peers() for the result. Use numeric IPv4 only, because Core
   * resolves names on its main thread. Don't call this for a connected or pending peer: Core logs an error
   * (OverlayManagerImpl::connectToImpl, v27.1.0).
   */
  connect(ip: string, port: number, signal: AbortSignal): Promise<CoreResult<void>>;
  /** Ends the authenticated connection with this node id. It never bans. Fails if there is no such connection. */
  dropPeer(id: string, signal: AbortSignal): Promise<CoreResult<void>>;
  quorumSet(signal: AbortSignal): Promise<CoreResult<OwnQuorum>>;
  /** By the node id of each authenticated peer. */
  messageCounts(signal: AbortSignal): Promise<CoreResult<ReadonlyMap<string, MessageCounts>>>;
  /** How many outbound connections Core has refused since it started; see refusedOutboundMeter. */
  refusedOutbound(signal: AbortSignal): Promise<CoreResult<number>>;
  /** Fails with `unknown-command` on every released Core (up to 27.1). */
  configReload(signal: AbortSignal): Promise<CoreResult<void>>;
}
