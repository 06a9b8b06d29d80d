import type { Comparison } from "./Comparison.ts";
import { fullSlots } from "./scenarios/fullSlots.ts";
import { lostNode } from "./scenarios/lostNode.ts";
import { preferredByAddress } from "./scenarios/preferredByAddress.ts";
import { probe } from "./scenarios/probe.ts";
import { atRest, inboundFull, preferredOnly } from "./scenarios/restraint.ts";
import { rollingRestart } from "./scenarios/rollingRestart.ts";

/** All comparisons, in the order in which their worlds start: the longest first. */
export const comparisons: readonly Comparison[] = [
  atRest,
  preferredOnly,
  inboundFull,
  fullSlots(3),
  fullSlots(8),
  preferredByAddress,
  rollingRestart,
  lostNode,
  probe,
];
