import { version } from "../lib/runtime/runProgram.ts";
import { skipReasons } from "../webhook/inject/InjectionDecision.ts";
import { type Finding, type FindingCode, findingCodes } from "./Finding.ts";
import { visibleLine } from "./visibleText.ts";

/** A release replaces this placeholder with its own URL. */
const home = "https://git.example/stellar-peer-discovery";

/** Sections of docs/troubleshooting.md, and the codes that they are about. */
const sections: Readonly<Record<string, readonly FindingCode[]>> = {
  "the-webhook-is-not-ready": [
    "webhook-missing",
    "ca-bundle-empty",
    "webhook-not-running",
    "webhook-not-ready",
    "webhook-degraded",
  ],
  stellarpeerparametermissing: ["policy-not-bound", "policy-parameter-missing", "policy-type-warning"],
  "two-releases-side-by-side": ["several-installations", "installed-already"],
  "the-agent-does-not-run": ["agent-not-running"],
  "an-agent-cant-be-asked": ["agent-unreachable", "agent-status-invalid", "not-visible"],
  "an-agent-differs-from-the-list": ["agent-differs"],
  "the-agent-cant-reach-the-api": ["agent-cut-off", "egress-limited"],
  stellarpeerlistdiffers: ["mounted-list-differs"],
  "core-does-not-connect": ["core-not-healthy", "peers-unconnected"],
  stellarpeerquorumatrisk: ["quorum-at-risk"],
  "the-list-is-not-updated": ["list-missing", "list-invalid", "list-edited"],
  stellarpeernoleader: ["leader-missing", "leader-silent"],
  "a-validator-is-not-listed": ["validator-not-listed", "pod-ipv6-only"],
  stellarpeerlinkstale: ["link-failing"],
  "a-namespace-has-no-copy": ["copy-missing", "copy-behind"],
};

/** The page and anchor that document a finding. */
export function pageOf(code: FindingCode): string {
  if (code in skipReasons) return "guide.md#why-a-pod-gets-no-agent";
  if (code === "agent-outdated") return "upgrade.md";
  if (code === "server-too-old") return "compatibility.md#kubernetes";
  if (code === "install-forbidden") return "security.md#rights";
  const [section = "a-pod-has-no-agent"] =
    Object.entries(sections).find(([, codes]) => codes.includes(code)) ?? [];
  return `troubleshooting.md#${section}`;
}

/** The URL of this version's documentation for a finding. */
export function linkTo(code: FindingCode): string {
  return `${home}/blob/v${version}/docs/${pageOf(code)}`;
}

/** Above this count, findings of one kind are collapsed into one line. */
const most = 3;

/** `25 pods: a/b, a/c, a/d and 22 more`. */
function fold(findings: readonly Finding[]): string {
  const names = findings.map(({ pod, detail }) => pod ?? detail);
  const what = findings[0]?.pod === undefined ? "times" : "pods";
  return `${names.length} ${what}: ${names.slice(0, most).join(", ")} and ${names.length - most} more`;
}

function renderKind(findings: readonly Finding[], unfolded: boolean): readonly string[] {
  const [first] = findings;
  if (!first) return [];
  const { severity, code } = first;
  const actions = new Set(findings.map(({ action }) => action));
  const isFolded = !unfolded && findings.length > most;
  const advice = (action: string | undefined): readonly string[] =>
    action === undefined ? [] : [`what to do: ${action}`];
  const details = isFolded
    ? [fold(findings)]
    : findings.flatMap(({ detail, action }) => [detail, ...(actions.size > 1 ? advice(action) : [])]);
  const common = isFolded || actions.size === 1 ? advice(first.action) : [];
  return [
    `${severity} ${code}: ${findingCodes[code]}`,
    ...[...details, ...common, `learn more: ${linkTo(code)}`].map((line) => `  ${visibleLine(line)}`),
  ];
}

/** Renders findings as text, grouped by kind in the given order, with details, advice and a documentation link. */
export function renderFindings(findings: readonly Finding[], unfolded = false): readonly string[] {
  const kinds = Map.groupBy(findings, ({ severity, code }) => `${severity} ${code}`);
  return [...kinds.values()].flatMap((kind) => renderKind(kind, unfolded));
}
