/**
 * The golden pods in `golden/`. `pods/` has a few whole ones, and `cases.yaml` derives the others from them.
 * `UPDATE_GOLDEN=1` writes the two other files: `agents.yaml` has what injection adds to a plain pod in each mode, and
 * `outcomes.yaml` has each case's decision, and how its result differs from that.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { InjectionContext, InjectionDecision } from "../../../lib/inject/InjectionDecision.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { type ContextChanges, injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { applyOverlay, makeOverlay } from "./overlay.ts";
import { patchPod } from "./patchPod.ts";

interface Input {
  readonly name: string;
  readonly pod: unknown;
  readonly context: InjectionContext;
}

export interface GoldenCase extends Input {
  /** The recorded decision, without its patch. */
  readonly decision: unknown;
  /** The recorded pod after that decision. */
  readonly patched: unknown;
}

interface StatedCase extends ContextChanges {
  readonly base?: string;
  readonly pod?: unknown;
}

interface Outcome {
  readonly mode?: string;
  readonly differs?: unknown;
}

const root = join(import.meta.dirname, "golden");

const enabled = { name: "validators", labels: { "peer-discovery.stellar.org/injection": "enabled" } };

/** The case that stands for each mode. */
const plainCases = { container: "minimal-validator", native: "job-native" };

function read<T = unknown>(file: string): Readonly<Record<string, T>> {
  return parse(readFileSync(join(root, file), "utf8")) as Record<string, T>;
}

function readInputs(): readonly Input[] {
  return Object.entries(read<StatedCase>("cases.yaml")).map(
    ([name, { base = "minimal-validator", pod, ...changes }]) => ({
      name,
      pod: applyOverlay(read(`pods/${base}.yaml`), pod),
      context: injectionContext({ namespace: enabled, ...changes }),
    }),
  );
}

export function goldenCases(): readonly GoldenCase[] {
  const agents = read("agents.yaml");
  const outcomes = read<Outcome>("outcomes.yaml");
  return readInputs().map((input) => {
    const { differs, ...decision } = outcomes[input.name] ?? {};
    const plain = applyOverlay(input.pod, agents[decision.mode ?? ""]);
    return { ...input, decision, patched: applyOverlay(plain, differs) };
  });
}

let loaded: readonly GoldenCase[] | undefined;

export function goldenCase(name: string): GoldenCase {
  loaded ??= goldenCases();
  const found = loaded.find((each) => each.name === name);
  if (!found) throw new Error(`cases.yaml has no case ${name}`);
  return found;
}

export function withoutPatch(decision: InjectionDecision): Outcome {
  return Object.fromEntries(Object.entries(decision).filter(([key]) => key !== "patch"));
}

/** Records what the product makes of each case. */
export function updateGoldenCases(): void {
  const results = readInputs().map(({ context, name, pod }) => {
    const decision = planInjection(pod, context);
    return { name, pod, decision: withoutPatch(decision), patched: patchPod(pod, decision) };
  });
  const agents = new Map(
    Object.entries(plainCases).map(([mode, plain]) => {
      const { patched, pod } = results.find(({ name }) => name === plain) ?? {};
      return [mode, makeOverlay(pod, patched)];
    }),
  );
  const outcomes = new Map(
    results.map(({ decision, name, patched, pod }) => {
      const plain = applyOverlay(pod, agents.get(decision.mode ?? ""));
      return [name, { ...decision, differs: makeOverlay(plain, patched) }];
    }),
  );
  for (const [name, value] of Object.entries({ agents, outcomes }))
    writeFileSync(
      join(root, `${name}.yaml`),
      stringify(value, { lineWidth: 0, aliasDuplicateObjects: false }),
    );
}
