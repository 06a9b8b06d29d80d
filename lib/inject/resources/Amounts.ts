const factors: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  "": 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

const pattern = /^([+-]?(?:\d+(?:\.\d*)?|\.\d+))(?:([eE][+-]?\d{1,3})|([numkMGTPE]|[KMGTPE]i)?)$/;

/**
 * Parses a quantity in Kubernetes's notation (apimachinery v1.37, api/resource) into cores or bytes; undefined if it is
 * invalid. A double is precise enough to compare requests with limits.
 */
export function parseQuantity(text: string): number | undefined {
  const match = pattern.exec(text);
  if (!match) return undefined;
  const value = Number(`${match[1] ?? ""}${match[2] ?? ""}`) * (factors[match[3] ?? ""] ?? Number.NaN);
  return Number.isFinite(value) ? value : undefined;
}

/** Amounts by resource name, as integers: billionths of a core, thousandths of a byte or of anything else. */
export type Amounts = Readonly<Record<string, number>>;

function scaleOf(resource: string): number {
  return resource === "cpu" ? 1e9 : 1e3;
}

/** Reads a quantity; a missing or invalid one counts as 0. */
export function readAmount(resource: string, quantity: unknown): number {
  const value = typeof quantity === "string" || typeof quantity === "number" ? String(quantity) : "0";
  return Math.round((parseQuantity(value) ?? 0) * scaleOf(resource));
}

/** Reads a map of quantities, or only these `names` of it. A null counts as 0, as in Kubernetes. */
export function readAmounts(quantities: unknown, names?: ReadonlySet<string>): Amounts {
  if (typeof quantities !== "object" || quantities === null) return {};
  const amounts: Record<string, number> = {};
  for (const [name, quantity] of Object.entries(quantities))
    if (names?.has(name) ?? true) amounts[name] = readAmount(name, quantity);
  return amounts;
}

const units = [
  ["Gi", 2 ** 30],
  ["Mi", 2 ** 20],
  ["Ki", 2 ** 10],
] as const;

/** Writes an amount in Kubernetes's notation, rounded up to a thousandth of a core or to a byte. */
export function formatAmount(resource: string, amount: number): string {
  if (amount === 0) return "0";
  if (resource === "cpu") return `${Math.ceil(amount / 1e6)}m`;
  const whole = Math.ceil(amount / 1e3);
  const unit = units.find(([, size]) => whole % size === 0);
  return unit ? `${whole / unit[1]}${unit[0]}` : String(whole);
}

/** Sums up by name. */
export function addAmounts(a: Amounts, b: Amounts): Amounts {
  const sum: Record<string, number> = { ...a };
  for (const [name, amount] of Object.entries(b)) sum[name] = (sum[name] ?? 0) + amount;
  return sum;
}
