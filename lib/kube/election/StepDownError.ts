import { OperationalError } from "../../runtime/OperationalError.ts";

/** This candidate can't do the leader's work for now and should not try to lead for this long. */
export class StepDownError extends OperationalError {
  override readonly name: string = "StepDownError";
  readonly milliseconds: number;

  constructor(message: string, milliseconds: number, options?: ErrorOptions) {
    super(message, options);
    this.milliseconds = milliseconds;
  }
}
