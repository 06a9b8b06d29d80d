/** A fault to inject. Lasting faults have an `end`. */
export interface Fault {
  readonly what: string;
  /** Maximum duration in milliseconds, if it differs from the default. */
  readonly longest?: number;
  /** For a fault with delayed effects: the minimum milliseconds for which faults continue after it begins. */
  readonly needs?: number;
  readonly begin: () => void | Promise<void>;
  readonly end?: () => void | Promise<void>;
}
