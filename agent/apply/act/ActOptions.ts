import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { CoreApi } from "../../core/CoreApi.ts";
import type { PeerProbe } from "../../core/PeerProbe.ts";
import type { PodEvents } from "../../PodEvents.ts";
import type { ApplyMetrics } from "../ApplyMetrics.ts";

/** What a step needs to send its command to Core and to report the answer. */
export interface ActOptions {
  readonly core: CoreApi;
  readonly probe: Pick<PeerProbe, "call">;
  readonly clock: Clock;
  readonly log: Log;
  readonly settings: Pick<AgentSettings, "pod" | "coreUrl" | "corePeerPort">;
  readonly metrics: ApplyMetrics;
  readonly events?: Pick<PodEvents, "record">;
}
