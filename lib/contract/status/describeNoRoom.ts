import type { NoRoom } from "./AgentStatus.ts";
import { noDropReasons } from "./statusCodes.ts";

/** As part of a sentence, for the agent's log and for `status`. */
export function describeNoRoom({ limit, noDrop, validators }: NoRoom): string {
  return `Core lacks its quorum and dials nobody: it stops at ${limit} outbound peers, and has ${validators} with listed validators; the agent yields no slot, because ${noDropReasons[noDrop]}`;
}
