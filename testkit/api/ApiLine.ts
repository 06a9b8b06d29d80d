import { ApiError } from "../../lib/kube/ApiError.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { SeededRandom } from "../time/SeededRandom.ts";
import { fairWeather, type Weather } from "./Weather.ts";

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

/** The network path between one process and the API server. Its behavior can vary by kind of object. */
export class ApiLine {
  weather: Weather = fairWeather;
  readonly #clock: Clock;
  readonly #random: SeededRandom;

  constructor(clock: Clock, random: SeededRandom) {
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
    return partition === "hung" || this.#random.chance(hangs);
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

  /** Hangs until the caller times out. */
  async hang(milliseconds: number, signal: AbortSignal): Promise<never> {
    await this.#clock.sleep(Math.max(0, milliseconds), signal);
    throw new ApiError({ status: 0, reason: "Timeout", message: "simulated" });
  }

  async travel(kind: string, signal: AbortSignal): Promise<void> {
    await this.#clock.sleep(this.#random.integer(1, this.weatherFor(kind).latency), signal);
  }

  /**
   * Delays a watch event. Events arrive in sequence, so each delay is capped to keep the total from reaching minutes.
   * Without latency they arrive in a burst, as in a rollout.
   */
  async follow(kind: string, signal: AbortSignal): Promise<void> {
    const { latency } = this.weatherFor(kind);
    if (latency > 0) await this.#clock.sleep(this.#random.integer(1, Math.min(1000, latency)), signal);
  }
}
