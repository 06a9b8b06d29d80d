import { OperationalError } from "../../runtime/OperationalError.ts";

/** The leader's work throws this to release the Lease. The process does not try to lead again for `milliseconds`. */
export class StepDownError extends OperationalError {
  override readonly name: string = "StepDownError";
  readonly milliseconds: number;

  constructor(message: string, milliseconds: number, options?: ErrorOptions) {
    super(message, options);
    this.milliseconds = milliseconds;
  }
}
