import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { DialRecord, ReloadRecord } from "../history/CoreAttempts.ts";
import type { Health } from "../observe/decideHealth.ts";
import type { DialAddress, FormerDial } from "../history/TenantDials.ts";

export interface StepInput {
  readonly setting: "auto" | "http" | "connect" | "off";
  readonly verdict: Health["verdict"];
  /** Number of planned peers. */
  readonly planned: number;
  /** One address of each planned peer without a connection or a pending handshake. */
  readonly missing: readonly DialAddress[];
  /** The mounted addresses on Core's network, joined into one text; undefined without a list. */
  readonly mounted: string | undefined;
  readonly attempts: { readonly reload: ReloadRecord; dial(peerString: string): DialRecord | undefined };
  /** Dials to addresses that tenants have left. */
  readonly former: readonly FormerDial[];
  readonly now: number;
}

/** One step to take on Core, or none. `dueIn` is the milliseconds until a step may be due, or Infinity. */
export type Step =
  | { readonly do: "reload"; readonly mounted: string }
  | { readonly do: "dial"; readonly peer: DialAddress }
  | { readonly do: "nothing"; readonly dueIn: number };

/** Maximum backoff in milliseconds while Core is not healthy and lacks half of its planned peers. */
const eagerRetry = 5_000;

/** Milliseconds until the peer may be dialed; 0 or less if it may be dialed now. */
function waitOf(peer: DialAddress, { verdict, planned, missing, attempts, now }: StepInput): number {
  const record = attempts.dial(peer.peerString);
  if (!record || peer.isFallback) return 0;
  const isInNeed = verdict === "able" && 2 * missing.length >= planned;
  return Math.min(record.nextAt, isInNeed ? record.lastAt + eagerRetry : Infinity) - now;
}

/**
 * When the address was last dialed. If it never was, the last dial to a former address of its tenant counts, so that
 * nobody gets ahead of others by changing addresses. Of several tenants, the one that waits longest counts.
 */
function lastDialOf({ peerString, tenants }: DialAddress, { attempts, former }: StepInput): number {
  const ofTenant = (tenant: string): number =>
    Math.max(-Infinity, ...former.filter((dial) => dial.tenants.includes(tenant)).map(({ at }) => at));
  return attempts.dial(peerString)?.lastAt ?? Math.min(...tenants.map(ofTenant));
}

/** Of several due peers, the one that was dialed longest ago: a slow Core has no time for all of them. */
function decideDial(input: StepInput): Step {
  const dueIn = Math.min(Infinity, ...input.missing.map((peer) => waitOf(peer, input)));
  if (dueIn > 0) return { do: "nothing", dueIn };
  const due = input.missing.filter((peer) => waitOf(peer, input) <= 0);
  const peer = due.reduce((first, other) =>
    lastDialOf(other, input) < lastDialOf(first, input) ? other : first,
  );
  return { do: "dial", peer };
}

function decideReload({ setting, verdict, mounted, attempts, now }: StepInput): Step {
  const { state, mounted: last, nextAt } = attempts.reload;
  const never: Step = { do: "nothing", dueIn: Infinity };
  if (verdict !== "healthy" || setting === "connect" || mounted === undefined) return never;
  if (setting === "auto" && state === "unsupported") return never;
  if (last !== mounted || (state !== "accepted" && now >= nextAt)) return { do: "reload", mounted };
  return state === "accepted" ? never : { do: "nothing", dueIn: nextAt - now };
}

/**
 * Decides the next step. After each step, everything is checked again.
 *
 * - No step if Core is waiting, or with the setting `off`.
 * - Dial missing peers when their backoff ends. Each peer has its own backoff, and the one that was dialed longest ago
 *   comes first, so none delays another. While Core is not healthy and lacks half of its planned peers, the backoff is
 *   at most 5 s, because the network may be split.
 * - If Core is healthy and no dial is due, ask for a config-reload: once per start of Core and per change of the
 *   mounted list, which such a Core reads. Failures are retried with backoff. After a 404, `http` also retries,
 *   `auto` waits for Core's next start. With `connect`, never reload.
 */
export function decideStep(input: StepInput): Step {
  if (input.setting === "off" || input.verdict === "waiting") return { do: "nothing", dueIn: Infinity };
  const dial = decideDial(input);
  if (dial.do !== "nothing") return dial;
  const reload = decideReload(input);
  if (reload.do !== "nothing") return reload;
  return { do: "nothing", dueIn: Math.min(dial.dueIn, reload.dueIn) };
}

export interface DelayInput {
  readonly step: Step;
  /** Why Core is not touched or not healthy; undefined if it is healthy. */
  readonly waitingFor: string | undefined;
  /** Consecutive checks with the same reason. */
  readonly streak: number;
  readonly peers: readonly PeerStatus[];
  /** Milliseconds since Core last received a request to act. */
  readonly sinceAction: number;
  /** Core has outbound peers that are not listed, and may replace a validator with another one. */
  readonly isCrowded?: boolean;
}

const pace = 100;

const steady = 30_000;

const waiting = 5_000;

const proving = 2_000;

/** Core begins to fill its outbound slots 2 s after its start, however long that took (OverlayManagerImpl::start). */
const starting = 1_000;

const startingReasons: ReadonlySet<string> = new Set(["unreachable", "booting"]);

/** Milliseconds of checks with the same reason before they slow down. Most Cores recover sooner. */
const patience = 60_000;

function waitDelay(waitingFor: string, { isCrowded = false, streak }: DelayInput): number {
  if (waitingFor === "proving") return proving;
  if (startingReasons.has(waitingFor)) return starting;
  // Out of sync, Core drops a random outbound peer each minute (OverlayManagerImpl::tick, v27.1.0).
  if (isCrowded) return waiting;
  return Math.min(steady, waiting * 1.5 ** Math.max(0, streak - patience / waiting));
}

/**
 * Milliseconds after which a requested handshake is normally complete: 0.2 s (19.0.1; 27.1.0: 0.05 s) plus a margin.
 */
const handshake = 225;

/** Milliseconds until the next check of a pending handshake. */
function settleDelay(sinceAction: number): number {
  if (sinceAction < handshake) return Math.max(pace, handshake - sinceAction);
  if (sinceAction < 2_000) return pace;
  return sinceAction < 10_000 ? 1_000 : waiting;
}

/**
 * Milliseconds until the next check if nothing else triggers one: 0.1 s after a step, and when a pending handshake
 * should be complete. Every second while Core starts. While it is not healthy, every 5 s; after a minute, checks slow
 * down to one every 30 s, unless other peers compete for its slots. Otherwise, after 30 s or when a retry is due.
 */
export function decideDelay(input: DelayInput): number {
  const { step, waitingFor, peers, sinceAction } = input;
  if (step.do !== "nothing") return pace;
  const settling = peers.some(({ planned, state }) => planned && (state === "asked" || state === "pending"));
  const delays = [steady, step.dueIn];
  if (settling) delays.push(settleDelay(sinceAction));
  if (waitingFor !== undefined) delays.push(waitDelay(waitingFor, input));
  return Math.max(pace, Math.min(...delays));
}
