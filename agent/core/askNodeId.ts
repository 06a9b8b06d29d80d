import { createHash, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { once } from "node:events";
import { type Socket, connect } from "node:net";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { OperationalError } from "../../lib/runtime/OperationalError.ts";
import { encodeStrkey } from "./strkey.ts";

/** MessageType and EnvelopeType, in Stellar-overlay.x and Stellar-ledger-entries.x. */
const [hello, envelopeTypeAuth] = [13, 3];

/** Core's own limit for messages before authentication (MAX_UNAUTH_MESSAGE_SIZE). */
const longestMessage = 4_096;

/** Seconds since 1970, in the far future. */
const expiration = 2 ** 40;

/** No Core answers at the address. */
class NoHelloError extends OperationalError {
  override readonly name = "NoHelloError";
}

/** A Core listens at the address, and it has another passphrase. */
export class OtherNetworkError extends OperationalError {
  override readonly name = "OtherNetworkError";

  constructor() {
    super("its Core is on another network");
  }
}

/** Milliseconds to hold back a HELLO. Core waits 2 s for it (PEER_AUTHENTICATION_TIMEOUT). */
const helloDelayMs = 250;

function integer(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function hyper(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
}

function sha256(...parts: readonly Buffer[]): Buffer {
  return createHash("sha256").update(Buffer.concat(parts)).digest();
}

/** The last 32 bytes of a public key in DER are the key itself (RFC 8410). */
function newKeyPair() {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  return { privateKey, publicKey: publicKey.export({ type: "spki", format: "der" }).subarray(-32) };
}

/**
 * A HELLO as an unknown node would send it, with the signature that Core checks first. Version 0 makes Core end the
 * conversation right after its own HELLO, before it stores anything about the caller.
 */
function writeHello(passphrase: string): Buffer {
  const { privateKey, publicKey } = newKeyPair();
  const networkId = sha256(Buffer.from(passphrase));
  const sessionKey = randomBytes(32);
  const signed = sha256(networkId, integer(envelopeTypeAuth), hyper(expiration), sessionKey);
  const versions = [integer(0), integer(0), integer(0)];
  const [versionText, listeningPort] = [integer(0), integer(1)];
  const certificate = [sessionKey, hyper(expiration), integer(64), sign(null, signed, privateKey)];
  const nodeId = [integer(0), publicKey];
  const [version, sequence, nonce, code] = [integer(0), hyper(0), randomBytes(32), Buffer.alloc(32)];
  const head = [version, sequence, integer(hello), ...versions, networkId, versionText, listeningPort];
  const message = Buffer.concat([...head, ...nodeId, ...certificate, nonce, code]);
  return Buffer.concat([integer(0x80000000 + message.length), message]);
}

/** The node id in a HELLO, without its record mark; undefined for any other message. */
function readNodeId(message: Buffer): string | undefined {
  const versionAt = 4 + 8 + 4 + 3 * 4 + 32;
  if (message.length < versionAt + 4 || message.readUInt32BE(12) !== hello) return undefined;
  const nodeIdAt = versionAt + 4 + 4 * Math.ceil(message.readUInt32BE(versionAt) / 4) + 4 + 4;
  const key = message.subarray(nodeIdAt, nodeIdAt + 32);
  return key.length === 32 ? encodeStrkey("publicKey", key) : undefined;
}

/** The first message; undefined if the connection ends before its first byte. */
async function readMessage(socket: Socket): Promise<Buffer | undefined> {
  let received = Buffer.alloc(0);
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    received = Buffer.concat([received, chunk]);
    if (received.length < 4) continue;
    const length = received.readUInt32BE(0) & 0x7fffffff;
    if (length > longestMessage) break;
    if (received.length >= 4 + length) return received.subarray(4, 4 + length);
  }
  if (received.length === 0) return undefined;
  throw new NoHelloError("no Core answers there");
}

/** Sends a HELLO and reads the answer. With `isDelayed`, the other side must wait for the HELLO. */
async function exchangeHello(
  address: string,
  passphrase: string,
  { isDelayed, signal }: { readonly isDelayed: boolean; readonly signal: AbortSignal },
): Promise<Buffer | undefined> {
  const [host = "", port = ""] = address.split(":");
  const socket = connect({ host, port: Number(port), signal });
  try {
    await once(socket, "connect");
    const answer = readMessage(socket);
    // A real socket needs real time.
    const pause = async (): Promise<string> => systemClock.sleep(helloDelayMs, signal).then(() => "waited");
    if (isDelayed && (await Promise.race([answer, pause()])) !== "waited")
      throw new NoHelloError("no Core answers there: the connection ends at once");
    socket.write(writeHello(passphrase));
    return await answer;
  } finally {
    socket.destroy();
  }
}

/**
 * Asks the Core that listens for peers at `ip:port` for its node id. This works whatever address its own connections come
 * from. The answer is not verified: a host that names another's id only keeps this Core from dialing it.
 *
 * Source: Peer::recvHello in src/overlay/Peer.cpp, v27.1.0: Core answers every HELLO whose certificate is signed for
 * its network with its own, and checks the caller's version only then. A certificate for another network fails
 * PeerAuth::verifyRemoteAuthCert, so Core sends nothing, not even "wrong network passphrase", logs only at debug level,
 * and closes the connection 5 s later (TCPPeer::drop). A Core with too many pending handshakes (TCPPeer::accept) and a
 * proxy without a backend also close silently, but they don't wait for the HELLO. A second, delayed HELLO tells
 * these apart. A Core whose inbound slots are full, or that has PREFERRED_PEERS_ONLY, still answers. The scenario `probe`
 * of `npm run test:long -- core` checks this on a real Core, and that Core logs no warning for it.
 *
 * @throws OtherNetworkError if the Core has another passphrase
 */
export async function askNodeId(address: string, passphrase: string, signal: AbortSignal): Promise<string> {
  const answer =
    (await exchangeHello(address, passphrase, { isDelayed: false, signal })) ??
    (await exchangeHello(address, passphrase, { isDelayed: true, signal }));
  if (!answer) throw new OtherNetworkError();
  const id = readNodeId(answer);
  if (id === undefined) throw new NoHelloError("something else than a Core answers there");
  return id;
}
