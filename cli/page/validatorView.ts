import { neighborsOf } from "./layOutRing.ts";
import { linkTo, renderFindings } from "./findings.ts";
import type { Fact, Fleet, Network, PodHistory, HistoryLine, Validator } from "./Fleet.ts";
import { type Content, type Markup, markup } from "./Markup.ts";

/** Renders names and values, and omits empty values. */
export function renderFacts(facts: readonly Fact[]): Markup {
  const rows = facts.filter(([, text]) => text !== "");
  return markup(
    "dl",
    {},
    ...rows.map(([name, text]) => markup("div", {}, markup("dt", {}, name), markup("dd", {}, text))),
  );
}

/** Formats an RFC 3339 timestamp as local time. */
export function clockTime(time: string): string {
  return new Date(time).toLocaleTimeString("en-GB");
}

function renderPeers(network: Network, index: number): Markup {
  const { missing, validators } = network;
  const isMissing = (other: number): boolean =>
    missing.some((link) => link.includes(index) && link.includes(other));
  const peers = [...neighborsOf(network, index)].flatMap((other) => {
    const peer = validators[other];
    return peer ? [{ peer, lacking: isMissing(other) }] : [];
  });
  const items = peers
    .toSorted((a, b) => Number(b.lacking) - Number(a.lacking))
    .map(({ lacking, peer }) =>
      markup(
        "li",
        { class: lacking && "wrong" },
        markup("a", { href: linkTo(peer.id) }, peer.name),
        lacking ? " (not connected)" : "",
      ),
    );
  return markup("ul", { class: "peers" }, ...items);
}

function renderLine({ isWarning, name, text, time }: HistoryLine): Markup {
  return markup(
    "li",
    { class: isWarning && "wrong" },
    markup("time", { datetime: time, title: time }, clockTime(time)),
    markup("span", { class: "name" }, name),
    markup("span", {}, text),
  );
}

function renderHistory({ pod }: Validator, podHistory: PodHistory | string | undefined): readonly Content[] {
  if (pod === undefined)
    return [markup("p", { class: "note" }, "It has no agent in this cluster, so there is no log.")];
  if (podHistory === undefined) return [markup("p", { class: "note" }, "Reading its log and Events …")];
  if (typeof podHistory === "string") return [markup("p", { class: "note" }, podHistory)];
  const { gaps, lines } = podHistory;
  return [
    ...gaps.map((gap) => markup("p", { class: "note" }, gap)),
    lines.length === 0 && gaps.length === 0 ? markup("p", { class: "note" }, "No recent activity.") : "",
    markup("ol", { class: "history" }, ...lines.map(renderLine)),
  ];
}

/** One validator's state, peers and recent history. If the history is unavailable, `podHistory` is a message. */
export function renderValidator(
  fleet: Fleet,
  id: string,
  podHistory: PodHistory | string | undefined,
): Markup {
  const network = fleet.networks.find(({ validators }) => validators.some((one) => one.id === id));
  const index = network?.validators.findIndex((one) => one.id === id) ?? -1;
  const validator = network?.validators[index];
  const back = markup("a", { href: "#", class: "back", "aria-keyshortcuts": "Escape" }, "← All validators");
  const title = (text: string): Markup => markup("h2", { id: "validator-title", tabindex: "-1" }, text);
  if (!network || !validator)
    return markup(
      "section",
      { id: "validator" },
      back,
      title(id),
      markup("p", {}, "This validator no longer exists."),
    );
  const { cluster, core, facts, leads, name, namespace, state } = validator;
  return markup(
    "section",
    { id: "validator", "aria-labelledby": "validator-title" },
    back,
    title(name),
    markup("p", { class: `state ${state}` }, core, leads ? ", its agent publishes the list" : ""),
    renderFindings(fleet, id),
    renderFacts([...facts, ["namespace", namespace], ["cluster", cluster], ["network", network.name]]),
    ...(neighborsOf(network, index).size > 0 ? [markup("h3", {}, "Peers"), renderPeers(network, index)] : []),
    markup("h3", {}, "Log and Events"),
    ...renderHistory(validator, podHistory),
  );
}
