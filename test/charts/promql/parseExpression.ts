/** Selects values of a label. */
interface Matcher {
  readonly label: string;
  readonly value: string;
  readonly equal: boolean;
  /** For `=~` and `!~`: the value is a regular expression that must match the whole label value. */
  readonly pattern: boolean;
}

export interface Selector {
  readonly kind: "selector";
  readonly name: string;
  readonly matchers: readonly Matcher[];
  /** A range such as `[5m]`, in seconds; undefined for the newest value. */
  readonly range: number | undefined;
}

/** A query in the part of PromQL that the chart's alerts and its dashboard use. */
export type Expression =
  | { readonly kind: "number"; readonly value: number }
  | Selector
  | { readonly kind: "call"; readonly name: string; readonly operands: readonly Expression[] }
  | {
      readonly kind: "aggregate";
      readonly name: string;
      readonly by: readonly string[];
      readonly of: Expression;
    }
  | {
      readonly kind: "binary";
      readonly operator: string;
      readonly ignoring: readonly string[];
      /** Only these labels have to match; absent: all but those ignored. */
      readonly on?: readonly string[];
      readonly left: Expression;
      readonly right: Expression;
    };

const token =
  /\s*(?:(?<duration>\d+[smhd](?![a-z]))|(?<number>\d+(?:\.\d+)?)|(?<word>[a-zA-Z_:][\w:]*)|(?<text>"[^"\\]*")|(?<sign>==|!=|=~|!~|[-+*/(){}[\],=<>]))/y;

const secondsOf: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

const aggregates = new Set(["sum", "max", "min", "count", "avg"]);

/** Lowest precedence first; all operators are left-associative. */
const precedence: readonly (readonly string[])[] = [
  ["or"],
  ["and", "unless"],
  ["==", ">", "<"],
  ["+", "-"],
  ["*", "/"],
];

function split(text: string): string[] {
  const found: string[] = [];
  token.lastIndex = 0;
  while (token.lastIndex < text.trimEnd().length) {
    const at = token.lastIndex;
    const match = token.exec(text);
    if (!match) throw new SyntaxError(`not understood from "${text.slice(at)}" on`);
    found.push(match[0].trim());
  }
  return found;
}

class Parser {
  readonly #tokens: string[];

  constructor(text: string) {
    this.#tokens = split(text);
  }

  whole(): Expression {
    const expression = this.#binary(0);
    if (this.#tokens.length > 0) throw new SyntaxError(`too much: ${this.#tokens.join(" ")}`);
    return expression;
  }

  #accept(...expected: readonly string[]): string | undefined {
    const [next] = this.#tokens;
    return next !== undefined && expected.includes(next) ? this.#tokens.shift() : undefined;
  }

  #expect(expected: string): void {
    if (this.#accept(expected) === undefined)
      throw new SyntaxError(`"${expected}" expected, not "${this.#tokens[0] ?? "the end"}"`);
  }

  #take(form: RegExp, what: string): string {
    const next = this.#tokens.shift() ?? "the end";
    if (!form.test(next)) throw new SyntaxError(`${what} expected, not "${next}"`);
    return next;
  }

  #list<Item>(end: string, item: () => Item): readonly Item[] {
    const items: Item[] = [];
    while (this.#accept(end) === undefined) {
      if (items.length > 0) this.#expect(",");
      items.push(item());
    }
    return items;
  }

  #names(): readonly string[] {
    this.#expect("(");
    return this.#list(")", () => this.#take(/^[a-zA-Z_]\w*$/, "a label"));
  }

  #binary(level: number): Expression {
    const operators = precedence[level];
    if (!operators) return this.#operand();
    let left = this.#binary(level + 1);
    for (;;) {
      const operator = this.#accept(...operators);
      if (operator === undefined) return left;
      const on = this.#accept("on") === undefined ? undefined : this.#names();
      const ignoring = this.#accept("ignoring") === undefined ? [] : this.#names();
      const right = this.#binary(level + 1);
      left = { kind: "binary", operator, ignoring, ...(on && { on }), left, right };
    }
  }

  #operand(): Expression {
    if (this.#accept("(") !== undefined) {
      const inner = this.#binary(0);
      this.#expect(")");
      return inner;
    }
    const first = this.#take(/^[\w:.]+$/, "a metric, function or number");
    if (/^\d/.test(first)) return { kind: "number", value: Number(first) };
    if (aggregates.has(first)) return this.#aggregate(first);
    if (this.#accept("(") === undefined) return this.#selector(first);
    return { kind: "call", name: first, operands: this.#list(")", () => this.#binary(0)) };
  }

  #aggregate(name: string): Expression {
    const before = this.#accept("by") === undefined ? [] : this.#names();
    this.#expect("(");
    const of = this.#binary(0);
    this.#expect(")");
    const by = this.#accept("by") === undefined ? before : this.#names();
    return { kind: "aggregate", name, by, of };
  }

  #selector(name: string): Selector {
    const matchers = this.#accept("{") === undefined ? [] : this.#list("}", () => this.#matcher());
    if (this.#accept("[") === undefined) return { kind: "selector", name, matchers, range: undefined };
    const duration = this.#take(/^\d+[smhd]$/, "a duration");
    this.#expect("]");
    const range = Number.parseInt(duration, 10) * (secondsOf[duration.at(-1) ?? ""] ?? NaN);
    return { kind: "selector", name, matchers, range };
  }

  #matcher(): Matcher {
    const label = this.#take(/^[a-zA-Z_]\w*$/, "a label");
    const sign = this.#take(/^(!?=|[=!]~)$/, "=, !=, =~ or !~");
    const value = this.#take(/^"/, "a text").slice(1, -1);
    return { label, value, equal: sign.startsWith("="), pattern: sign.endsWith("~") };
  }
}

/**
 * Parses a query in the subset of PromQL that {@link Expression} covers.
 * @throws SyntaxError for any other query
 */
export function parseExpression(text: string): Expression {
  return new Parser(text).whole();
}
