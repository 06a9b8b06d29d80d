import type { Leadership } from "../../lib/contract/status/AgentStatus.ts";
import { defaultElectionTiming, type ElectionTiming } from "../../lib/kube/election/electionTiming.ts";
import { type ElectionTerm, LeaderElector } from "../../lib/kube/election/LeaderElector.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { RecordedLog } from "./RecordedLog.ts";

export interface CandidateOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly identity: string;
  readonly random?: Random;
  readonly create?: boolean;
  readonly lease?: { readonly namespace: string; readonly name: string };
  readonly timing?: ElectionTiming;
  readonly isCandidate?: () => boolean;
  readonly heartbeat?: Heartbeat;
  readonly work?: (term: ElectionTerm, signal: AbortSignal) => Promise<void>;
}

/** An elector whose work waits until its signal aborts. It records leadership notifications. */
export class Candidate {
  readonly identity: string;
  readonly log = new RecordedLog();
  readonly reported: Leadership[] = [];
  readonly elector: LeaderElector;
  readonly epochs: number[] = [];
  /** True while the work's signal has not aborted. */
  acting = false;
  readonly #stop = new AbortController();
  #ended: Promise<void> | undefined;

  constructor(options: CandidateOptions) {
    const { api, clock, identity, create = false, work } = options;
    this.identity = identity;
    this.elector = new LeaderElector({
      api,
      clock,
      identity,
      create,
      log: this.log,
      random: options.random ?? { next: () => 0.5 },
      lease: options.lease ?? { namespace: "stellar-system", name: "stellar-peers" },
      timing: options.timing ?? defaultElectionTiming,
      ...(options.isCandidate ? { isCandidate: options.isCandidate } : {}),
      ...(options.heartbeat ? { heartbeat: options.heartbeat } : {}),
      onChange: (leadership) => this.reported.push(leadership),
      lead: async (term, signal) => {
        this.epochs.push(term.epoch);
        this.acting = true;
        signal.addEventListener("abort", () => (this.acting = false), { once: true });
        await (work ?? untilAborted)(term, signal);
      },
    });
  }

  start(): this {
    this.#ended = this.elector.run(this.#stop.signal);
    return this;
  }

  /** Stops the candidate and waits for it to finish. */
  async stop(): Promise<void> {
    this.#stop.abort(new Error("stopped by the test"));
    await this.#ended;
  }
}

function untilAborted(_term: ElectionTerm, signal: AbortSignal): Promise<void> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason as Error), { once: true });
  });
}
