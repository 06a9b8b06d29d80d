import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { isJsonObject } from "./JsonObject.ts";
import { refusals } from "./refusals.ts";

const term = /^([A-Za-z0-9.]+)(==|=|!=)(.*)$/;

interface FieldSelector {
  /** Set if the selector picks one object by name. */
  readonly name?: string;
  readonly fits: (object: KubeObject) => boolean;
}

/** Parses a field selector. It allows any field, while a real server allows only a few. */
export function parseFieldSelector(selector: string): FieldSelector {
  const terms = selector
    .split(",")
    .filter((text) => text !== "")
    .map(parseTerm);
  const named = terms.find(({ path, not }) => path === "metadata.name" && !not);
  return {
    ...(named && { name: named.value }),
    fits: (object) => terms.every(({ path, not, value }) => (valueAt(object, path) === value) !== not),
  };
}

function parseTerm(text: string) {
  const [, path = "", operator, value = ""] = term.exec(text) ?? [];
  if (path === "") throw refusals.badRequest(`invalid field selector: ${JSON.stringify(text)}`);
  return { path, value, not: operator === "!=" };
}

function valueAt(object: KubeObject, path: string): string {
  let value: unknown = object;
  for (const name of path.split(".")) value = isJsonObject(value) ? value[name] : undefined;
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

type Labels = Readonly<Record<string, string>>;

const name = String.raw`[A-Za-z0-9](?:[-A-Za-z0-9_./]*[A-Za-z0-9])?`;

const value = String.raw`(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?)?`;

const presence = new RegExp(String.raw`^(!?)\s*(${name})$`);

const equality = new RegExp(String.raw`^(${name})\s*(==|=|!=)\s*(${value})$`);

const membership = new RegExp(String.raw`^(${name})\s+(in|notin)\s*\(([^()]*)\)$`);

/**
 * Parses a label selector into a predicate on labels. As on a real server, a missing key satisfies `!=` and `notin`.
 * Throws the server's 400.
 */
export function parseLabelSelector(selector: string): (labels: Labels) => boolean {
  const requirements = selector
    // A comma within parentheses does not end a requirement.
    .split(/,(?![^(]*\))/)
    .map((term) => term.trim())
    .filter((term, _index, all) => term !== "" || all.length > 1)
    .map(parseRequirement);
  return (labels) => requirements.every((holds) => holds(labels));
}

function parseRequirement(term: string): (labels: Labels) => boolean {
  const exists = presence.exec(term);
  if (exists) {
    const [, not, key = ""] = exists;
    return (labels) => Object.hasOwn(labels, key) !== (not === "!");
  }
  const equal = equality.exec(term);
  if (equal) {
    const [, key = "", operator, wanted] = equal;
    return (labels) => (labels[key] === wanted) !== (operator === "!=");
  }
  const member = membership.exec(term);
  if (!member) throw refusals.badRequest(`unable to parse requirement: ${JSON.stringify(term)}`);
  const [, key = "", operator, list = ""] = member;
  const values = new Set(list.split(",").map((entry) => entry.trim()));
  return (labels) => {
    const found = labels[key];
    return (found !== undefined && values.has(found)) === (operator === "in");
  };
}

export interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
    readonly values?: readonly string[];
  }[];
}

type Expression = NonNullable<LabelSelector["matchExpressions"]>[number];

/** Whether the labels match a meta/v1 LabelSelector. An empty selector matches everything. */
export function matchesLabelSelector(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: Readonly<Record<string, string>> = {},
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every((expression) => holds(expression, labels[expression.key]))
  );
}

function holds({ operator, values = [] }: Expression, value: string | undefined): boolean {
  const among = value !== undefined && values.includes(value);
  const outcomes = {
    In: among,
    NotIn: !among,
    Exists: value !== undefined,
    DoesNotExist: value === undefined,
  };
  return outcomes[operator];
}
