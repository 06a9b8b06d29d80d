import { parseQuantity } from "./Amounts.ts";

/** The amounts that make sense for an agent, which needs about 27 MiB and 3 millicores. */
export interface SaneAmounts {
  readonly least: string;
  /** Absent for a limit: a high one reserves nothing. */
  readonly most?: string;
  /** Units that the author of an implausible amount may have meant, the likeliest first. */
  readonly units: readonly string[];
}

/** Wide on purpose: they catch a wrong unit, which leaves the pod Pending or its agent unable to start. */
export const saneAmounts = {
  cpuRequest: { least: "0", most: "4", units: ["m"] },
  cpuLimit: { least: "0", units: ["m"] },
  memoryRequest: { least: "1Mi", most: "16Gi", units: ["Mi", "Gi"] },
  memoryLimit: { least: "16Mi", units: ["Mi", "Gi"] },
} as const satisfies Readonly<Record<string, SaneAmounts>>;

/**
 * In a Guaranteed pod a limit is also the request. Above these amounts it is a wrong unit, such as 200 for 200m, and
 * would leave the validator Pending.
 */
export const mostReserved = { cpu: "32", memory: "64Gi" } as const;

export function isReservable(limit: string, resource: keyof typeof mostReserved): boolean {
  return isSane(limit, { least: "0", most: mostReserved[resource], units: [] });
}

/** Follows the amount in the warning about a limit that is not reservable. */
export function describeUnreservable(resource: keyof typeof mostReserved): string {
  return `, and must be at most ${mostReserved[resource]} in a Guaranteed pod, which also requests it. ${slipConsequence}`;
}

/** A quantity whose number may be right. Go and JavaScript read this pattern alike. */
export const numberAndUnit = "^[0-9]+([.][0-9]+)?[A-Za-z]*$";

function isSane(quantity: string, { least, most }: SaneAmounts): boolean {
  const [low = 0, amount = 0, high = Infinity] = [least, quantity, most ?? ""].map(parseQuantity);
  return amount >= low && amount <= high;
}

/** Follows "must be" in a message. */
export function describeSane({ least, most }: SaneAmounts): string {
  if (most === undefined) return `at least ${least}`;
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
