import { type Fleet, isTroubled, type Validator } from "./Fleet.ts";
import { type Markup, markup } from "./Markup.ts";
import { linkTo } from "./findings.ts";

interface Row extends Validator {
  readonly network: string;
}

interface Column {
  readonly name: string;
  readonly text: (row: Row) => string;
  /** The CSS class of a cell. */
  readonly style?: (row: Row) => string;
}

function hasProblem({ lacksPeers, state }: Validator): boolean {
  return lacksPeers || isTroubled(state);
}

const columns: readonly Column[] = [
  { name: "Validator", text: ({ name }) => name },
  { name: "Namespace", text: ({ namespace }) => namespace },
  { name: "Cluster", text: ({ cluster }) => cluster },
  { name: "Network", text: ({ network }) => network },
  { name: "Core", text: ({ core }) => core, style: ({ state }) => `state ${state}` },
  { name: "Peers", text: ({ peers }) => peers, style: ({ lacksPeers }) => (lacksPeers ? "wrong" : "") },
  { name: "Ledger", text: ({ ledger }) => ledger },
  { name: "Quorum", text: ({ quorum }) => quorum },
  { name: "Agent", text: ({ version }) => version },
];

/** The user's filter and sort order. */
export interface TableView {
  /** A row must contain all of these words. */
  readonly words: string;
  readonly onlyProblems: boolean;
  /** A column name, prefixed with `-` for descending order. Empty sorts problems first. */
  readonly order: string;
}

function matches(row: Row, words: string): boolean {
  const text = [row.id, ...columns.map((column) => column.text(row))].join(" ").toLowerCase();
  return words
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

/** Validators that fail or don't respond come first, then validators with missing peers. */
function rank(row: Row): number {
  if (isTroubled(row.state)) return 0;
  return hasProblem(row) ? 1 : 2;
}

const collator = new Intl.Collator("en", { numeric: true });

function sort(rows: readonly Row[], order: string): readonly Row[] {
  const column = columns.find(({ name }) => name === order.replace("-", ""));
  if (!column) return rows.toSorted((a, b) => rank(a) - rank(b));
  const direction = order.startsWith("-") ? -1 : 1;
  return rows.toSorted((a, b) => direction * collator.compare(column.text(a), column.text(b)));
}

function renderRow(row: Row, shown: readonly Column[], highlighted: string | undefined): Markup {
  const cells = shown.map(({ name, style, text }) => {
    if (name !== "Validator") return markup("td", { class: style?.(row) || undefined }, text(row));
    const link = markup("a", { href: linkTo(row.id) }, text(row));
    return markup(
      "th",
      { scope: "row" },
      link,
      row.leads ? markup("span", { title: "its agent publishes the list" }, " ★") : "",
    );
  });
  const isHighlighted = row.id === highlighted;
  const attributes = { id: `row ${row.id}`, "data-validator": row.id, class: isHighlighted && "highlighted" };
  return markup("tr", attributes, ...cells);
}

function renderHeading({ name }: Column, order: string): Markup {
  const sorted = order === name ? "ascending" : order === `-${name}` ? "descending" : undefined;
  return markup(
    "th",
    { scope: "col", "aria-sort": sorted },
    markup("button", { type: "button", "data-order": name }, name),
  );
}

/** The table of validators, problems first. Omits empty columns. */
export function renderValidators(
  { networks }: Fleet,
  { onlyProblems, order, words }: TableView,
  highlighted?: string,
): Markup {
  const all = networks.flatMap(({ name: network, validators }) =>
    validators.map((one) => ({ ...one, network })),
  );
  const troubled = all.filter(hasProblem);
  const rows = (onlyProblems ? troubled : all).filter((row) => matches(row, words));
  const shown = columns.filter(
    ({ name, text }) => all.some((row) => text(row) !== "") && (name !== "Network" || networks.length > 1),
  );
  const counted = rows.length === all.length ? `${all.length}` : `${rows.length} of ${all.length}`;
  return markup(
    "section",
    { id: "validators", "aria-labelledby": "validators-title" },
    markup(
      "div",
      { class: "bar" },
      markup("h2", { id: "validators-title" }, "Validators ", markup("span", { class: "count" }, counted)),
      markup("input", {
        type: "search",
        id: "filter",
        placeholder: "Filter",
        "aria-label": "Show only validators with these words",
        "aria-keyshortcuts": "/",
        autocomplete: "off",
        spellcheck: "false",
      }),
      markup(
        "button",
        { type: "button", id: "problems", "aria-pressed": String(onlyProblems) },
        `With problems ${troubled.length}`,
      ),
    ),
    markup(
      "div",
      { class: "wide" },
      markup(
        "table",
        {},
        markup("thead", {}, markup("tr", {}, ...shown.map((column) => renderHeading(column, order)))),
        markup("tbody", {}, ...sort(rows, order).map((row) => renderRow(row, shown, highlighted))),
      ),
    ),
    rows.length === 0 ? markup("p", { class: "nothing", id: "nothing" }, "No validator matches.") : "",
  );
}
