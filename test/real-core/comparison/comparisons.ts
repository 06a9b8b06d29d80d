import type { Comparison } from "./Comparison.ts";
import { fullSlots } from "./scenarios/fullSlots.ts";
import { lostNode } from "./scenarios/lostNode.ts";
import { preferredByAddress } from "./scenarios/preferredByAddress.ts";
import { probe } from "./scenarios/probe.ts";
import { atRest, inboundFull, preferredOnly } from "./scenarios/restraint.ts";
import { rollingRestart } from "./scenarios/rollingRestart.ts";

/**
 * All comparisons, in the order in which their worlds start. The longest come first. Then come those in which a second
 * matters, so that they are measured while no other world starts.
 */
export const comparisons: readonly Comparison[] = [
  atRest,
  preferredOnly,
  inboundFull,
  rollingRestart,
  lostNode,
  fullSlots(3),
  fullSlots(8),
  preferredByAddress,
  probe,
];
