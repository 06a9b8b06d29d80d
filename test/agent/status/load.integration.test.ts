import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { text as readAll } from "node:stream/consumers";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../testkit/api/memory/MemoryApiServer.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { ManagedProcess } from "../../../testkit/process/ManagedProcess.ts";
import { MemoryGroup, peakMemory } from "../../../testkit/process/MemoryGroup.ts";
import { readLimits } from "../../../testkit/programs/readLimits.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";

const program = fileURLToPath(new URL("../../../dist/agent.js", import.meta.url));

const mebibyte = 2 ** 20;

const { memory, ...image } = await readLimits("agent");

/** Just under Node's default header size limit. */
const filler = `x-filler: ${"x".repeat(15_000)}`;

describe(`the agent's process in ${memory / mebibyte} MiB`, () => {
  let directory: string;
  let server: MemoryApiServer;
  let group: MemoryGroup | undefined;
  let agent: ManagedProcess;
  let port: number;

  /** Probes from a separate address, as the kubelet does. */
  function probe(from = 9): Promise<number | string> {
    return new Promise((resolve) => {
      const call = {
        host: "127.0.0.1",
        port,
        path: "/healthz",
        localAddress: `127.0.0.${from}`,
        agent: false,
      };
      const outgoing = request({ ...call, timeout: longPatience }, (incoming) => {
        incoming.resume();
        incoming.on("end", () => resolve(incoming.statusCode ?? 0));
        incoming.on("error", (error) => resolve(error.message));
      });
      outgoing.on("timeout", () => outgoing.destroy(new Error("timeout")));
      outgoing.on("error", (error) => resolve(error.message));
      outgoing.end();
    });
  }

  async function open(from: number, text: string): Promise<Socket> {
    const socket = connect({ port, host: "127.0.0.1", localAddress: `127.0.0.${from}` });
    socket.on("error", () => undefined);
    await once(socket, "connect");
    socket.write(text);
    return socket;
  }

  async function survives(what: string): Promise<void> {
    assert.ok(agent.alive, `it was ended by ${what}`);
    const peak = await peakMemory(agent, group);
    console.log(`${what}: at most ${(peak / mebibyte).toFixed(0)} MiB`);
    assert.ok(peak < 0.9 * memory, `${(peak / mebibyte).toFixed(0)} MiB`);
  }

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "agent-load-"));
    server = await MemoryApiServer.start({ api: new MemoryApi({ clock: systemClock }) });
    const kubeconfig = join(directory, "kubeconfig");
    await writeFile(kubeconfig, server.kubeconfig("admin"));
    group = await MemoryGroup.open("agent-load", memory);
    port = await freePort();
    agent = new ManagedProcess({
      name: "agent",
      program,
      environment: {
        KUBECONFIG: kubeconfig,
        POD_NAME: "alpha-0",
        POD_NAMESPACE: "stellar",
        POD_UID: "c0ffee",
        POD_IP: "10.0.0.1",
        CORE_URL: "http://127.0.0.1:1",
        PEERS_NAMESPACE: "stellar-system",
        PEERS_DIR: join(directory, "peers"),
        HEALTH_ADDRESS: `127.0.0.1:${port}`,
      },
      logFile: join(directory, "agent.log"),
      circumstances: { ...image, ...(group && { cgroup: group.members }) },
    });
    await eventually("it is healthy", longPatience, async () => (await probe()) === 200);
  });
  after(async () => {
    await agent.stop();
    await group?.close();
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });

  it("survives five thousand incomplete requests, and still answers probes", async () => {
    const sockets: Socket[] = [];
    for (let number = 0; number < 5_000; number += 1) {
      const text = `GET /status HTTP/1.1\r\nhost: a\r\n${number % 2 === 0 ? filler : "x: y"}`;
      sockets.push(await open(2 + (number % 3), text));
      if (number % 500 === 499) assert.equal(await probe(), 200, `after ${number + 1}`);
    }
    await survives("five thousand requests");
    assert.equal(await probe(2), 200, "and from one of those addresses");
    for (const socket of sockets) socket.destroy();
  });

  it("survives clients that send requests without reading the answers", async () => {
    const sockets: Socket[] = [];
    const many = "GET /metrics HTTP/1.1\r\nhost: a\r\n\r\nGET /status HTTP/1.1\r\nhost: a\r\n\r\n".repeat(
      200,
    );
    for (let number = 0; number < 200; number += 1) {
      const socket = await open(2 + (number % 3), many);
      socket.pause();
      sockets.push(socket);
    }
    await eventually("it answers", longPatience, async () => (await probe()) === 200);
    await survives("forty thousand answers that nobody reads");
    for (const socket of sockets) socket.destroy();
  });

  it("rejects headers over 4 KiB, and closes incomplete requests", async () => {
    const large = await open(2, `GET /healthz HTTP/1.1\r\nhost: a\r\nx: ${"x".repeat(4_096)}\r\n\r\n`);
    const [answer] = (await once(large, "data")) as [Buffer];
    assert.match(answer.toString(), /^HTTP\/1.1 431 /);
    const slow = await open(2, "GET /healthz HTTP/1.1\r\nhost: a\r\n");
    // 408 comes from the limit on headers. The limit on idle connections closes without an answer.
    assert.match(await readAll(slow), /^HTTP\/1.1 408 /);
  });
});
