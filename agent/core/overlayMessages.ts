import { createHash, createHmac, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import type { Socket } from "node:net";
import { OperationalError } from "../../lib/runtime/OperationalError.ts";

/** The messages that open a connection with Core's peer port, as in Stellar-overlay.x. */

/** MessageType. */
export const messageTypes = { auth: 2, peers: 5, hello: 13 } as const;

/** The port that the agent announces. Core demands one, and nothing listens there. */
export const announcedPort = 1;

/** EnvelopeType, in Stellar-ledger-entries.x. */
const envelopeTypeAuth = 3;

/** AUTH_MSG_FLAG_FLOW_CONTROL_BYTES_REQUESTED. */
const authFlags = 200;

/** Core's own limit for messages before authentication (MAX_UNAUTH_MESSAGE_SIZE). */
const longestMessage = 4_096;

/** Seconds since 1970, in the far future. */
const expiration = 2 ** 40;

/** After the version of the envelope, its sequence number and the type. */
const bodyAt = 16;

/** No Core answers at the address. */
export class NoHelloError extends OperationalError {
  override readonly name = "NoHelloError";
}

/** What each side of a handshake contributes to its keys. */
export interface Session {
  /** An X25519 public key. */
  readonly sessionKey: Buffer;
  readonly nonce: Buffer;
}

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
export function bytesOf(publicKey: KeyObject): Buffer {
  return publicKey.export({ type: "spki", format: "der" }).subarray(-32);
}

/** The first message in a direction, with its record mark. A HELLO has no MAC, and does not count. */
function seal(fields: readonly Buffer[], macKey?: Buffer): Buffer {
  const signed = Buffer.concat([hyper(0), ...fields]);
  const mac = macKey ? createHmac("sha256", macKey).update(signed).digest() : Buffer.alloc(32);
  const message = Buffer.concat([integer(0), signed, mac]);
  return Buffer.concat([integer(0x80000000 + message.length), message]);
}

/** A HELLO as an unknown node would send it, which speaks all versions of the overlay up to `overlayVersion`. */
export function writeHello(passphrase: string, overlayVersion: number, session: Session): Buffer {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  const networkId = sha256(Buffer.from(passphrase));
  const signed = sha256(networkId, integer(envelopeTypeAuth), hyper(expiration), session.sessionKey);
  const versions = [integer(0), integer(overlayVersion), integer(0)];
  const [versionText, port] = [integer(0), integer(announcedPort)];
  const nodeId = [integer(0), bytesOf(publicKey)];
  const certificate = [session.sessionKey, hyper(expiration), integer(64), sign(null, signed, privateKey)];
  const head = [integer(messageTypes.hello), ...versions, networkId, versionText, port];
  return seal([...head, ...nodeId, ...certificate, session.nonce]);
}

export function writeAuth(macKey: Buffer): Buffer {
  return seal([integer(messageTypes.auth), integer(authFlags)], macKey);
}

/** Undefined if the message is too short to have one. */
export function typeOf(message: Buffer): number | undefined {
  return message.length < bodyAt ? undefined : message.readUInt32BE(bodyAt - 4);
}

/** @throws NoHelloError for any other message */
export function readHello(message: Buffer): Session & { readonly nodeId: Buffer } {
  const textAt = bodyAt + 3 * 4 + 32;
  const isHello = typeOf(message) === messageTypes.hello && message.length >= textAt + 4;
  const nodeIdAt = isHello ? textAt + 4 + 4 * Math.ceil(message.readUInt32BE(textAt) / 4) + 4 + 4 : Infinity;
  const nonceAt = nodeIdAt + 32 + 32 + 8 + 4 + 64;
  if (message.length < nonceAt + 32) throw new NoHelloError("something else than a Core answers there");
  const at = (offset: number): Buffer => message.subarray(offset, offset + 32);
  return { nodeId: at(nodeIdAt), sessionKey: at(nodeIdAt + 32), nonce: at(nonceAt) };
}

/** The `ip:port` of each entry of PEERS. Core knows IPv4 only, so every entry has the same length. */
export function readAddresses(message: Buffer): readonly string[] {
  const addresses: string[] = [];
  const end = message.length - 32;
  for (let at = bodyAt + 4; at + 16 <= end && message.readUInt32BE(at) === 0; at += 16)
    addresses.push(`${message.subarray(at + 4, at + 8).join(".")}:${message.readUInt32BE(at + 8)}`);
  return addresses;
}

/**
 * The messages that arrive, without their record marks. The socket stays open if the caller stops reading.
 *
 * @throws NoHelloError if one is too long, or the connection ends within it
 */
export async function* readMessages(socket: Socket): AsyncGenerator<Buffer, undefined> {
  let received = Buffer.alloc(0);
  const length = (): number => (received.length < 4 ? 0 : received.readUInt32BE(0) & 0x7fffffff);
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    received = Buffer.concat([received, chunk]);
    while (length() <= longestMessage && received.length >= 4 + length()) {
      yield received.subarray(4, 4 + length());
      received = received.subarray(4 + length());
    }
    if (length() > longestMessage) break;
  }
  if (received.length > 0) throw new NoHelloError("no Core answers there");
}
