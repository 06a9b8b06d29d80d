import { OperationalError } from "./OperationalError.ts";

/** An answer or a watch event exceeds its limit of bytes or JSON values. */
export class AnswerTooLargeError extends OperationalError {
  override readonly name = "AnswerTooLargeError";
}
