import { type Fleet, isTroubled, type Validator } from "./Fleet.ts";
import { type Markup, markup } from "./Markup.ts";
import { linkTo } from "./findings.ts";

interface Row extends Validator {
  readonly network: string;
}

interface Column {
  readonly name: string;
  readonly text: (row: Row) => string;
  /** What the column means. */
  readonly hint?: string;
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
  {
    name: "Connected",
    hint: "Connected peers, of those that the agent chose for Core",
    text: ({ peers }) => peers,
    style: ({ lacksPeers }) => (lacksPeers ? "wrong" : ""),
  },
  {
    name: "Last ledger",
    hint: "When Core closed its last ledger, as of the agent's last check",
    text: ({ ledger }) => ledger,
  },
  {
    name: "Quorum",
    hint: "How many of its quorum set agreed on the last ledger, and how many of them Core can lose",
    text: ({ quorum }) => quorum,
  },
  { name: "Agent", hint: "The version of the agent", text: ({ version }) => version },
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

/** Validators that fail or don't respond come first, then those that are away, then those with missing peers. */
function rank(row: Row): number {
  if (isTroubled(row.state)) return 0;
  if (row.state === "unlisted" || row.state === "suspended") return 1;
  return hasProblem(row) ? 2 : 3;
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
    if (name !== "Validator")
      return markup("td", { class: style?.(row) || undefined, "data-name": name }, text(row));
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

function renderHeading({ hint, name }: Column, order: string): Markup {
  const sorted = order === name ? "ascending" : order === `-${name}` ? "descending" : undefined;
  return markup(
    "th",
    { scope: "col", "aria-sort": sorted },
    markup("button", { type: "button", "data-order": name, title: hint }, name),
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
        `Unhealthy or missing peers (${troubled.length})`,
      ),
    ),
    markup(
      "table",
      {},
      markup("thead", {}, markup("tr", {}, ...shown.map((column) => renderHeading(column, order)))),
      markup("tbody", {}, ...sort(rows, order).map((row) => renderRow(row, shown, highlighted))),
    ),
    rows.length === 0 ? markup("p", { class: "nothing", id: "nothing" }, "No validator matches.") : "",
  );
}
