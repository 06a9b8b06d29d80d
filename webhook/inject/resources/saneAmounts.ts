import { parseQuantity } from "./Amounts.ts";

/** The amounts that make sense for an agent, which needs about 27 MiB and 3 millicores. */
export interface SaneAmounts {
  readonly least: string;
  readonly most: string;
  /** Units that the author of an implausible amount may have meant, the likeliest first. */
  readonly units: readonly string[];
}

/** Wide on purpose: they catch a wrong unit, which leaves the pod Pending or its agent unable to start. */
export const saneAmounts = {
  cpuRequest: { least: "0", most: "4", units: ["m"] },
  cpuLimit: { least: "0", most: "4", units: ["m"] },
  memoryRequest: { least: "1Mi", most: "16Gi", units: ["Mi", "Gi"] },
  memoryLimit: { least: "16Mi", most: "32Gi", units: ["Mi", "Gi"] },
} as const satisfies Readonly<Record<string, SaneAmounts>>;

/** A quantity whose number may be right. Go and JavaScript read this pattern alike. */
export const numberAndUnit = "^[0-9]+([.][0-9]+)?[A-Za-z]*$";

function isSane(quantity: string, { least, most }: SaneAmounts): boolean {
  const [low = 0, amount = 0, high = 0] = [least, quantity, most].map(parseQuantity);
  return amount >= low && amount <= high;
}

/** Follows "must be" in a message. */
export function describeSane({ least, most }: SaneAmounts): string {
  return least === "0" ? `at most ${most}` : `from ${least} to ${most}`;
}

export const slipConsequence = "The agent gets the default";

/** A sentence about a valid quantity that makes no sense for an agent; undefined for any other text. */
export function describeSlip(field: string, quantity: string, sane: SaneAmounts): string | undefined {
  if ((parseQuantity(quantity) ?? 0) <= 0 || isSane(quantity, sane)) return undefined;
  const number = new RegExp(numberAndUnit).test(quantity) ? quantity.replace(/[A-Za-z]*$/, "") : undefined;
  const meant = number && sane.units.map((unit) => number + unit).find((one) => isSane(one, sane));
  const hint = meant ? `; did you mean ${meant}?` : ".";
  return `${field} is "${quantity}", and must be ${describeSane(sane)}${hint}`;
}
