import type { Attributes, Content, Markup } from "./Markup.ts";

const svg = "http://www.w3.org/2000/svg";

/** The markup last rendered into each element. Only differences are written to the DOM. */
const shown = new WeakMap<Node, Markup>();

function showAttributes(element: Element, before: Attributes, now: Attributes): void {
  for (const name of Object.keys({ ...before, ...now })) {
    const value = now[name] ?? false;
    if (value === (before[name] ?? false)) continue;
    if (value === false) element.removeAttribute(name);
    else element.setAttribute(name, value === true ? "" : String(value));
  }
}

function idOf(content: Content | undefined): string {
  return typeof content === "object" ? String(content.attributes["id"] ?? "") : "";
}

function create(parent: Element, content: Content): Node {
  if (typeof content === "string") return document.createTextNode(content);
  const { tag } = content;
  const isDrawing = tag === "svg" || parent.namespaceURI === svg;
  return isDrawing ? document.createElementNS(svg, tag) : document.createElement(tag);
}

function fits(node: Node | null | undefined, content: Content): node is Node {
  if (typeof content === "string") return node instanceof Text;
  const before = node && shown.get(node);
  return before?.tag === content.tag && idOf(before) === idOf(content);
}

/** Removes obsolete children first, so that later siblings need not move. Returns the rest by id. */
function keepWanted(parent: Element, contents: readonly Content[]): ReadonlyMap<string, Node> {
  const wanted = new Set(contents.map(idOf));
  const kept = new Map<string, Node>();
  if (wanted.size === 1 && wanted.has("")) return kept;
  for (const child of parent.querySelectorAll(":scope > *"))
    if (wanted.has(child.id)) kept.set(child.id, child);
    else child.remove();
  return kept;
}

/**
 * Sets an element's contents. Unchanged nodes stay untouched, so the selection, scroll position and open details
 * survive an update. Elements with an `id` are reused when they move. Strings are never parsed as HTML.
 */
export function showMarkup(parent: Element, contents: readonly Content[]): void {
  const kept = keepWanted(parent, contents);
  let next = parent.firstChild;
  for (const content of contents) {
    const moved = idOf(content) === "" ? undefined : kept.get(idOf(content));
    const node = [next, moved].find((one) => fits(one, content)) ?? create(parent, content);
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
    if (typeof content === "string") {
      if (node.nodeValue !== content) node.nodeValue = content;
    } else if (node instanceof Element) {
      showAttributes(node, shown.get(node)?.attributes ?? {}, content.attributes);
      showMarkup(node, content.children);
      shown.set(node, content);
    }
  }
  while (next) {
    const after = next.nextSibling;
    next.remove();
    next = after;
  }
}
