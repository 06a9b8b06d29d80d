import assert from "node:assert/strict";
import { createHmac, createPublicKey, diffieHellman, generateKeyPairSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, it } from "node:test";
import { callCore } from "../../../agent/core/callCore.ts";

const [error, auth, peers, hello, sendMore] = [0, 2, 5, 13, 20];

const { privateKey, publicKey } = generateKeyPairSync("x25519");
const sessionKey = publicKey.export({ type: "spki", format: "der" }).subarray(-32);
const nonce = randomBytes(32);

/** A message of Stellar-overlay.x in its envelope, without a MAC. A number stands for four bytes. */
function message(...fields: readonly (number | Buffer)[]): Buffer {
  const encode = (field: number | Buffer) =>
    typeof field === "number" ? Buffer.from(field.toString(16).padStart(8, "0"), "hex") : field;
  const body = Buffer.concat([0, 0, 0, ...fields, Buffer.alloc(32)].map(encode));
  return Buffer.concat([encode(0x80000000 + body.length), body]);
}

const [any, signature] = [Buffer.alloc(32), Buffer.alloc(64)];
const coresHello = message(hello, 27, 41, 40, any, 0, 11_625, 0, any, sessionKey, 0, 0, 64, signature, nonce);

const hmac = (key: Buffer, ...parts: Buffer[]) =>
  createHmac("sha256", key).update(Buffer.concat(parts)).digest();

describe("the agent's call to its own Core", () => {
  let server: Server;
  let hangUp: AbortController;
  let received: Buffer[];
  let closed: Promise<unknown>;

  /** Calls a server that answers the HELLO as Core does, and the AUTH with `answer`. */
  async function call(answer: (socket: Socket) => void): Promise<readonly string[]> {
    [hangUp, received] = [new AbortController(), []];
    server = createServer((socket) => {
      closed = new Promise((resolve) => socket.on("close", resolve));
      socket.on("error", () => undefined);
      socket.on("data", (bytes: Buffer) =>
        received.push(bytes) === 1 ? socket.write(coresHello) : answer(socket),
      );
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    return callCore(`127.0.0.1:${(server.address() as AddressInfo).port}`, "Some Net", hangUp.signal);
  }

  const sending =
    (...messages: Buffer[]) =>
    (socket: Socket) =>
      void socket.write(Buffer.concat(messages));

  afterEach(() => {
    hangUp.abort();
    server.close();
  });

  it("signs its AUTH with the key that Core derives", async () => {
    await call(sending(message(auth, 200), message(sendMore, 1, 1)));
    const [ownHello = any, ownAuth = any] = received;
    const [callerKey, callerNonce] = [ownHello.subarray(-172, -140), ownHello.subarray(-64, -32)];
    const key = { kty: "OKP", crv: "X25519", x: callerKey.toString("base64url") };
    const secret = diffieHellman({ privateKey, publicKey: createPublicKey({ key, format: "jwk" }) });
    // curve25519DeriveSharedKey and PeerAuth::getReceivingMacKey, v27.1.0.
    const shared = hmac(Buffer.alloc(32), secret, callerKey, sessionKey);
    const macKey = hmac(shared, Buffer.of(0), callerNonce, nonce, Buffer.of(1));
    const unsigned = message(auth, 200).subarray(0, -32);
    assert.deepEqual(ownAuth, Buffer.concat([unsigned, hmac(macKey, unsigned.subarray(8))]));
  });

  it("brings the addresses that Core tells", async () => {
    const entries = [0, Buffer.of(198, 18, 0, 1), 11_625, 0, 0, Buffer.of(203, 0, 113, 9), 443, 3];
    const told = await call(sending(message(auth, 200), message(peers, 2, ...entries), message(error, 4, 0)));
    assert.deepEqual(told, ["198.18.0.1:11625", "203.0.113.9:443"]);
  });

  it("brings none if Core knows none", async () => {
    assert.deepEqual(await call(sending(message(auth, 200), message(sendMore, 1, 1))), []);
  });

  it("lasts until its signal aborts, whatever Core sends", async () => {
    const peer = Promise.withResolvers<Socket>();
    await call((socket) => {
      sending(message(auth, 200), message(sendMore, 1, 1))(socket);
      peer.resolve(socket);
    });
    const socket = await peer.promise;
    // More than the buffers hold, so the write ends only if the caller reads.
    await new Promise((resolve) => socket.write(Buffer.alloc(32 * 2 ** 20, 0xff), resolve));
    assert.deepEqual([socket.destroyed, received.length], [false, 2]);
    hangUp.abort();
    await closed;
  });

  const refusals: Readonly<Record<string, (socket: Socket) => void>> = {
    "answers with an error": sending(message(error, 3, 0)),
    "closes the connection": (socket) => socket.end(),
    "stops within a message": (socket) => socket.end(message(auth, 200).subarray(0, 9)),
  };
  for (const [what, answer] of Object.entries(refusals))
    it(`fails if Core ${what}`, async () => {
      await assert.rejects(call(answer), { name: "NoHelloError" });
    });

  it("fails with its signal if Core is silent", async () => {
    await assert.rejects(
      call(() => hangUp.abort()),
      { name: "AbortError" },
    );
  });
});
