/** The names that users' scripts, values, queries and filters depend on, with their types, by category. */
export type Surface = Readonly<Record<string, Names>>;

/**
 * Types by name. A type lists its alternatives, as in `absent | string`; it is empty for a name without one. In the
 * categories `defaults of …` it is the default as JSON, and in `accepted by …` it lists the accepted samples.
 */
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

const listsSamples = (category: string): boolean => category.startsWith("accepted by ");

/** Each accepted sample as a name of its own, `NAME=SAMPLE`, so that an exception covers only that value. */
function namesOf(surface: Surface, category: string): Names {
  const names = surface[category] ?? {};
  if (!listsSamples(category)) return names;
  return Object.fromEntries(
    Object.entries(names).flatMap(([name, all]) => all.split(separator).map((one) => [`${name}=${one}`, ""])),
  );
}

/** The names of `released` that `current` lacks or has with an incompatible type, and its lost defaults and values. */
export function findBreaks(released: Surface, current: Surface): readonly Break[] {
  return Object.keys(released).flatMap((category) => {
    const kept = namesOf(current, category);
    return Object.entries(namesOf(released, category))
      .map(([name, was]) => ({ category, name, was, is: kept[name] }))
      .filter(({ was, is }) => is === undefined || !isCompatible(category, was, is));
  });
}

export function describeBreak({ category, name, was, is }: Break): string {
  if (listsSamples(category)) return `${category}: ${name} is no longer accepted`;
  return `${category}: ${name} ${is === undefined ? "is gone" : `was ${was}, and is ${is}`}`;
}
