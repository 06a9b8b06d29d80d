import { OperationalError } from "../../runtime/OperationalError.ts";

/** The abort reason of a term's signal. */
export class TermEndedError extends OperationalError {
  override readonly name = "TermEndedError";
}

/** Why a term of leadership ended. */
export type TermEnd =
  /** The elector was asked to stop. */
  | { readonly reason: "asked" }
  /** The elector was asked to stop, but the work did not end in time. */
  | { readonly reason: "abandoned" }
  /** No renewal was confirmed within renewDeadline. */
  | { readonly reason: "overdue" }
  /** The Lease was deleted, or its epoch was edited. */
  | { readonly reason: "missing" | "edited" }
  /** Another candidate holds the Lease. An empty holder means that someone freed it. */
  | { readonly reason: "taken"; readonly holder: string }
  /** The work ended without being asked to. */
  | { readonly reason: "finished" }
  /** The work failed. */
  | { readonly reason: "failed"; readonly error: unknown };
