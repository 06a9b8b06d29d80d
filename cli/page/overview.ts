import { labels } from "../../lib/contract/names.ts";
import { describeNetwork, drawLegend, drawNetwork } from "./drawNetwork.ts";
import type { Fleet, Network, Outage, Place } from "./Fleet.ts";
import { type Content, type Markup, markup } from "./Markup.ts";
import { clockTime, renderFacts } from "./validatorView.ts";

/** The time of the snapshot. Reports use the date and UTC, because they are read later and maybe elsewhere. */
function renderAge({ at }: Fleet, outage: Outage | undefined, isLive: boolean): Markup {
  const text = isLive ? clockTime(at) : at.replace("T", " ").replace(/\..*/, " UTC");
  const seconds = outage?.seconds ?? 0;
  return markup(
    "p",
    { class: outage ? "age old" : "age" },
    isLive && !outage ? "live, read at " : "as of ",
    markup("time", { datetime: at }, text),
    seconds > 0 ? `, ${seconds} s ago` : "",
  );
}

function renderPlace({ cluster, context, namespace }: Place): Markup {
  const named = (what: string, name: string): readonly Content[] => [what, markup("strong", {}, name)];
  return markup(
    "p",
    { class: "place" },
    ...(cluster === context
      ? named("context and cluster ", context)
      : [...named("context ", context), ...named(", cluster ", cluster)]),
    ...(namespace === undefined ? [] : named(", only namespace ", namespace)),
  );
}

/** The title, cluster, verdict and age of the data. `isLive`: the page receives updates. */
export function renderHeader(fleet: Fleet | undefined, outage: Outage | undefined, isLive: boolean): Markup {
  return markup(
    "header",
    {},
    markup("h1", {}, "Stellar peers"),
    fleet ? renderPlace(fleet.place) : "",
    fleet ? markup("p", { class: `verdict ${fleet.verdict}` }, fleet.headline) : "",
    fleet ? renderAge(fleet, outage, isLive) : "",
    markup("div", { role: "status", id: "outage" }, outage ? markup("p", {}, outage.detail) : ""),
  );
}

function renderNetwork(network: Network, chosen: string | undefined): Markup {
  return markup(
    "figure",
    { id: `network ${network.name}` },
    markup(
      "figcaption",
      {},
      markup("h2", {}, network.name),
      markup("p", { class: "note" }, describeNetwork(network)),
    ),
    drawNetwork(network, chosen).drawing,
  );
}

/** The placeholder shown when there are no networks. */
function renderPlaceholder({ isListKnown }: Fleet): Markup {
  const [title, text, command] = isListKnown
    ? [
        "No validators yet",
        "Enable a namespace, then create or restart its validators:",
        `kubectl label namespace NAMESPACE ${labels.injection}=enabled`,
      ]
    : [
        "Validators: unknown",
        "You lack permission to read the list. Ask for this ClusterRole from the chart:",
        "FULLNAME-viewer",
      ];
  return markup(
    "section",
    { class: "nobody" },
    markup("h2", {}, title),
    markup("p", {}, text),
    markup("code", {}, command),
  );
}

function renderNamespaces(rows: readonly (readonly string[])[]): Markup {
  const [heading = [], ...others] = rows;
  return markup(
    "table",
    {},
    markup("thead", {}, markup("tr", {}, ...heading.map((name) => markup("th", { scope: "col" }, name)))),
    markup(
      "tbody",
      {},
      ...others.map((row) => markup("tr", {}, ...row.map((cell) => markup("td", {}, cell)))),
    ),
  );
}

/** The networks as drawings, then the facts about the installation. */
export function renderNetworks(fleet: Fleet, chosen: string | undefined): Markup {
  const { facts, namespaces, networks } = fleet;
  const legend = drawLegend(networks).map(([drawing, words]) => markup("li", {}, drawing, words));
  return markup(
    "div",
    { id: "networks" },
    ...(networks.length === 0
      ? [renderPlaceholder(fleet)]
      : [...networks.map((one) => renderNetwork(one, chosen)), markup("ul", { class: "legend" }, ...legend)]),
    markup(
      "section",
      { id: "installation", "aria-labelledby": "installation-title" },
      markup("h2", { id: "installation-title" }, "Installation"),
      renderFacts(facts),
      namespaces.length > 1 ? renderNamespaces(namespaces) : "",
    ),
  );
}
