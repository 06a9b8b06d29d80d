import type { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import type { CoreOrigins } from "./CoreOrigins.ts";
import type { Peering } from "./Peering.ts";
import type { Rules } from "./Rules.ts";
import type { SimulatedCluster } from "./SimulatedCluster.ts";
import type { Trace } from "./Trace.ts";

/** The parts of a simulation that its invariants read, and where they report. */
export interface RuleContext {
  readonly time: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly peering: Peering;
  readonly origins: CoreOrigins;
  readonly rules: Rules;
  readonly trace: Trace;
}
