import assert from "node:assert/strict";
import { once } from "node:events";
import { constants, createSecureServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { it, type TestContext } from "node:test";
import { ClusterClient } from "../../../cli/cluster/ClusterClient.ts";
import { connectWith } from "../../../cli/cluster/connectWith.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { KubeConfig } from "../../../lib/kube/clientNode.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { type Clock, systemClock } from "../../../lib/runtime/Clock.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";

const { signal } = new AbortController();
const authority = await issueAuthority(Date.now());
const { certificate: cert, privateKey: key } = await issueLeaf(authority, ["127.0.0.1"]);
const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "a", name: "a" } };
const reference = { apiVersion: "v1", kind: "ConfigMap", ...map.metadata };
const call = { signal, deadline: 50_000 };

type Answer = (stream: ServerHttp2Stream) => void;

const status =
  (code: number, retryAfter?: number): Answer =>
  (stream) => {
    stream.respond({
      ":status": code,
      ...(retryAfter !== undefined && { "retry-after": String(retryAfter) }),
    });
    stream.end(JSON.stringify(map));
  };
const fine = status(200);
const refuse: Answer = (stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM);
const sockets = new Set<Socket>();
const hangUp: Answer = () => sockets.forEach((socket) => socket.destroy());
const breakOff: Answer = (stream) => {
  stream.respond({ ":status": 200 });
  stream.write("first\n", () => stream.session?.ping(() => hangUp(stream)));
};

/** Clients of a server that gives these answers in turn, and then repeats the last. Short waits are only recorded. */
async function setUp(t: TestContext, ...answers: readonly Answer[]) {
  const seen = { requests: 0, waits: [] as number[] };
  const server = createSecureServer({ cert, key }).listen(0, "127.0.0.1");
  server.on("secureConnection", (socket: Socket) => sockets.add(socket));
  server.on("stream", (stream: ServerHttp2Stream) => {
    stream.on("error", () => undefined).resume();
    (answers[seen.requests++] ?? answers.at(-1))?.(stream);
  });
  await once(server, "listening");
  const config = new KubeConfig();
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const caData = Buffer.from(authority.certificate).toString("base64");
  config.loadFromClusterAndUser({ name: "a", server: url, caData, skipTLSVerify: false }, { name: "a" });
  const sleep: Clock["sleep"] = async (milliseconds, ended) =>
    milliseconds < 5_000 ? void seen.waits.push(milliseconds) : systemClock.sleep(milliseconds, ended);
  const [clock, connection] = [{ ...systemClock, sleep }, connectWith(config)];
  const command = new ClusterClient({ config, namespace: "a", connection }, { clock });
  const program = new HttpKubeApi({ clock, connection });
  t.after(() => {
    for (const one of [command, program, server]) one.close();
  });
  return { command, program, seen };
}

it("a command waits as long as Retry-After says after a 429 or a 5xx, for reads, writes and logs", async (t) => {
  const { command, seen } = await setUp(t, status(429, 1), fine, status(503, 2), fine, status(429, 3), fine);
  await command.get(reference, call);
  await command.create(map, call);
  for await (const line of command.lines({ path: "/log" }, signal)) assert.deepEqual(JSON.parse(line), map);
  assert.deepEqual(seen, { requests: 6, waits: [1_000, 2_000, 3_000] });
});

it("a command gives up after ten retries, with the server's error", async (t) => {
  const { command, seen } = await setUp(t, status(429, 1));
  await assert.rejects(command.get(reference, call), { status: 429 });
  assert.equal(seen.requests, 11);
});

it("nothing is retried without Retry-After, or after a refusal that waiting can't change", async (t) => {
  const { command, seen } = await setUp(t, status(429), status(500), status(403, 1));
  for (const status of [429, 500, 403]) await assert.rejects(command.get(reference, call), { status });
  assert.equal(seen.requests, 3);
});

it("a pod can't hold up a command with its own Retry-After", async (t) => {
  const { command, seen } = await setUp(t, status(503, 55));
  await assert.rejects(command.proxyPod({ ...map.metadata, port: 1 }, "/status", call), { status: 503 });
  assert.equal(seen.requests, 1);
});

it("a command repeats a read whose connection broke, but not a write", async (t) => {
  const { command, seen } = await setUp(t, hangUp, breakOff, fine, hangUp, fine);
  await command.get(reference, call);
  await assert.rejects(command.create(map, call), { reason: "ConnectionFailed" });
  assert.deepEqual(seen, { requests: 4, waits: [1_000, 1_000] });
});

it("a log that breaks off over HTTP/2 fails, and is not read twice", async (t) => {
  const { command } = await setUp(t, breakOff);
  const lines: string[] = [];
  await assert.rejects(async () => {
    for await (const line of command.lines({ path: "/log" }, signal)) lines.push(line);
  }, ApiError);
  assert.deepEqual(lines, ["first"]);
});

it("a program's loop gets a 429 at once, and waits by itself", async (t) => {
  const { program, seen } = await setUp(t, status(429, 1));
  await assert.rejects(program.get(reference, call), { status: 429, retryAfter: 1_000 });
  assert.equal(seen.requests, 1);
});

it("a refused stream is sent again, a write too", async (t) => {
  const { program, seen } = await setUp(t, refuse, fine);
  await program.create(map, call);
  assert.deepEqual(seen, { requests: 2, waits: [] });
});

it("a server that refuses every stream is asked with growing pauses, and then given up", async (t) => {
  const { program, seen } = await setUp(t, refuse);
  await assert.rejects(program.get(reference, call), /REFUSED_STREAM/);
  assert.deepEqual(seen, { requests: 9, waits: [50, 100, 200, 400, 800, 1_600] });
});
