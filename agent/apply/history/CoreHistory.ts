import type { DropReason } from "../../../lib/contract/status/statusCodes.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { CoreAttempts } from "./CoreAttempts.ts";
import { type BackoffNotice, DropBackoff } from "../slots/history/DropBackoff.ts";
import { Refusals } from "../slots/history/Refusals.ts";
import { TenantDials } from "../slots/history/TenantDials.ts";

/**
 * What the agent has asked of Core, and what came of it. The Applier owns it and hands it to each step. Steps that
 * only read it take a ReadonlyHistory. Times are in monotonic milliseconds.
 */
export class CoreHistory {
  readonly #onBackoff: (notice: BackoffNotice) => void;

  // A restart of Core resets these, because its configuration may have changed.
  readonly attempts: CoreAttempts;
  refusals = new Refusals();
  dropBackoff: DropBackoff;
  /** The node ids of Core's quorum set. The agent reads them only when it may have to make room. */
  quorumSet: ReadonlySet<string> | undefined;
  /** When the agent may ask for Core's count of refusals again after a failure. */
  nextSampleAt = -Infinity;

  // These outlast a restart.
  readonly tenantDials = new TenantDials();
  readonly dropCounts: Record<DropReason, number> = { dead: 0, room: 0 };
  /** When the agent may drop a node id as dead again. */
  readonly nextDeadDropAt = new Map<string, number>();
  passphrase: string | undefined;
  /** When Core last answered a dial or a config-reload. */
  lastStepAt = -Infinity;
  /** Why the last dial failed, and why the last config-reload did. Each lasts until its command works again. */
  dialError: string | undefined;
  reloadError: string | undefined;
  reloadFailingSince: number | undefined;

  constructor(random: Random, onBackoff: (notice: BackoffNotice) => void) {
    this.#onBackoff = onBackoff;
    this.attempts = new CoreAttempts(random);
    this.dropBackoff = new DropBackoff(onBackoff);
  }

  /** Records Core's start time. Returns true if Core restarted. */
  recordStart(startedOn: string): boolean {
    if (!this.attempts.recordStart(startedOn)) return false;
    this.refusals = new Refusals();
    this.dropBackoff = new DropBackoff(this.#onBackoff);
    this.quorumSet = undefined;
    this.nextSampleAt = -Infinity;
    return true;
  }
}

/** The history without the means to change it. */
export interface ReadonlyHistory extends Readonly<
  Pick<CoreHistory, "quorumSet" | "nextSampleAt" | "dialError" | "reloadError">
> {
  readonly attempts: Pick<CoreAttempts, "reload" | "dial" | "at" | "next">;
  readonly refusals: Pick<Refusals, "get">;
  readonly dropBackoff: Pick<DropBackoff, "of" | "isPreferred" | "isWaiting" | "isFollowing">;
  readonly tenantDials: Pick<TenantDials, "former">;
  readonly dropCounts: Readonly<Record<DropReason, number>>;
  readonly nextDeadDropAt: ReadonlyMap<string, number>;
}
