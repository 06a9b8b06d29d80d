/** Placeholders count up from here; no setting has such a large number. */
const firstPlaceholder = 9_000_000_000;

const placeholder = /9\d{9}/g;

/** Conditions by the type of a field, such as `Object.spec.containers.ports`; items of lists by `TYPE[NAME]`. */
export type FieldConditions = Readonly<Record<string, string>>;

/** A variable of an admission policy; later ones and expressions read it as `variables.NAME`. */
export interface PolicyVariable {
  readonly name: string;
  readonly expression: string;
}

/** A text as a CEL literal. */
export function quote(text: string): string {
  return `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
}

/**
 * Translates objects from the webhook's own code into CEL. A value that depends on the pod has a placeholder, which is
 * a number that occurs nowhere else. `write` replaces each placeholder with its expression.
 */
export class CelTemplate {
  readonly #expressions: string[] = [];

  /** A placeholder for a string field. The expression must return a string. */
  text(expression: string): string {
    return String(this.number(expression));
  }

  /** A placeholder for an integer field. The expression must return a string of digits. */
  number(expression: string): number {
    return firstPlaceholder + this.#expressions.push(expression) - 1;
  }

  /**
   * The value in CEL, as an object of this type. A field or item with a condition appears only if the condition is
   * true.
   */
  write(value: unknown, type: string, conditions: FieldConditions = {}): string {
    if (typeof value === "string") return this.#writeText(value);
    if (typeof value === "number" && value >= firstPlaceholder)
      return `int(${this.#writeText(String(value))})`;
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    const optional = (written: string, condition: string | undefined): readonly [string, string] =>
      condition === undefined
        ? ["", written]
        : ["?", `${condition} ? optional.of(${written}) : optional.none()`];
    if (Array.isArray(value)) {
      const items = value.map((item: unknown) => {
        const { name } = Object(item) as { readonly name?: unknown };
        return optional(this.write(item, type, conditions), conditions[`${type}[${String(name)}]`]).join("");
      });
      return `[${items.join(", ")}]`;
    }
    const fields = Object.entries(value).map(([name, field]) => {
      const own = `${type}.${name}`;
      const [mark, written] = optional(this.write(field, own, conditions), conditions[own]);
      return `${mark}${name}: ${written}`;
    });
    return `${type}{${fields.join(", ")}}`;
  }

  #writeText(text: string): string {
    const fixed = text.split(placeholder);
    const filled = [...text.matchAll(placeholder)].map(
      ([found]) => this.#expressions[Number(found) - firstPlaceholder],
    );
    const parts = fixed.flatMap((part, index) => [part === "" ? [] : quote(part), filled[index] ?? []]);
    return parts.flat().join(" + ") || "''";
  }
}
