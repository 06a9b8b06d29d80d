import type { ParseArgsOptionsConfig } from "node:util";

/** The options that size a run. Their defaults make the usual parts fit into about 18 minutes on two cores. */
export const sizeOptions = {
  rounds: { type: "string" },
  rest: { type: "string" },
  starts: { type: "string" },
  swaps: { type: "string" },
  validators: { type: "string" },
  count: { type: "string" },
  tries: { type: "string" },
  networks: { type: "string" },
  fleets: { type: "string" },
  lists: { type: "string" },
  changes: { type: "string" },
  churn: { type: "string" },
  writes: { type: "string" },
  namespaces: { type: "string" },
  load: { type: "string" },
} as const satisfies ParseArgsOptionsConfig;

type Given = { readonly [Name in keyof typeof sizeOptions | "before"]?: string } & {
  readonly all?: boolean;
};

/** Parses a positive whole number, or throws an error that names the option. */
export function readCount(option: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} takes whole numbers from 1, not "${text}"`);
  return Number(text);
}

/** Throws if an option has no valid number. */
export function readSettings(given: Given) {
  const one = (name: keyof typeof sizeOptions, usual: string): number =>
    readCount(name, given[name] ?? usual);
  const many = (name: keyof typeof sizeOptions, usual: string): readonly number[] =>
    (given[name] ?? usual).split(",").map((text) => readCount(name, text));
  return {
    rounds: one("rounds", "5"),
    restSeconds: one("rest", "30"),
    starts: one("starts", "9"),
    swaps: one("swaps", "10"),
    validators: one("validators", "100"),
    countSeconds: one("count", "10"),
    tries: one("tries", "8"),
    networks: many("networks", "3,20"),
    fleets: many("fleets", "300"),
    lists: many("lists", "3,300,3000"),
    changes: one("changes", "5"),
    churnSeconds: one("churn", "40"),
    writes: one("writes", "20"),
    namespaces: one("namespaces", "200"),
    loadSeconds: one("load", "3"),
    before: given.before,
    all: given.all === true,
  };
}

export type Settings = Readonly<ReturnType<typeof readSettings>>;
