import type { CoreFault, CoreModel } from "./CoreModel.ts";
import { renderInfo, renderPeers } from "./renderAnswers.ts";
import { renderQuorum } from "./renderQuorum.ts";
import { renderStyled } from "./renderStyled.ts";

/** A fake Core's response, or the way it fails to respond. */
export type FakeAnswer =
  | {
      readonly kind: "answer";
      readonly status: 200 | 302 | 404;
      readonly contentType: string;
      readonly body: string;
      readonly location?: string;
    }
  /** Takes the request and never answers. */
  | { readonly kind: "hang" }
  /** Breaks the connection. */
  | { readonly kind: "reset" }
  /** Sends for as long as the client reads, up to 100 MB. */
  | { readonly kind: "huge" };

type PeerAddress =
  | { readonly ok: true; readonly address: string; readonly hostname: boolean }
  | { readonly ok: false; readonly body: string; readonly hostname: boolean };

/** As Core writes it: nothing is escaped. */
function exception(message: string): string {
  return `{"exception": "${message}"}`;
}

/**
 * Parses `/connect`'s parameters as Core does, in every recorded form. It resolves only the name `localhost`. `badPort`
 * is the message for an invalid port.
 */
function readPeerAddress(peer: string | null, port: string | null, badPort: string): PeerAddress {
  if (peer === null || port === null || port === "")
    return { ok: false, body: "Must specify a peer and port: connect&peer=PEER&port=PORT", hostname: false };
  const address = `${peer}:${port}`;
  if (!/^[-.a-zA-Z0-9]+:\d{1,5}$/.test(address))
    return { ok: false, body: exception(`Cannot parse peer address '${address}'`), hostname: false };
  const octets = peer.split(".");
  const numeric = octets.length === 4 && octets.every((octet) => /^\d{1,3}$/.test(octet));
  const resolves = numeric ? octets.every((octet) => Number(octet) <= 255) : peer === "localhost";
  if (!resolves)
    return {
      ok: false,
      body: exception(`Could not resolve '${address}': Host not found (authoritative)`),
      hostname: !numeric,
    };
  if (Number(port) < 1 || Number(port) > 65_535)
    return { ok: false, body: exception(`Could not resolve '${address}': ${badPort}`), hostname: false };
  return { ok: true, address, hostname: !numeric };
}

interface Outcome {
  readonly answer: FakeAnswer;
  readonly complaint?: string;
}

const welcome =
  '<b>Welcome to stellar-core!</b><p>Supported HTTP commands are listed in the <a href="https://github.com/stellar/' +
  'stellar-core/blob/master/docs/software/commands.md#http-commands">docs</a> as well as in the man pages.</p>' +
  "<p>Have fun!</p>";

function text(body: string): FakeAnswer {
  return { kind: "answer", status: 200, contentType: "application/json", body };
}

function page(status: 200 | 302 | 404, body: string, location?: string): FakeAnswer {
  return {
    kind: "answer",
    status,
    contentType: "text/html",
    body,
    ...(location === undefined ? {} : { location }),
  };
}

const booting = text('{"error": "Core is booting, try again later"}');

const faults: Readonly<Record<CoreFault, FakeAnswer>> = {
  html: page(200, welcome),
  "half-json": text('{\n   "info" : {\n      "build" : "v19'),
  exception: text('{"exception": "it went wrong"}'),
  "unescaped-exception": text('{"exception": "cannot open "file""}'),
  "booting-error": booting,
  "plain-text": text("Set this or that"),
  redirect: page(302, "", "/elsewhere"),
  huge: { kind: "huge" },
  reset: { kind: "reset" },
  hang: { kind: "hang" },
};

/** For this many milliseconds, an agent can't yet know that a peer or Core itself opened a connection. */
const unnoticed = 500;

/** A real Core logs "an internal bug" when told to dial a peer that it has, pending or not (connectToImpl). */
function complaintAt(core: CoreModel, address: string): string | undefined {
  const { clock, network } = core.options;
  const known = [...network.connectionsOf(core), ...network.pendingOf(core)].find(
    (connection) => connection.address === address,
  );
  if (!known) return undefined;
  return clock.monotonic() - known.begunAt < unnoticed ? "connected meanwhile" : "already connected";
}

function connect(core: CoreModel, query: URLSearchParams): Outcome {
  const read = readPeerAddress(query.get("peer"), query.get("port"), core.traits.badPort);
  if (!read.ok)
    return { answer: text(read.body), ...(read.hostname ? { complaint: "resolves a name" } : {}) };
  const { address } = read;
  const answer = text(`Connect to: ${address}`);
  if (read.hostname) return { answer, complaint: "resolves a name" };
  const complaint = address === core.address ? "connects to itself" : complaintAt(core, address);
  core.options.network.connect(core, address);
  return { answer, ...(complaint === undefined ? {} : { complaint }) };
}

