import {
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from "node:crypto";
import { connect } from "node:net";
import type { CorePeer } from "./CoreApi.ts";
import {
  announcedPort,
  bytesOf,
  messageTypes,
  NoHelloError,
  readAddresses,
  readHello,
  readMessages,
  type Session,
  typeOf,
  writeAuth,
  writeHello,
} from "./overlayMessages.ts";

/** Above every Core's minimum. The call ends before the messages that differ between versions. */
const anyOverlayVersion = 2 ** 31;

/** The caller's key for its MACs (PeerAuth::getSendingMacKey, v27.1.0). */
function deriveMacKey(privateKey: KeyObject, own: Session, core: Session): Buffer {
  const key = { kty: "OKP", crv: "X25519", x: core.sessionKey.toString("base64url") };
  const secret = diffieHellman({ privateKey, publicKey: createPublicKey({ key, format: "jwk" }) });
  const material = Buffer.concat([secret, own.sessionKey, core.sessionKey]);
  const info = Buffer.concat([Buffer.of(0), own.nonce, core.nonce]);
  return Buffer.from(hkdfSync("sha256", material, Buffer.alloc(32), info, 32));
}

/** True for the agent's call in `/peers`, and for Core's attempts to call back. */
export function isOwnCall({ address }: CorePeer): boolean {
  return address.startsWith("127.") && address.endsWith(`:${announcedPort}`);
}

/**
 * Calls the agent's own Core at its peer port, as a node with a new key, and stays its inbound peer until the signal
 * aborts. It sends HELLO and AUTH and nothing else, so Core floods nothing to it. Resolves with the addresses that Core
 * tells every caller: up to 50 from its table, none of them private, and first those that it has dialed.
 *
 * Source: Peer::recvAuth in src/overlay/Peer.cpp and PeerManager::getPeersToSend, v27.1.0. Core sends them before it
 * looks for a slot, and no PEERS if it knows none. It stores the caller as `127.0.0.1:1`, which other Cores ignore. The
 * scenario `call` of `npm run test:long -- core` checks this on a real Core.
 */
export async function callCore(
  address: string,
  passphrase: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const [host = "", port = ""] = address.split(":");
  const { privateKey, publicKey } = generateKeyPairSync("x25519");
  const own = { sessionKey: bytesOf(publicKey), nonce: randomBytes(32) };
  const socket = connect({ host, port: Number(port), signal });
  // The abort that ends the call comes as an error, when nothing reads anymore.
  socket.on("error", () => undefined);
  const messages = readMessages(socket);
  const next = async (): Promise<Buffer> => {
    const { value } = await messages.next();
    if (!value) throw new NoHelloError("Core ended the call");
    return value;
  };
  socket.write(writeHello(passphrase, anyOverlayVersion, own));
  socket.write(writeAuth(deriveMacKey(privateKey, own, readHello(await next()))));
  if (typeOf(await next()) !== messageTypes.auth) throw new NoHelloError("Core refused the handshake");
  const message = await next();
  await messages.return(undefined);
  socket.resume();
  return typeOf(message) === messageTypes.peers ? readAddresses(message) : [];
}
