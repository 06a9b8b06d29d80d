import assert from "node:assert/strict";
import { eventually, patience } from "../../time/eventually.ts";
import type { FakeCore } from "./FakeCore.ts";
import { type Exchange, type RawAnswer, type Recording, sendRaw } from "./Recording.ts";
import type { RecordedInfo, ReplayedNetwork } from "./ReplayedNetwork.ts";

/** Asserts that the fake responds with the recorded bytes. */
async function assertSame(core: FakeCore, { body, headers, request, statusLine }: Exchange): Promise<void> {
  const answer = await sendRaw(core.port, request);
  // c_connect_life was recorded without status and headers.
  assert.deepEqual(answer, { ...answer, body, ...(headers && { headers, statusLine }) });
}

/** The same for several exchanges, in order. */
async function assertAll(core: FakeCore, exchanges: readonly Exchange[]): Promise<void> {
  for (const exchange of exchanges) await assertSame(core, exchange);
}

/** Asserts that the status line and content type match the recording. */
function assertHead({ headers, statusLine }: RawAnswer, exchange: Exchange): void {
  const type = (all: readonly string[] = []): readonly string[] =>
    all.filter((header) => !header.includes("Length"));
  assert.deepEqual([statusLine, type(headers)], [exchange.statusLine, type(exchange.headers)]);
}

/** Replaces values that differ with every run. */
function masked(key: string, value: unknown): unknown {
  if (["hash", "cost", "lag_ms", "closeTime", "elapsed", "latency", "curr", "snap"].includes(key)) return key;
  if (key === "status") return "status";
  if (key.startsWith("peer_capacity")) return "number";
  return value;
}

/** Parses a body and replaces values that differ with every run. */
function parseMasked(body: string): unknown {
  return JSON.parse(body, masked);
}

export interface InfoBody {
  readonly info: RecordedInfo & { readonly quorum: { readonly qset: object } };
}

/** Asserts that the responses match, except for the quorum set's numbers, which depend on the network's history. */
function assertInfo(body: string, recorded: string): void {
  const [fake, real] = [parseMasked(body), parseMasked(recorded)] as [InfoBody, InfoBody];
  const { age } = (JSON.parse(recorded) as InfoBody).info.ledger;
  assert.ok(Math.abs(fake.info.ledger.age - age) <= 1, `age ${fake.info.ledger.age}, recorded ${age}`);
  const strip = ({ info: { ledger, quorum, ...rest } }: InfoBody): unknown => {
    const {
      maxSorobanTxSetSize: _soroban,
      version: _version,
      ...kept
    } = ledger as unknown as Record<string, unknown>;
    const { qset: _qset, transitive: _transitive, ...about } = quorum;
    return { ...rest, ledger: { ...kept, age: "age" }, quorum: about };
  };
  const { status: _fakeStatus, ...said } = strip(fake) as Record<string, unknown>;
  const { status: _realStatus, ...expected } = strip(real) as Record<string, unknown>;
  assert.deepEqual(said, expected);
  const known = new Set(Object.keys(real.info.quorum.qset));
  assert.deepEqual(
    Object.keys(fake.info.quorum.qset).filter((key) => !known.has(key)),
    [],
  );
}

/** How a group of exchanges is replayed: in order, on one fake network. */
interface Replay {
  readonly what: string;
  readonly matches: (exchange: Exchange) => boolean;
  readonly replay: (
    scene: ReplayedNetwork,
    exchanges: readonly Exchange[],
    recording: Recording,
  ) => Promise<void>;
  /** Each exchange gets its own network. */
  readonly apart?: boolean;
}

interface Peers {
  readonly authenticated_peers: {
    readonly outbound: { readonly address: string; readonly id: string }[] | null;
  };
  readonly pending_peers: { readonly outbound: readonly string[] | null };
}

function isInfo({ body, request }: Exchange): boolean {
  return / \/info(\?|$)/.test(request) && body?.startsWith("{\n") === true;
}

