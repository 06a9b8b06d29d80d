import type { Finding } from "./Finding.ts";
import { findingCodes } from "./findingCodes.ts";
import { learnMore } from "./findingPages.ts";
import { visibleLine } from "../terminal/visibleText.ts";

/** Above this count, findings of one kind are collapsed into one line. */
const maxListed = 3;

/** `25 pods: a/b, a/c, a/d and 22 more`. */
function fold(findings: readonly Finding[]): string {
  const names = findings.map(({ pod, detail }) => pod ?? detail);
  const what = findings[0]?.pod === undefined ? "times" : "pods";
  return `${names.length} ${what}: ${names.slice(0, maxListed).join(", ")} and ${names.length - maxListed} more`;
}

function renderKind(findings: readonly Finding[], unfolded: boolean): readonly string[] {
  const [first] = findings;
  if (!first) return [];
  const { severity, code } = first;
  const actions = new Set(findings.map(({ action }) => action));
  const isFolded = !unfolded && findings.length > maxListed;
  const advice = (action: string | undefined): readonly string[] =>
    action === undefined ? [] : [`what to do: ${action}`];
  const details = isFolded
    ? [fold(findings)]
    : findings.flatMap(({ detail, effects, action }) => [
        detail,
        ...(effects ? [`as a result: ${effects.join("; ")}`] : []),
        ...(actions.size > 1 ? advice(action) : []),
      ]);
  const common = isFolded || actions.size === 1 ? advice(first.action) : [];
  return [
    `${severity} ${code}: ${findingCodes[code].meaning}`,
    ...[...details, ...common, `learn more: ${learnMore(code)}`].map((line) => `  ${visibleLine(line)}`),
  ];
}

/** Renders findings as text, grouped by kind in the given order, with details, advice and where to learn more. */
export function renderFindings(findings: readonly Finding[], unfolded = false): readonly string[] {
  const kinds = Map.groupBy(findings, ({ severity, code }) => `${severity} ${code}`);
  return [...kinds.values()].flatMap((kind) => renderKind(kind, unfolded));
}
