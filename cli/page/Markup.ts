/** An HTML or SVG element as data. It is built without a browser, then shown by `showMarkup` or serialized. */
export interface Markup {
  readonly tag: string;
  /** Undefined and false omit the attribute. True sets it without a value. */
  readonly attributes: Attributes;
  readonly children: readonly Content[];
}

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

/** Strings are text, never HTML. */
export type Content = Markup | string;

/** Empty strings are left out. */
export function markup(tag: string, attributes: Attributes = {}, ...children: readonly Content[]): Markup {
  return { tag, attributes, children: children.filter((child) => child !== "") };
}
