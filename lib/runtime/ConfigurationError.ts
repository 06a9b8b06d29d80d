import { OperationalError } from "./OperationalError.ts";

/** The settings are invalid. `problems` has a sentence for each problem. */
export class ConfigurationError extends OperationalError {
  override readonly name = "ConfigurationError";
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(problems.join("; "));
    this.problems = problems;
  }
}
