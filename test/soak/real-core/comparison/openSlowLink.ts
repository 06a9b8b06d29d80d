import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

interface SlowLink {
  /** An address of this process. The target sees calls come from it. */
  readonly ip: string;
  readonly target: { readonly host: string; readonly port: number };
  readonly roundTripMs: number;
  readonly signal: AbortSignal;
}

/** Resolves with the `ip:port` of a proxy that adds latency. Not every kernel has netem. */
export async function openSlowLink({ ip, roundTripMs, signal, target }: SlowLink): Promise<string> {
  const forward = (from: Socket, to: Socket): void => {
    from.on("data", (chunk) => setTimeout(() => to.write(chunk), roundTripMs / 2));
    from.on("error", () => undefined);
    from.on("close", () => to.destroy());
  };
  const server = createServer({ noDelay: true }, (caller) => {
    const called = connect({ ...target, localAddress: ip, noDelay: true });
    forward(caller, called);
    forward(called, caller);
  });
  await once(server.listen({ host: ip, port: 0, signal }), "listening");
  return `${ip}:${(server.address() as AddressInfo).port}`;
}
