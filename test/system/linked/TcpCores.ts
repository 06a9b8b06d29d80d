import type { Server } from "node:net";
import { networkInterfaces } from "node:os";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { StagedFakeCore, type StageCores } from "../../../testkit/core/StageCore.ts";
import { TcpNetwork } from "../cluster/TcpNetwork.ts";

/** Returns a non-loopback IPv4 address of this machine, because endpoints can't have loopback addresses. */
export function findOwnAddress(): string | undefined {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ family, internal }) => family === "IPv4" && !internal)?.address;
}

/** Fake Cores that connect over TCP, on different ports of one address. Each cluster's first Core is in the quorum. */
export class TcpCores implements StageCores<StagedFakeCore> {
  readonly #host: string;
  readonly #members: readonly string[];
  readonly #servers: Server[] = [];

  constructor(host: string, members: readonly string[]) {
    this.#host = host;
    this.#members = members;
  }

  async make(pod: string): Promise<StagedFakeCore> {
    const port = await freePort();
    const quorum = { members: this.#members, threshold: Math.ceil((this.#members.length + 1) / 2) };
    const network = new TcpNetwork({ clock: systemClock, port, ...quorum });
    const core = new StagedFakeCore({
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
