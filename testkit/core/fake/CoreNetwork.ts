import type { CoreModel } from "./CoreModel.ts";
import type { QuorumSet } from "./QuorumSets.ts";

/** An authenticated peer. */
export interface FakeConnection {
  readonly other: CoreModel;
  /** `ip:port`, as `/peers` shows it. */
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  /** Milliseconds of the clock's monotonic(). */
  readonly begunAt: number;
  readonly authenticatedAt: number;
  /** The peer vanished, and Core has not noticed. `/peers` does not show this. */
  readonly dead: boolean;
}

/** A connection whose handshake has not ended. */
export interface PendingConnection {
  /** `ip:port`; `ip:0` for a caller before its HELLO. */
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  readonly begunAt: number;
}

/** The flooded messages that a peer brought: those that were new to Core, and the others. */
export interface FloodCounts {
  readonly unique: number;
  readonly duplicate: number;
}

/** The network that a CoreModel belongs to. */
export interface CoreNetwork {
  add(core: CoreModel): void;
  started(core: CoreModel): void;
  stopped(core: CoreModel): void;
  /** Runs everything that is due by now. */
  settle(): void;
  /** Dials, as `/connect` does. There is no result: see connectionsOf. */
  connect(core: CoreModel, address: string): void;
  connectionsOf(core: CoreModel): readonly FakeConnection[];
  pendingOf(core: CoreModel): readonly PendingConnection[];
  /** What each authenticated peer has brought since it connected. */
  floodOf(core: CoreModel): ReadonlyMap<CoreModel, FloodCounts>;
  quorumSetOf(core: CoreModel): QuorumSet;
  /** Ends one connection. */
  disconnect(core: CoreModel, other: CoreModel): void;
}
