import { ApiError } from "../../lib/kube/ApiError.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { SeededRandom } from "../time/SeededRandom.ts";
import { fairWeather, type Weather } from "./Weather.ts";

/** A certain fault for one kind: calls fail, calls hang, or only watches go silent. */
export type Trouble = "hang" | "silent" | ApiError;

/** Errors that the server returns without processing the request. */
const answers = [
  [500, "InternalError"],
  [503, "ServiceUnavailable"],
  [429, "TooManyRequests"],
  [504, "Timeout"],
  [401, "Unauthorized"],
  [403, "Forbidden"],
  [404, "NotFound"],
  [408, "Timeout"],
  [409, "Conflict"],
  [410, "Expired"],
  [502, "BadGateway"],
] as const;

/** The network path between one process and the API server. It decides which fault a call or an event meets. */
export class ApiLine {
  /** The faults that happen by chance. */
  weather: Weather;
  /** The faults that a test has set, by kind of object. */
  readonly troubles = new Map<string, Trouble>();
  readonly #clock: Clock;
  readonly #random: SeededRandom;

  constructor(clock: Clock, random: SeededRandom, weather: Weather) {
    this.weather = weather;
    this.#clock = clock;
    this.#random = random;
  }

  get clock(): Clock {
    return this.#clock;
  }

  /** The weather that applies to this kind of object. */
  weatherFor(kind: string): Weather {
    const { only = kind } = this.weather;
    return only === kind ? this.weather : fairWeather;
  }

  chance(probability: number): boolean {
    return this.#random.chance(probability);
  }

  integer(low: number, high: number): number {
    return this.#random.integer(low, high);
  }

  /** True if the call or watch in progress hangs. */
  hangs(kind: string): boolean {
    const { hangs, partition } = this.weatherFor(kind);
    return partition === "hung" || this.troubles.get(kind) === "hang" || this.#random.chance(hangs);
  }

  /** The error with which every call for this kind fails, if there is one. */
  refusal(kind: string): ApiError | undefined {
    const trouble = this.troubles.get(kind);
    if (trouble instanceof ApiError) return trouble;
    return this.weatherFor(kind).partition === "refused" ? this.broken() : undefined;
  }

  /** A random error response from the server. */
  error(): ApiError {
    const [status, reason] = this.#random.pick(answers);
    const retryAfter = status === 429 ? { retryAfter: 1000 * this.#random.integer(1, 5) } : {};
    return new ApiError({ status, reason, message: "simulated", ...retryAfter });
  }

  broken(): ApiError {
    return new ApiError({ status: 0, reason: "ConnectionFailed", message: "simulated" });
  }

  timeout(): ApiError {
    return new ApiError({ status: 0, reason: "Timeout", message: "simulated" });
  }

  /** Hangs until the caller times out. */
  async hang(milliseconds: number, signal: AbortSignal): Promise<never> {
    await this.#clock.sleep(Math.max(0, milliseconds), signal);
    throw this.timeout();
  }

  async travel(kind: string, signal: AbortSignal): Promise<void> {
    const { latency } = this.weatherFor(kind);
    if (latency !== undefined) await this.#clock.sleep(this.#random.integer(1, latency), signal);
  }

  /**
   * Delays a watch event. Events arrive in sequence, so each delay is capped to keep the total from reaching minutes.
   * Without latency they arrive in a burst, as in a rollout.
   */
  async follow(kind: string, signal: AbortSignal): Promise<void> {
    const { latency = 0 } = this.weatherFor(kind);
    if (latency > 0) await this.#clock.sleep(this.#random.integer(1, Math.min(1000, latency)), signal);
  }
}
