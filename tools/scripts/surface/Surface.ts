/** The names that users' scripts, values, queries and filters depend on, with their types, by category. */
export type Surface = Readonly<Record<string, Names>>;

/** Types by name. A type lists its alternatives, as in `absent | string`; it is empty for a name without one. */
export type Names = Readonly<Record<string, string>>;

/** A released name that is gone, or has another type. */
export interface Break {
  readonly category: string;
  readonly name: string;
  readonly was: string;
  /** Undefined if the name is gone. */
  readonly is: string | undefined;
}

const separator = " | ";

export function typeOf(alternatives: Iterable<string>): string {
  return [...new Set(alternatives)].toSorted().join(separator);
}

/** Categories that users write, not read. */
const inputs: ReadonlySet<string> = new Set(["chart values", "flags"]);

/** An input may accept more types than it did, and an output may have fewer. */
function isCompatible(category: string, was: string, is: string): boolean {
  const [narrow, wide] = inputs.has(category) ? [was, is] : [is, was];
  const allowed = new Set(wide.split(separator));
  return narrow
    .split(separator)
    .every((one) => allowed.has(one) || (one === "integer" && allowed.has("number")));
}

/** The names of `released` that `current` lacks, or has with an incompatible type. */
export function findBreaks(released: Surface, current: Surface): readonly Break[] {
  return Object.entries(released).flatMap(([category, names]) =>
    Object.entries(names)
      .map(([name, was]) => ({ category, name, was, is: current[category]?.[name] }))
      .filter(({ was, is }) => is === undefined || !isCompatible(category, was, is)),
  );
}

export function describeBreak({ category, name, was, is }: Break): string {
  return `${category}: ${name} ${is === undefined ? "is gone" : `was ${was}, and is ${is}`}`;
}