/** CommandHandler::dropPeer (CommandHandler.cpp:517-560). */
function dropPeer(core: CoreModel, query: URLSearchParams): Outcome {
  const node = query.get("node") ?? "";
  if (node === "") return { answer: text("Must specify at least peer id: droppeer?node=NODE_ID") };
  const connections = core.options.network.connectionsOf(core);
  const found = connections.find(({ other: { key, options } }) =>
    [key, options.name, `$${options.name}`].includes(node),
  );
  if (!found) return { answer: text(`Peer ${node} not found`) };
  const { other } = found;
  const kept = connections.filter((each) => each !== found);
  const drop = { at: core.options.clock.monotonic(), connection: found, kept };
  const bansIt = query.get("ban") === "1";
  core.options.network.disconnect(core, other);
  if (bansIt) core.database.bans.add(other.key);
  core.drops.push(drop);
  core.options.onDrop?.(drop);
  return { answer: text(`${bansIt ? "Drop and ban" : "Drop"} peer: ${node}`) };
}

function unban(core: CoreModel, query: URLSearchParams): Outcome {
  const node = query.get("node") ?? "";
  if (node === "") return { answer: text("Must specify at least peer id: unban?node=NODE_ID") };
  return { answer: text(core.database.bans.delete(node) ? `Unban peer: ${node}` : `Peer ${node} not found`) };
}

function bans(core: CoreModel): Outcome {
  const list = [...core.database.bans];
  return { answer: text(renderStyled({ bans: list.length === 0 ? null : list })) };
}

/** The one meter that agents read. Core marks it in PeersList::acceptAuthenticatedPeer (OverlayManagerImpl.cpp:274). */
function metrics({ refusedOutbound: count }: CoreModel): Outcome {
  const meter = { count, event_type: "connection", type: "meter" };
  return { answer: text(JSON.stringify({ metrics: { "overlay.outbound.cancel": meter } })) };
}

function reload(core: CoreModel): Outcome {
  for (const address of core.options.onConfigReload?.() ?? []) core.options.network.connect(core, address);
  return { answer: text('{"status": "reloaded"}') };
}

/** Command names match the recordings. All other commands are unknown, including some that a real Core has. */
const commands: Readonly<Record<string, (core: CoreModel, query: URLSearchParams) => Outcome>> = {
  "/info": (core, query) => ({ answer: text(renderInfo(core, query.get("compact") === "false")) }),
  "/peers": (core, query) => ({
    answer: text(renderPeers(core, query.get("fullkeys") === "true", query.get("compact") === "false")),
  }),
  "/quorum": (core, query) => ({ answer: text(renderQuorum(core, query.get("transitive") === "true")) }),
  "/connect": connect,
  "/droppeer": dropPeer,
  "/metrics": metrics,
  "/bans": bans,
  "/unban": unban,
  "/self-check": () => ({ answer: text("") }),
  "/logrotate": () => ({ answer: text("Log rotate...") }),
};

const overlayCommands = new Set(["/peers", "/quorum", "/connect", "/droppeer", "/bans", "/unban"]);

function isReload(path: string, query: URLSearchParams): boolean {
  return path === "/config-reload" || (path === "/http-command" && query.get("command") === "config-reload");
}

/** Returns the Core's response to a path and query, and any complaint that it would log. */
function answerCommand(core: CoreModel, target: string): Outcome {
  if (core.fault) return { answer: faults[core.fault] };
  const at = target.indexOf("?");
  const path = at < 0 ? target : target.slice(0, at);
  const query = new URLSearchParams(at < 0 ? "" : target.slice(at + 1));
  if (core.options.onConfigReload && isReload(path, query)) return reload(core);
  const command = core.options.standalone && overlayCommands.has(path) ? undefined : commands[path];
  if (!command) return { answer: page(404, welcome) };
  if (core.traits.refusesWhileBooting && core.script.state === "Booting") return { answer: booting };
  return command(core, query);
}

/** Returns the Core's response, and records the request in the Core. */
export function answerRequest(core: CoreModel, method: string, target: string): FakeAnswer {
  const request = core.describeRequest(method, target);
  const { answer, complaint } = answerCommand(core, target);
  core.requests.push(complaint === undefined ? request : { ...request, complaint });
  return answer;
}
