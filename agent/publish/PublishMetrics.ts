import type { WithholdReason } from "../../lib/contract/status/statusCodes.ts";

/** Metrics of publishing. */
export interface PublishMetrics {
  /** A document with this number of validators was written. */
  written(peers: number): void;
  /** Publishing stopped for this reason; called once each time it starts. */
  withheld(reason: WithholdReason): void;
  /** The current reason why nothing is published; undefined if there is none. Called repeatedly. */
  withholding(reason: WithholdReason | undefined): void;
  /** A read or write failed and will be retried. */
  failed(): void;
  /** Another client wrote between the read and the write. */
  conflict(): void;
  /** The server refused the document (403 or 422). */
  refused(): void;
  /** The agents' document replaced data of another writer. */
  restored(): void;
}
