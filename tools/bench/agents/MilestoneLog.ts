import type { LogFields } from "../../../lib/runtime/Log.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";

/** A milestone that an agent of tools/bench/agents reports. */
export interface Milestone {
  /** Its pod. */
  readonly agent: string;
  /** The agent has its first view, sees a change, or becomes the leader. */
  readonly event: "discovery.synced" | "discovery.changed" | "leader.acquired";
}

/** An agent's log that also reports its milestones. */
export class MilestoneLog extends RecordedLog {
  readonly #agent: string;
  readonly #report: (milestone: Milestone) => void;

  constructor(agent: string, report: (milestone: Milestone) => void) {
    super();
    this.#agent = agent;
    this.#report = report;
  }

  override info(fields: LogFields, message: string): void {
    const { event } = fields;
    if (event === "discovery.synced" || event === "discovery.changed" || event === "leader.acquired")
      this.#report({ agent: this.#agent, event });
    super.info(fields, message);
  }
}
