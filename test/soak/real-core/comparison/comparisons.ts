import type { Comparison } from "./Comparison.ts";
import { ownCall } from "./scenarios/call.ts";
import { fullSlots } from "./scenarios/fullSlots.ts";
import { lostNode } from "./scenarios/lostNode.ts";
import { besideNeighbors, fourOwn, outsideRestart } from "./scenarios/outsideQuorum.ts";
import { preferredByAddress } from "./scenarios/preferredByAddress.ts";
import { probe } from "./scenarios/probe.ts";
import { onlyRelay, preferredKey } from "./scenarios/relayedQuorum.ts";
import { atRest, inboundFull, preferredOnly } from "./scenarios/restraint.ts";
import { rollingRestart } from "./scenarios/rollingRestart.ts";

/**
 * All comparisons, in the order in which their networks start. The one that needs the most processor time has the
 * machine first. Then come the longest, and then those in which a second matters, so that they are measured while no
 * other network starts.
 */
export const comparisons: readonly Comparison[] = [
  besideNeighbors,
  atRest,
  preferredOnly,
  inboundFull,
  rollingRestart,
  lostNode,
  fullSlots(3),
  fullSlots(8),
  preferredByAddress,
  outsideRestart,
  fourOwn,
  onlyRelay,
  preferredKey,
  probe,
  ownCall,
];
