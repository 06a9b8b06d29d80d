import type { Comparison } from "./Comparison.ts";
import { thinRing, twoHalves } from "./scenarios/absentMember.ts";
import { ownCall } from "./scenarios/call.ts";
import { fullSlots } from "./scenarios/fullSlots.ts";
import { lostNode } from "./scenarios/lostNode.ts";
import { besideNeighbors, fourOwn, outsideRestart } from "./scenarios/outsideQuorum.ts";
import { preferredByAddress } from "./scenarios/preferredByAddress.ts";
import { probe } from "./scenarios/probe.ts";
import { onlyRelay, preferredKey } from "./scenarios/relayedQuorum.ts";
import { atRest, inboundFull, preferredOnly, takenSlots } from "./scenarios/restraint.ts";
import { rollingRestart } from "./scenarios/rollingRestart.ts";

/**
 * All comparisons, in the order in which their networks start. Those that need the most processor time have the machine
 * first. Then come the longest, and the short ones run beside them.
 */
export const comparisons: readonly Comparison[] = [
  twoHalves,
  thinRing,
  onlyRelay,
  fullSlots(3),
  fullSlots(8),
  besideNeighbors,
  atRest,
  preferredOnly,
  inboundFull,
  preferredByAddress,
  rollingRestart,
  lostNode,
  outsideRestart,
  fourOwn,
  preferredKey,
  takenSlots,
  probe,
  ownCall,
];
