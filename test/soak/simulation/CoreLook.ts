import type { CoreModel, FakeConnection } from "../../../testkit/core/fake/CoreModel.ts";

/** The truth about a Core at the moment when its agent read its peers. Rules judge the agent's next step by it. */
export interface CoreLook {
  readonly at: number;
  readonly startedOn: string;
  readonly connections: readonly FakeConnection[];
  /** The state that `/info` had just shown. */
  readonly state: string;
  /** `/info` had just shown a ledger that closed since Core's start, and less than 10 s before. */
  readonly isClosing: boolean;
}

export function lookAt(core: CoreModel): CoreLook {
  const { clock, network } = core.options;
  const {
    state = "",
    ledgerAgeSeconds = Infinity,
    at = 0,
  } = core.requests.findLast(({ target }) => target === "/info") ?? {};
  const closedAt = at - (ledgerAgeSeconds + 1) * 1_000;
  const isRecent = ledgerAgeSeconds < 10 && closedAt >= (core.tracking?.startedAt ?? Infinity);
  return {
    at: clock.monotonic(),
    startedOn: core.startedOn,
    connections: network.connectionsOf(core),
    state,
    isClosing: state === "Synced!" && isRecent && core.tracking?.closes === true,
  };
}

export function outboundOf(connections: readonly FakeConnection[]): readonly FakeConnection[] {
  return connections.filter(({ direction }) => direction === "outbound");
}

/** Core dials by itself while it has fewer outbound peers: three, until a peer has called. */
export function effectiveLimit(slots: number, connections: readonly FakeConnection[]): number {
  return connections.some(({ direction }) => direction === "inbound") ? slots : Math.min(3, slots);
}
