const format = new Intl.NumberFormat("en-US", { minimumSignificantDigits: 2, maximumSignificantDigits: 2 });

/** Two significant digits. Runs on one machine differ by more than a third digit would show. */
export function digits(value: number): string {
  return value === 0 ? "0" : format.format(value);
}
