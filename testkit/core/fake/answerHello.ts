import { hash } from "node:crypto";
import type { Socket } from "node:net";

/** Where the network's id and what follows it begin in a HELLO with its record mark (Stellar-overlay.x). */
const [networkAt, restAt] = [32, 64];

/** After an empty version text, the port and the type of the key. */
const keyAt = restAt + 12;

/** Milliseconds until Core closes a connection that it has dropped (TCPPeer::drop, v27.1.0). */
const linger = 5_000;

/** True if these first bytes begin with XDR's record mark. */
export function isHello(bytes: Buffer): boolean {
  return (bytes[0] ?? 0) >= 0x80;
}

/**
 * Answers an agent's HELLO as Core does: with its own node id on the same network, and with silence on another. The
 * key follows from the name, and the certificate is not valid.
 */
export function answerHello(socket: Socket, hello: Buffer, name: string, passphrase: string): void {
  socket.resume();
  if (!hello.subarray(networkAt, restAt).equals(hash("sha256", passphrase, "buffer"))) {
    setTimeout(() => socket.end(), linger).unref();
    return;
  }
  const answer = Buffer.from(hello);
  hash("sha256", name, "buffer").copy(answer, keyAt);
  socket.end(answer);
}
