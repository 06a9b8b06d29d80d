import * as fc from "fast-check";

/** A manual `npm run test:long -- fuzz` generates 100,000 values per property. */
const numRuns = Number(process.env["FUZZ"] ?? 1_500);

/** Runs `check` on `numRuns * share` generated values. */
export function fuzz<T>(arbitrary: fc.Arbitrary<T>, check: (value: T) => void, share = 1): void {
  fc.assert(fc.property(arbitrary, check), { numRuns: Math.ceil(numRuns * share) });
}

type Json = fc.JsonValue;

const strange: fc.Arbitrary<Json> = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }),
  fc.constantFrom<Json[]>(
    null,
    "",
    0,
    -1,
    1e308,
    true,
    [],
    {},
    [null],
    { __proto__: null },
    "\u0000",
    "a".repeat(300),
  ),
);

function isContainer(value: unknown): value is Record<string, Json> | Json[] {
  return typeof value === "object" && value !== null;
}

/** Returns a copy in which the element at the path `walk` is replaced, removed or duplicated. */
function mutate(value: Json, walk: readonly number[], change: Json | undefined): Json {
  if (!isContainer(value) || walk.length === 0) return change ?? null;
  const copy = structuredClone(value);
  const keys = Object.keys(copy);
  const key = keys[(walk[0] ?? 0) % Math.max(1, keys.length)];
  if (key === undefined) return change ?? null;
  const target = copy as Record<string, Json>;
  const child = target[key] ?? null;
  if (walk.length > 1 && isContainer(child)) target[key] = mutate(child, walk.slice(1), change);
  else if (change !== undefined) target[key] = change;
  else if (Array.isArray(copy)) copy.push(structuredClone(child));
  else delete target[key];
  return copy;
}

/** Real documents, changed in one to three places. */
export function mutatedJson(seeds: readonly unknown[]): fc.Arbitrary<Json> {
  const changes = fc.array(
    fc.tuple(fc.array(fc.nat(30), { minLength: 1, maxLength: 9 }), fc.option(strange, { nil: undefined })),
    { minLength: 1, maxLength: 3 },
  );
  return fc
    .tuple(fc.constantFrom(...(seeds as Json[])), changes)
    .map(([seed, drawn]) => drawn.reduce<Json>((value, [walk, change]) => mutate(value, walk, change), seed));
}

type Edit = (text: string, at: number) => string;

const edits: readonly Edit[] = [
  (text, at) => text.slice(0, at),
  (text, at) => text.slice(at),
  (text, at) => text.slice(0, at) + text.slice(at + 1),
  (text, at) => text.slice(0, at) + text.slice(0, at),
  (text, at) => `${text.slice(0, at)}"${text.slice(at)}`,
  (text, at) => `${text.slice(0, at)}\u0000${text.slice(at)}`,
  (text, at) => `${text.slice(0, at)}\uFEFF${text.slice(at)}`,
  (text, at) => text.slice(0, at) + text.slice(at).replace(/\d+/, "1e999"),
  (text, at) => text.slice(0, at) + text.slice(at).replace(/"[^"]*"/, "null"),
];

/** Real texts, cut, duplicated or corrupted in one to three places. */
export function mutatedText(seeds: readonly string[]): fc.Arbitrary<string> {
  const changes = fc.array(fc.tuple(fc.constantFrom(...edits), fc.nat(100_000)), {
    minLength: 1,
    maxLength: 3,
  });
  return fc
    .tuple(fc.constantFrom(...seeds), changes)
    .map(([seed, drawn]) =>
      drawn.reduce((text, [edit, place]) => edit(text, text.length === 0 ? 0 : place % text.length), seed),
    );
}

/** JSON bodies: the seeds, mutated as text and as values, plus arbitrary JSON and strings. */
export function bodies(seeds: readonly string[]): fc.Arbitrary<string> {
  return fc.oneof(
    mutatedText(seeds),
    mutatedJson(seeds.map((seed) => JSON.parse(seed) as unknown)).map((value) => JSON.stringify(value)),
    fc.json(),
    fc.string(),
  );
}
