import type { AgentStatus } from "../lib/contract/status/AgentStatus.ts";
import { defaultElectionTiming } from "../lib/kube/election/electionTiming.ts";
import { LeaderElector } from "../lib/kube/election/LeaderElector.ts";
import type { KubeApi } from "../lib/kube/KubeApi.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import type { Heartbeat } from "../lib/runtime/Heartbeat.ts";
import type { Log } from "../lib/runtime/Log.ts";
import { NestedAbort } from "../lib/runtime/NestedAbort.ts";
import { Notifier } from "../lib/runtime/Notifier.ts";
import type { Random } from "../lib/runtime/Random.ts";
import { runTasks, type Task } from "../lib/runtime/runTasks.ts";
import type { AgentSettings } from "./agentSettings.ts";
import { isPreferredCandidate, isViewRecent, mayLead } from "./candidacy.ts";
import type { PeerViewReader } from "./PeerView.ts";
import type { Publisher } from "./publish/Publisher.ts";

interface ElectionOptions {
  readonly settings: AgentSettings;
  readonly api: KubeApi;
  /** This agent's name in the Lease. */
  readonly identity: string;
  readonly view: Pick<PeerViewReader, "current" | "age">;
  /** Runs while this agent is the leader. */
  readonly lead: Publisher["lead"];
  /** Receives whether this agent leads, or undefined while it may not lead. */
  readonly onLeading: (leading: boolean | undefined) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly heartbeat: Heartbeat;
}

/** Milliseconds between two checks of this agent's eligibility. */
const recheckMs = 5_000;

/**
 * This agent's part in the election. It runs the LeaderElector while the agent is eligible: the agent may lead, and
 * its peer view is recent. Otherwise it leaves the Lease alone.
 */
export class Election {
  readonly #options: ElectionOptions;
  readonly #elector: LeaderElector;
  readonly #changed = new Notifier();
  #isRunning = false;
  #isCandidate = false;

  constructor(options: ElectionOptions) {
    const { onLeading, settings } = options;
    this.#options = options;
    this.#elector = new LeaderElector({
      ...options,
      timing: defaultElectionTiming,
      lease: { namespace: settings.peersNamespace, name: settings.peersLease },
      isCandidate: () => this.#isCandidate,
      onChange: ({ role }) => onLeading(role === "leading"),
    });
  }

  /** Runs until the signal aborts, and releases leadership before it rejects with the signal's reason. */
  async run(signal: AbortSignal): Promise<void> {
    const { log, onLeading, view } = this.#options;
    for (;;) {
      // An agent with a stale view reports false, so that the alert for a missing leader still fires.
      onLeading(this.#mayLead() ? false : undefined);
      await this.#waitUntilEligible(true, signal);
      this.#isRunning = true;
      onLeading(false);
      const stop = new NestedAbort(signal);
      const tasks: Readonly<Record<string, Task>> = {
        election: (inner) => this.#elector.run(inner),
        eligibility: async (inner) => {
          await this.#waitUntilEligible(false, inner);
          stop.abort();
        },
      };
      await runTasks(tasks, stop.signal);
      stop.release();
      signal.throwIfAborted();
      this.#isRunning = false;
      if (!isViewRecent(view.age()))
        log.warn(
          { event: "leader.failed" },
          "no candidate until it can read the validators again: it could not for three minutes",
        );
    }
  }

  /** Call this when the peer view changes. */
  notify(): void {
    const { settings, view } = this.#options;
    const { namespace, name } = settings.pod;
    this.#isCandidate = isPreferredCandidate({ namespace, pod: name }, view.current()?.peers);
    this.#changed.notify();
    this.#elector.notify();
  }

  leadership(): AgentStatus["leadership"] {
    return this.#isRunning ? this.#elector.leadership() : { role: "unknown" };
  }

  #mayLead(): boolean {
    return mayLead(this.#options.settings, this.#options.view.current());
  }

  /** Waits until this agent's eligibility is `wanted`. */
  async #waitUntilEligible(wanted: boolean, signal: AbortSignal): Promise<void> {
    const { clock, heartbeat, view } = this.#options;
    while ((this.#mayLead() && isViewRecent(view.age())) !== wanted) {
      // While the elector runs, it sends the heartbeats.
      if (wanted) heartbeat.beat();
      await this.#changed.wait(clock, recheckMs, signal);
    }
  }
}
