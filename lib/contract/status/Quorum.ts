import type { Count } from "./Count.ts";

/**
 * Phases of a ballot. `unknown`: Core has sent none for this ledger. `expired`: it no longer has the quorum set.
 * Source: BallotProtocol::getJsonQuorumInfo in src/scp, v27.1.0.
 */
const phases = ["PREPARE", "CONFIRM", "EXTERNALIZE", "expired", "unknown"] as const;

/**
 * How the validators of Core's quorum set took part in a recent ledger, as `/info` reports it. Core repeats the figures
 * of its last ledger after it has lost the quorum (recorded, 19.0.1), so they count only while Core is healthy. What
 * Core does not report is absent.
 */
export interface Quorum {
  readonly agree?: Count;
  readonly missing?: Count;
  readonly delayed?: Count;
  readonly disagree?: Count;
  /**
   * How many of the others must fail to stop this Core. It is also 0 if they can't stop it, as in a network of one
   * (recorded), and in the phase `unknown`.
   */
  readonly failAt?: Count;
  readonly phase?: (typeof phases)[number];
}

const counts = ["agree", "missing", "delayed", "disagree", "failAt"] as const;

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Reads each field separately and omits invalid ones. Undefined if none is valid. */
export function readQuorum(value: unknown): Quorum | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const phase = phases.find((one) => one === fields["phase"]);
  const quorum: { -readonly [Name in keyof Quorum]: Quorum[Name] } = {};
  for (const name of counts) if (isCount(fields[name])) quorum[name] = fields[name];
  if (phase) quorum.phase = phase;
  return Object.keys(quorum).length === 0 ? undefined : quorum;
}

/** The size of the quorum set, as far as it is known. */
export function countQuorumSet({ agree = 0, missing = 0, delayed = 0, disagree = 0 }: Quorum): number {
  return agree + missing + delayed + disagree;
}

/** True if a healthy Core stops once one more validator fails. Other phases say too little. */
export function isAtRisk({ failAt, phase }: Quorum): boolean {
  return phase === "EXTERNALIZE" && failAt === 1;
}
