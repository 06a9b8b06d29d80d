import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { OperationalError } from "../../lib/runtime/OperationalError.ts";
import { NoHelloError, readHello, readMessages, writeHello } from "./overlayMessages.ts";
import { encodeStrkey } from "./strkey.ts";

/** A Core listens at the address, and it has another passphrase. */
export class OtherNetworkError extends OperationalError {
  override readonly name = "OtherNetworkError";

  constructor() {
    super("its Core is on another network");
  }
}

/** Milliseconds to hold back a HELLO. Core waits 2 s for it (PEER_AUTHENTICATION_TIMEOUT). */
const helloDelayMs = 250;

/** It makes Core end the conversation right after its own HELLO, before it stores anything about the caller. */
const noOverlayVersion = 0;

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
    const answer = readMessages(socket).next();
    // A real socket needs real time.
    const pause = async (): Promise<string> => systemClock.sleep(helloDelayMs, signal).then(() => "waited");
    if (isDelayed && (await Promise.race([answer, pause()])) !== "waited")
      throw new NoHelloError("no Core answers there: the connection ends at once");
    socket.write(
      writeHello(passphrase, noOverlayVersion, { sessionKey: randomBytes(32), nonce: randomBytes(32) }),
    );
    return (await answer).value;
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
  return encodeStrkey("publicKey", readHello(answer).nodeId);
}
