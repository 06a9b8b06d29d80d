import type { CoreModel } from "./CoreModel.ts";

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
  /** The size of the Core's quorum set and its threshold. */
  quorumOf(core: CoreModel): { readonly members: number; readonly threshold: number };
  /** The keys in the Core's quorum set. */
  quorumKeysOf(core: CoreModel): readonly string[];
  /** Ends one connection. */
  disconnect(core: CoreModel, other: CoreModel): void;
}
