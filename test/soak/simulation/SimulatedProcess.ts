import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { LogFields } from "../../../lib/runtime/Log.ts";
import type { ApiLine } from "../../../testkit/api/ApiLine.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import type { Reads } from "../../../testkit/api/InterceptedApi.ts";
import { ProcessClock } from "../../../testkit/time/ProcessClock.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import type { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { type Trace, TraceLog } from "./Trace.ts";
import { fairWeather, type Weather } from "../../../testkit/api/Weather.ts";

export interface SimulatedProcessOptions {
  readonly name: string;
  readonly time: VirtualClock;
  readonly random: SeededRandom;
  readonly trace: Trace;
  /** The API server, as this caller sees it. */
  readonly api: KubeApi;
  /** The server's state `milliseconds` ago. */
  readonly past: (milliseconds: number) => Reads;
  readonly speed: number;
  readonly wallOffset: number;
  readonly weather?: Weather;
  /** Called for each log line above debug level. */
  readonly onLine?: (fields: LogFields) => void;
  /** Called when the main loop exits unexpectedly. */
  readonly onCrash: (error: unknown) => void;
}

/** The common parts of a simulated process: clock, API connection, log and shutdown. */
export class SimulatedProcess {
  readonly name: string;
  readonly clock: ProcessClock;
  readonly line: ApiLine;
  readonly api: FaultyApi<KubeApi>;
  readonly log: TraceLog;
  /** True time of its first view of the validators. */
  syncedAt = Infinity;
  /** When it last logged that it has undone a drop. */
  undoReportedAt = -Infinity;
  /** The addresses that its peer view has shown, each with the true time at which it first did. */
  readonly seen = new Map<string, number>();
  /** True once it has logged a failed API request for validators. */
  hasFailed = false;
  /** True time. */
  readonly startedAt: number;
  readonly #options: SimulatedProcessOptions;
  readonly #ending = new AbortController();
  #alive = true;

  constructor(options: SimulatedProcessOptions) {
    const { api, name, past, random, speed, time, trace, wallOffset, weather = fairWeather } = options;
    const { onLine = () => undefined } = options;
    this.#options = options;
    this.name = name;
    this.startedAt = time.monotonic();
    this.clock = new ProcessClock(time, { speed, wallOffset });
    this.log = new TraceLog(trace, name, onLine);
    const later = (milliseconds: number, action: () => void): void => void time.after(milliseconds, action);
    this.api = new FaultyApi(this.clock, api, { weather, random, past, later, recordsCalls: false });
    this.line = this.api.line;
  }

  get alive(): boolean {
    return this.#alive;
  }

  /** True if the process is alive, not paused and not terminating. */
  get active(): boolean {
    return this.#alive && !this.clock.paused && !this.#ending.signal.aborted;
  }

  run(main: (signal: AbortSignal) => Promise<void>): void {
    const { signal } = this.#ending;
    const end = (error: unknown): void => {
      if (!this.#alive) return;
      this.kill();
      if (!signal.aborted) this.#options.onCrash(error);
    };
    main(signal).then(() => end(new Error("it ended unasked")), end);
  }

  /** SIGTERM: the process shuts down gracefully, which takes time. */
  terminate(): void {
    this.clock.whenRunning(() => this.#ending.abort(new Error("asked to end")));
  }

  /** SIGKILL: the process stops immediately. */
  kill(): void {
    this.#alive = false;
    this.clock.kill();
    this.api.close();
  }
}
