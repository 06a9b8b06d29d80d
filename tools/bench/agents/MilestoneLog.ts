import type { LogFields } from "../../../lib/runtime/Log.ts";
import { RecordedLog } from "../../../test/lab/RecordedLog.ts";

/** What an agent of tools/bench/agents says. */
export interface AgentWord {
  /** Its pod. */
  readonly agent: string;
  /** It has its first picture, it sees another one, it leads. */
  readonly event: "discovery.synced" | "discovery.changed" | "leader.acquired";
}

/** An agent's log that tells of its milestones. */
export class ToldLog extends RecordedLog {
  readonly #agent: string;
  readonly #tell: (word: AgentWord) => void;

  constructor(agent: string, tell: (word: AgentWord) => void) {
    super();
    this.#agent = agent;
    this.#tell = tell;
  }

  override info(fields: LogFields, message: string): void {
    const { event } = fields;
    if (event === "discovery.synced" || event === "discovery.changed" || event === "leader.acquired")
      this.#tell({ agent: this.#agent, event });
    super.info(fields, message);
  }
}
