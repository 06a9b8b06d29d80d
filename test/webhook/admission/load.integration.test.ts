import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:https";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, beforeEach, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { MemoryGroup, peakMemory } from "../../../testkit/process/MemoryGroup.ts";
import { MemoryPlane } from "../../../testkit/cluster/planes.ts";
import { readLimits } from "../../../testkit/programs/readLimits.ts";
import { WebhookReplica } from "../../../testkit/programs/WebhookReplica.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { admissionReview } from "./admissionReview.ts";
import { attackBodies } from "./attackBodies.ts";
import { Upload } from "./Upload.ts";

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const mebibyte = 2 ** 20;

const { memory, ...image } = await readLimits("webhook");

/** Posts a review from 127.0.0.`from`. Returns the response status or the error. */
function post(port: number, body: string, from = 2): Promise<number | string> {
  return new Promise((resolve) => {
    const localAddress = `127.0.0.${from}`;
    const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(body) };
    const call = { host: "127.0.0.1", port, localAddress, path: "/mutate", method: "POST", headers };
    const outgoing = request({ ...call, agent: false, rejectUnauthorized: false }, (incoming) => {
      incoming.resume();
      incoming.on("end", () => resolve(incoming.statusCode ?? 0));
      incoming.on("error", (error) => resolve(error.message));
    });
    outgoing.on("error", (error) => resolve(error.message));
    outgoing.end(body);
  });
}

describe(`the webhook's process in ${memory / mebibyte} MiB`, () => {
  let directory: string;
  let plane: MemoryPlane;
  let group: MemoryGroup | undefined;
  let replica: WebhookReplica;

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "webhook-load-"));
    plane = await MemoryPlane.open({ directory });
    await plane.installChart("stellar-system");
  });
  after(async () => {
    await plane.close();
    await rm(directory, { recursive: true, force: true });
  });

  beforeEach(async () => {
    group = await MemoryGroup.open("webhook-load", memory);
    replica = await WebhookReplica.start({
      plane,
      namespace: "stellar-system",
      program: folder("../../../dist/webhook.js"),
      directory,
      called: false,
      circumstances: { ...image, ...(group && { cgroup: group.members }) },
    });
    // Readiness is not required, because nothing calls the webhook through its Service here.
    await eventually("it answers", longPatience, async () => (await healthy()) === 200);
  });
  afterEach(async () => {
    await replica.process.stop();
    await group?.close();
  });

  const healthy = (): Promise<number | string> => post(replica.port, JSON.stringify(admissionReview()), 9);

  /** Asserts that the process is alive, still responds, and never reached its memory limit. */
  async function survives(what: string): Promise<void> {
    assert.ok(replica.process.alive, `it was ended by ${what}`);
    assert.equal(await healthy(), 200);
    const peak = await peakMemory(replica.process, group);
    console.log(`${what}: at most ${(peak / mebibyte).toFixed(0)} MiB`);
    assert.ok(peak < 0.9 * memory, `${(peak / mebibyte).toFixed(0)} MiB`);
  }

  it("survives a body of any form", async () => {
    for (const [name, body] of attackBodies(6.9 * mebibyte)) {
      const status = await post(replica.port, body);
      assert.ok(status === 200 || status === 413, `${name}: ${status}`);
      await survives(name);
    }
  });

  it("survives many of the worst bodies at once, and those that stop half way", async () => {
    // As many values and bytes as the server accepts.
    const worst = attackBodies(0.37 * mebibyte, 9 * mebibyte);
    // Encode them first, and only once: the server gives each request 10 s from its first byte.
    const bodies = ["empty objects", "arrays in arrays", "objects of unlike fields"].map((name) =>
      Buffer.from(worst.get(name) ?? ""),
    );
    const unfinished = Buffer.alloc(8 * mebibyte, " ");
    const hoards = await Promise.all(
      Array.from({ length: 30 }, (_, index) => Upload.begin(replica.port, 3 + (index % 3), 9 * mebibyte)),
    );
    await Promise.all(hoards.map((hoard) => hoard.send(unfinished)));
    assert.equal(await healthy(), 200, "the API server's own is taken meanwhile");
    // Connect all clients before this process gets busy sending: a handshake may take 5 s.
    const uploads = await Promise.all(
      Array.from({ length: 30 }, async (_, index) => {
        const body = bodies[index % 3] ?? Buffer.alloc(0);
        return { body, upload: await Upload.begin(replica.port, 6 + (index % 3), body.length) };
      }),
    );
    const answers = await Promise.all(
      uploads.map(async ({ body, upload }) => {
        await upload.send(body);
        return upload.end();
      }),
    );
    // A client that is still writing when it is rejected may see only a closed connection. On a busy
    // machine, one may take longer than the server allows, and gets 408.
    const isExpected = (answer: string): boolean => /^(HTTP\/1\.1 (200|408|503) |$)/.test(answer);
    assert.ok(answers.every(isExpected), answers.join("\n"));
    await survives("sixty bodies of 9 MiB");
    for (const hoard of hoards) assert.match(await hoard.stall(), /^(HTTP\/1\.1 408 |$)/);
    assert.equal(await healthy(), 200);
    assert.deepEqual(replica.process.logged("http.failed"), []);
  });

  it("survives five thousand connections that say nothing, or half of something", async () => {
    const sockets: Socket[] = [];
    for (let number = 0; number < 5_000; number += 1) {
      const socket = await Upload.connect(replica.port, 2 + (number % 3));
      // The first bytes of a TLS handshake.
      if (number % 2 === 0) socket.write(Buffer.from("16030102000100", "hex"));
      sockets.push(socket);
    }
    assert.equal(await healthy(), 200, "the API server still gets in");
    await survives("five thousand connections");
    for (const socket of sockets) socket.destroy();
  });
});
