import { Rendered } from "./renderStyled.ts";

export type CoreVersion = "19.0.1" | "27.1.0";

/** The differences between the answers of the versions. */
export interface CoreTraits {
  readonly build: string;
  /** LEDGER_PROTOCOL_VERSION. */
  readonly protocol: number;
  /** OVERLAY_PROTOCOL_VERSION, as `/peers` shows it for a peer. */
  readonly overlay: number;
  /** True if the age of genesis is the seconds since 1970, false if it is 0. */
  readonly genesisIsOld: boolean;
  /** The resolver's message for ports 0 and 99999. */
  readonly badPort: string;
  /** Every command answers "Core is booting" while it boots. */
  readonly refusesWhileBooting: boolean;
  /** `/info` lists nodes that may be dead. */
  readonly maybeDeadNodes: boolean;
  /** `/info?compact=false` lists the buckets. */
  readonly listsBuckets: boolean;
  /** Milliseconds: a peer's latency in `/peers` before the first measurement. */
  readonly unknownLatency: number;
  /** As rendered in an entry of `/peers`. */
  readonly flowControl: Rendered;
  /** Milliseconds from `Catching up` to `Synced!`. */
  readonly catchUp: number;
}

const local = { flood: 200 };
const depthInPeers = 4;

function flowControl(fields: Readonly<Record<string, unknown>>): Rendered {
  return new Rendered(fields, depthInPeers);
}

/** Source: the recordings. Catch-up times are those after an outage of 60 s (d_catchup). */
export const coreTraits: Readonly<Record<CoreVersion, CoreTraits>> = {
  "19.0.1": {
    build: "v19.0.1-dirty",
    protocol: 19,
    overlay: 21,
    genesisIsOld: true,
    badPort: "Success",
    refusesWhileBooting: false,
    maybeDeadNodes: false,
    listsBuckets: false,
    unknownLatency: 0,
    flowControl: flowControl({
      local_capacity: { ...local, reading: 200 },
      peer_capacity: 172,
      state: "enabled",
    }),
    catchUp: 4_300,
  },
  "27.1.0": {
    build: "v27.1.0-dirty",
    protocol: 27,
    overlay: 41,
    genesisIsOld: false,
    badPort: "port out of range",
    refusesWhileBooting: true,
    maybeDeadNodes: true,
    listsBuckets: true,
    unknownLatency: 86_400_000,
    flowControl: flowControl({
      local_capacity: { ...local, reading: 201 },
      local_capacity_bytes: { flood: 300_000 },
      peer_capacity: 178,
      peer_capacity_bytes: 291_008,
    }),
    catchUp: 2_000,
  },
};