function hasAuthenticated({ body = "", request }: Exchange): boolean {
  return / \/peers(\?|$)/.test(request) && body.includes('"olver"');
}

function hasPending({ body = "", request }: Exchange): boolean {
  return / \/peers(\?|$)/.test(request) && /"(in|out)bound" : \[ "/.test(body) && !body.includes('"olver"');
}

/** The first match wins. */
export const replays: readonly Replay[] = [
  {
    what: "a Core that is down, or that listens on another address, refuses",
    matches: ({ error }) => error?.startsWith("ConnectionRefused") === true,
    apart: true,
    replay: async (scene, [exchange]) => {
      const core = await scene.start();
      const elsewhere = exchange?.id.includes("other_hosts") === true;
      if (!elsewhere) await core.stop();
      await assert.rejects(sendRaw(core.port, "GET /info", elsewhere ? "127.0.0.2" : undefined), {
        code: "ECONNREFUSED",
      });
    },
  },
  {
    what: "a Core that was stopped with SIGSTOP takes the request and says nothing",
    matches: ({ error }) => error?.startsWith("Timeout") === true,
    apart: true,
    replay: async (scene, [exchange]) => {
      const core = await scene.start();
      core.model.fault = "hang";
      const hung = sendRaw(core.port, exchange?.request ?? "");
      await eventually("it was asked", patience, () => core.model.requests.length === 1);
      core.resume();
      assert.deepEqual(await hung, { statusLine: "", headers: [], body: "" });
    },
  },
  {
    what: "alone, it has no overlay commands, and unknown ones are as unknown",
    matches: ({ id, statusLine }) => id.includes("run_standalone") && statusLine?.includes("404") === true,
    replay: async (scene, exchanges) => assertAll(await scene.start({ standalone: true }), exchanges),
  },
  {
    what: "while it boots it says so, and knows as little as later",
    matches: ({ body }) => body?.startsWith('{"error"') === true,
    replay: async (scene, exchanges) => {
      const core = await scene.start();
      core.model.script = { state: "Booting" };
      await assertAll(core, exchanges);
      assert.match((await sendRaw(core.port, "GET /config-reload")).statusLine, /404/);
    },
  },
  {
    what: "unknown commands, config-reload among them, get the welcome page and 404",
    matches: ({ statusLine }) => statusLine?.includes("404") === true,
    replay: async (scene, exchanges) => assertAll(await scene.start(), exchanges),
  },
  {
    what: "a name is resolved, and Core waits",
    matches: ({ id }) => id === "e_slow_dns/connect",
    replay: async (scene, [exchange]) => {
      const core = await scene.start();
      const answer = await sendRaw(core.port, exchange?.request ?? "");
      const beginning = `{"exception": "Could not resolve 'slow-name.example:11625': Host not found`;
      assert.ok(answer.body.startsWith(beginning) && exchange?.body?.startsWith(beginning));
      assert.equal(core.model.requests[0]?.complaint, "resolves a name");
    },
  },
  {
    what: "each form of /connect, to the byte",
    matches: ({ request }) => request.includes(" /connect"),
    replay: async (scene, exchanges) => assertAll(await scene.start(), exchanges),
  },
  {
    what: "each form of /droppeer, /unban and /bans, to the byte",
    matches: ({ request }) => /\/(droppeer|unban|bans)/.test(request),
    replay: async (scene, exchanges, { observed }) => {
      const { keys } = observed["b_network"] as { readonly keys: Readonly<Record<string, string>> };
      const core = await scene.start();
      let port = 30_000;
      for (const [name, key] of Object.entries(keys)) await scene.startPeer(core, (port += 1), { name, key });
      await scene.clock.advance(40);
      for (const exchange of exchanges) {
        await assertSame(core, exchange);
        // In the recording, a dropped peer is back before the next request.
        await scene.clock.advance(30_000);
      }
    },
  },
  {
    what: "commands that say nothing of the state, to the byte",
    matches: ({ request }) => /\/(self-check|logrotate)/.test(request),
    replay: async (scene, exchanges) => assertAll(await scene.start(), exchanges),
  },
  {
    what: "no peers",
    matches: (exchange) =>
      / \/peers/.test(exchange.request) && !/"(in|out)bound" : \[/.test(exchange.body ?? ""),
    replay: async (scene, exchanges) => assertAll(await scene.start(), exchanges),
  },
  {
    what: "a dial is a string",
    matches: (exchange) => hasPending(exchange) && exchange.body?.includes('"inbound" : [') === false,
    replay: async (scene, exchanges) => {
      const core = await scene.start();
      scene.network.connect(core.model, "127.0.0.1:25627");
      await assertAll(core, exchanges);
    },
  },
  {
    what: "three Cores that have just dialed one another show strings, the callers' with port 0 until they said HELLO",
    matches: hasPending,
    apart: true,
    replay: async (scene, [exchange]) => {
      const ports = [21_625, 21_627, 21_629];
      const cores: FakeCore[] = [];
      for (const port of ports) cores.push(await scene.start({}, port));
      for (const [index, core] of cores.entries())
        for (const port of ports)
          if (port !== ports[index]) scene.network.connect(core.model, `127.0.0.1:${port}`);
      const early = exchange?.body?.includes(":0") === true;
      if (!early) await scene.clock.advance(10);
      const core = cores[early ? 0 : 1];
      if (core && exchange) await assertSame(core, exchange);
    },
  },
  {
    what: "authenticated peers are objects",
    matches: (exchange) => hasAuthenticated(exchange) && !exchange.request.includes("compact=false"),
    apart: true,
    replay: async (scene, [exchange], { observed }) => {
      const { keys } = observed["b_network"] as { readonly keys: Readonly<Record<string, string>> };
      const real = parseMasked(exchange?.body ?? "") as Peers;
      const core = await scene.start();
      const others = real.authenticated_peers.outbound ?? [];
      for (const { address, id } of others) {
        const [name = id, key = id] = Object.entries(keys).find((pair) => pair.includes(id)) ?? [];
        await scene.startPeer(core, Number(address.split(":")[1]), { name, key });
      }
      await scene.clock.advance(30_000);
      for (const address of real.pending_peers.outbound ?? []) {
        scene.network.addSilent(address);
        scene.network.connect(core.model, address);
      }
      const answer = await sendRaw(core.port, exchange?.request ?? "");
      assertHead(answer, exchange ?? { id: "", request: "" });
      assert.deepEqual(parseMasked(answer.body), real);
    },
  },
  {
    what: "/info, in each state",
    matches: isInfo,
    apart: true,
    replay: async (scene, [exchange]) => {
      const { info } = JSON.parse(exchange?.body ?? "") as InfoBody;
      const core = await scene.startLike(info);
      if (info.state === "Stopping") core.model.script = { state: "Stopping" };
      const answer = await sendRaw(core.port, exchange?.request ?? "");
      assertHead(answer, exchange ?? { id: "", request: "" });
      assertInfo(answer.body, exchange?.body ?? "");
    },
  },
  {
    what: "the command line's offline-info has the shape of /info",
    matches: ({ request }) => request === "offline-info",
    replay: async (scene, [exchange]) => {
      const { info } = JSON.parse(exchange?.body ?? "") as InfoBody;
      const { refusesWhileBooting } = (await scene.start()).model.traits;
      const core = await scene.startLike({ ...info, state: "Synced!" });
      core.model.script = refusesWhileBooting ? {} : { state: "Booting" };
      const body = (await sendRaw(core.port, "GET /info?compact=false")).body.replace("Synced!", "Booting");
      assertInfo(body, exchange?.body ?? "");
    },
  },
];
