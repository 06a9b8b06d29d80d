import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

/** An IPv4 address, a failure, no answer at all, or an address after some milliseconds. */
type DnsAnswer = string | { readonly ip: string; readonly after: number };

/** A DNS server on loopback that answers A queries (RFC 1035, 4.1). Names that it does not know get NXDOMAIN. */
export class DnsServer {
  /** Besides addresses: `silence` and `servfail`. */
  readonly names = new Map<string, DnsAnswer>();
  readonly asked: string[] = [];
  readonly #socket: Socket = createSocket("udp4");
  readonly #timers = new Set<NodeJS.Timeout>();

  static async start(port = 0): Promise<DnsServer> {
    const server = new DnsServer();
    const socket = server.#socket;
    socket.on("message", (query, from) =>
      server.#answer(query, (bytes) => socket.send(bytes, from.port, from.address)),
    );
    await once(socket.bind(port, "127.0.0.1"), "listening");
    return server;
  }

  get address(): string {
    return `127.0.0.1:${this.#socket.address().port}`;
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#socket.close();
  }

  #answer(query: Buffer, send: (bytes: Buffer) => void): void {
    const labels: string[] = [];
    let at = 12;
    for (let length; (length = query.readUInt8(at)) > 0; at += length + 1)
      labels.push(query.toString("latin1", at + 1, at + 1 + length));
    const name = labels.join(".").toLowerCase();
    this.asked.push(name);
    const known = this.names.get(name);
    if (known === "silence") return;
    const { after, ip } = typeof known === "object" ? known : { after: 0, ip: known };
    const code = ip === undefined ? 3 : ip === "servfail" ? 2 : 0;
    const hasRecord = code === 0 && query.readUInt16BE(at + 1) === 1;
    const record = hasRecord
      ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...(ip ?? "").split(".").map(Number)]
      : [];
    const header = [0x81, 0x80 + code, 0, 1, 0, hasRecord ? 1 : 0, 0, 0, 0, 0];
    const bytes = Buffer.from([...query.subarray(0, 2), ...header, ...query.subarray(12, at + 5), ...record]);
    if (after === 0) send(bytes);
    else this.#timers.add(setTimeout(send, after, bytes));
  }
}
