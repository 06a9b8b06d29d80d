import type { Server } from "node:net";
import { networkInterfaces } from "node:os";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { LocalFakeCore, type LocalCores } from "../../../testkit/core/LocalCore.ts";
import { TcpNetwork } from "../cluster/TcpNetwork.ts";

/** Returns a non-loopback IPv4 address of this machine, because endpoints can't have loopback addresses. */
export function findOwnAddress(): string | undefined {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ family, internal }) => family === "IPv4" && !internal)?.address;
}

/** Fake Cores that connect over TCP, on different ports of one address. Each cluster's first Core is in the quorum. */
export class TcpCores implements LocalCores<LocalFakeCore> {
  readonly #host: string;
  readonly #members: readonly string[];
  readonly #servers: Server[] = [];

  constructor(host: string, members: readonly string[]) {
    this.#host = host;
    this.#members = members;
  }

  async make(pod: string): Promise<LocalFakeCore> {
    const port = await freePort();
    const quorum = { members: this.#members, threshold: Math.ceil((this.#members.length + 1) / 2) };
    const network = new TcpNetwork({ clock: systemClock, port, ...quorum });
    const core = new LocalFakeCore({
      clock: systemClock,
      network,
      name: pod,
      address: `${this.#host}:${port}`,
      passphrase: knownPassphrases.get("testnet") ?? "",
    });
    await core.start();
    this.#servers.push(await network.listen(this.#host));
    return core;
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }
}
