import { linkTo, renderFindings } from "./findings.ts";
import type { Fleet, Outage, PodHistory } from "./Fleet.ts";
import { renderHeader, renderNetworks } from "./overview.ts";
import { showMarkup } from "./showMarkup.ts";
import { renderValidators, type TableView } from "./validatorTable.ts";
import { renderValidator } from "./validatorView.ts";

/** The page's entry point. It shows data from the server, or the data embedded in a report file. */

/** A report's embedded data; empty on a live page. */
const written = document.querySelector("#fleet")?.textContent ?? "";

const isLive = written === "";

let source: EventSource | undefined;

let fleet: Fleet | undefined = isLive ? undefined : (JSON.parse(written) as Fleet);

let outage: Outage | undefined;

let table: TableView = { words: "", onlyProblems: false, order: "" };

/** The hovered or focused validator. */
let pointed: string | undefined;

let podHistory: PodHistory | string | undefined;

/** The id of the validator in the URL's fragment, or an empty string. */
function opened(address: string = location.href): string {
  try {
    return decodeURIComponent(new URL(address).hash.slice(1));
  } catch {
    return "";
  }
}

function show(): void {
  const focused = document.activeElement;
  const id = opened();
  const chosen = pointed ?? id;
  const side = (all: Fleet) =>
    id === ""
      ? [renderFindings(all), all.networks.length > 0 ? renderValidators(all, table, chosen) : ""]
      : [renderValidator(all, id, podHistory)];
  showMarkup(document.body, [
    renderHeader(fleet, outage, isLive),
    {
      tag: "main",
      attributes: {},
      children: fleet
        ? [{ tag: "div", attributes: { id: "side" }, children: side(fleet) }, renderNetworks(fleet, chosen)]
        : [{ tag: "p", attributes: { class: "note" }, children: ["Loading …"] }],
    },
  ]);
  if (fleet) document.title = `${fleet.place.context}: ${fleet.headline} · Stellar peers`;
  // Moving an element removes its focus.
  if (focused !== document.activeElement && focused instanceof HTMLElement)
    focused.focus({ preventScroll: true });
}

async function fetchHistory(pod: string): Promise<PodHistory | string> {
  if (!isLive) return "kubectl stellar-peers dashboard shows its log and Events.";
  try {
    const answer = await fetch(`story?pod=${encodeURIComponent(pod)}`);
    if (answer.ok) return (await answer.json()) as PodHistory;
  } catch {
    // The server has stopped, which the header already shows.
  }
  return "Its log and Events can't be read now.";
}

/** Shows the history of the opened validator, unless another one was opened meanwhile. */
async function showHistory(): Promise<void> {
  const id = opened();
  const pod = fleet?.networks.flatMap(({ validators }) => validators).find((one) => one.id === id)?.pod;
  if (pod === undefined) return;
  const fetched = await fetchHistory(pod);
  if (opened() !== id) return;
  podHistory = fetched;
  show();
}

/** Shows the view for the current URL. Focuses the validator's title, or its row after its view closes. */
function open(closed?: string): void {
  podHistory = undefined;
  pointed = undefined;
  show();
  void showHistory();
  const row = closed === undefined ? null : document.getElementById(`row ${closed}`);
  const place = opened() === "" ? row?.querySelector("a") : document.getElementById("validator-title");
  place?.focus();
}

/** Subscribes only while the page is visible, because each poll queries every agent. */
function follow(): void {
  source?.close();
  if (document.hidden) return;
  source = new EventSource("events");
  source.addEventListener("fleet", ({ data }: MessageEvent<string>) => {
    fleet = JSON.parse(data) as Fleet;
    outage = undefined;
    show();
    void showHistory();
  });
  source.addEventListener("outage", ({ data }: MessageEvent<string>) => {
    outage = JSON.parse(data) as Outage;
    show();
  });
  source.addEventListener("error", () => {
    outage = { detail: "The command that serves this page has stopped. Start it again.", seconds: 0 };
    show();
  });
}

function validatorAt(target: EventTarget | null): string | undefined {
  const element = target instanceof Element ? target.closest("[data-validator]") : null;
  return element?.getAttribute("data-validator") ?? undefined;
}

function point(target: EventTarget | null): void {
  const validator = validatorAt(target);
  if (validator === pointed) return;
  pointed = validator;
  show();
}

function press(target: EventTarget | null): void {
  if (!(target instanceof Element)) return;
  const order = target.getAttribute("data-order");
  if (order !== null) {
    // Cycles through ascending, descending and problems first.
    const next = table.order === order ? `-${order}` : table.order === `-${order}` ? "" : order;
    table = { ...table, order: next };
    show();
  } else if (target.id === "problems") {
    table = { ...table, onlyProblems: !table.onlyProblems };
    show();
  } else if (target.closest("svg")) location.hash = linkTo(validatorAt(target) ?? opened());
}

/** The element that a key focuses: `/` selects the filter, and the arrow keys move through the rows. */
function destination({ key, target }: KeyboardEvent): HTMLElement | null | undefined {
  const isWriting = target instanceof HTMLInputElement;
  if (key === "/") return isWriting ? null : document.querySelector<HTMLElement>("#filter");
  if (key === "ArrowDown" && isWriting) return document.querySelector<HTMLElement>("#validators tbody a");
  const row = target instanceof Element ? target.closest("#validators tbody tr") : null;
  if (key === "ArrowDown") return row?.nextElementSibling?.querySelector("a");
  return key === "ArrowUp" ? row?.previousElementSibling?.querySelector("a") : null;
}

function type(event: KeyboardEvent): void {
  if (event.key === "Escape" && opened() !== "") location.hash = "";
  const wanted = event.ctrlKey || event.metaKey || event.altKey ? null : destination(event);
  if (!wanted) return;
  event.preventDefault();
  wanted.focus();
}

addEventListener("hashchange", ({ oldURL }) => open(opened(oldURL)));
addEventListener("keydown", type);
document.body.addEventListener("pointerover", ({ target }) => point(target));
document.body.addEventListener("focusin", ({ target }) => point(target));
document.body.addEventListener("click", ({ target }) => press(target));
document.body.addEventListener("input", ({ target }) => {
  if (!(target instanceof HTMLInputElement)) return;
  table = { ...table, words: target.value };
  show();
});

open();

if (isLive) {
  document.addEventListener("visibilitychange", follow);
  follow();
}
