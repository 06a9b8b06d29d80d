import { once } from "node:events";
import { createServer } from "node:net";

/** Below the kernel's ephemeral ports, which start at 32768 by default. */
const [lowest, highest] = [12_000, 31_999];
const taken = new Set<number>();

/**
 * Returns a different free local port on each call. No outgoing connection can take the port before its server listens,
 * or while the server is stopped.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = lowest + Math.floor(Math.random() * (highest - lowest + 1));
    if (taken.has(port) || !(await isFree(port))) continue;
    taken.add(port);
    return port;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  try {
    // On all addresses, as Core listens for its peers.
    await once(server.listen(port), "listening");
  } catch {
    return false;
  }
  server.close();
  await once(server, "close");
  return true;
}
