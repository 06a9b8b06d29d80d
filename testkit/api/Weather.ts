import type { SeededRandom } from "../time/SeededRandom.ts";

/** The current state of one process's connection to the API server. Probabilities are per call or event. */
export interface Weather {
  /** No call gets through: refused at once, or hung until its deadline. */
  readonly partition: "none" | "refused" | "hung";
  /** Affects only calls and watches for this kind of object. */
  readonly only?: string;
  /** The server returns an error without processing the request. */
  readonly errors: number;
  /** A write succeeds, but its response is lost. */
  readonly lostAnswers: number;
  /** A write takes effect long after its caller gave up, regardless of what happened to the caller. */
  readonly lateWrites: number;
  /** A read returns data that is seconds old. */
  readonly staleReads: number;
  /** A call hangs, or a watch goes silent. */
  readonly hangs: number;
  /** A watch that breaks at an event. */
  readonly breaks: number;
  /** A watch that ends with 410 at an event. */
  readonly expiries: number;
  /** An event that comes twice. */
  readonly repeats: number;
  /** Maximum message latency, in milliseconds. Calls take at least 1 ms, or no time at all if it is absent. */
  readonly latency?: number;
}

/** Nothing goes wrong, and no time passes. */
export const perfectWeather: Weather = {
  partition: "none",
  errors: 0,
  lostAnswers: 0,
  lateWrites: 0,
  staleReads: 0,
  hangs: 0,
  breaks: 0,
  expiries: 0,
  repeats: 0,
};

/** Nothing goes wrong; a message takes up to 20 ms. */
export const fairWeather: Weather = { ...perfectWeather, latency: 20 };

const all: Weather = {
  ...fairWeather,
  errors: 0.2,
  lostAnswers: 0.2,
  lateWrites: 0.1,
  staleReads: 0.2,
  hangs: 0.1,
  breaks: 0.2,
  expiries: 0.1,
  latency: 8_000,
};

const kinds: readonly Weather[] = [
  { ...fairWeather, partition: "refused" },
  { ...fairWeather, partition: "hung" },
  { ...fairWeather, errors: 0.5, lostAnswers: 0.3 },
  { ...fairWeather, breaks: 0.3, expiries: 0.2, repeats: 0.3 },
  { ...fairWeather, hangs: 0.3, latency: 500 },
  { ...fairWeather, lateWrites: 0.5, lostAnswers: 0.2 },
  { ...fairWeather, staleReads: 0.7, breaks: 0.3, expiries: 0.3 },
  all,
];

/** Kinds that a fault can be limited to, as when permissions are revoked or the server can't serve a resource. */
const objects = ["StellarNode", "EndpointSlice", "Namespace", "ConfigMap", "Lease"];

export function drawFoulWeather(random: SeededRandom): Weather {
  const weather = random.pick(kinds);
  return random.chance(0.3) ? { ...weather, only: random.pick(objects) } : weather;
}
