import type { CoreModel } from "./CoreModel.ts";

/** A connection from one Core to another, from its first packet. */
export interface Link {
  readonly caller: CoreModel;
  /** The address that the caller dialed. */
  readonly address: string;
  /** The caller's `ip:port`, as the callee sees it. */
  readonly from: string;
  /** Undefined if no Core answers at the address. */
  readonly callee: CoreModel | undefined;
  readonly begunAt: number;
  /** When the callee learns the port that the caller listens on (HELLO); Infinity if never. */
  readonly knownAt: number;
  authenticatedAt: number | undefined;
  /** Both Cores dialed each other at the same time, so each refuses the other's connection. */
  doomed: boolean;
  /** One side vanished without closing the socket. Only the other side still has the connection. */
  dead: boolean;
}

/** The other side of a connection, with the address that `core` knows it by. */
export function peerOf(core: CoreModel, link: Link): { readonly key: string; readonly address: string } {
  return link.caller === core
    ? { key: link.callee?.key ?? "", address: link.address }
    : { key: link.caller.key, address: link.from };
}

const none: ReadonlySet<Link> = new Set();

/** All connections of a fake network, by Core. */
export class Links {
  readonly #byCore = new Map<CoreModel, Set<Link>>();

  add(link: Link): void {
    for (const core of [link.caller, link.callee])
      if (core) this.#byCore.set(core, (this.#byCore.get(core) ?? new Set()).add(link));
  }

  delete(link: Link): void {
    this.#byCore.get(link.caller)?.delete(link);
    if (link.callee) this.#byCore.get(link.callee)?.delete(link);
  }

  /** Ends the connection for `core` alone. */
  abandon(core: CoreModel, link: Link): void {
    this.#byCore.get(core)?.delete(link);
    link.dead = true;
  }

  has(link: Link): boolean {
    return this.of(link.caller).has(link) || (link.callee !== undefined && this.of(link.callee).has(link));
  }

  of(core: CoreModel): ReadonlySet<Link> {
    return this.#byCore.get(core) ?? none;
  }

  /** The Core's pending or authenticated connection with this address, if the Core can know it. */
  find(core: CoreModel, address: string, now: number): Link | undefined {
    for (const link of this.of(core)) {
      if (link.caller === core && link.address === address) return link;
      if (link.callee === core && link.knownAt <= now && link.from === address) return link;
    }
    return undefined;
  }

  /** All connections between the two, in either direction. */
  between(a: CoreModel, b: CoreModel): readonly Link[] {
    return [...this.of(a)].filter(({ caller, callee }) => caller === b || callee === b);
  }

  /** The authenticated peers that the Core hears from. */
  *neighbours(core: CoreModel): Iterable<CoreModel> {
    for (const { caller, callee, authenticatedAt, dead } of this.of(core))
      if (authenticatedAt !== undefined && callee && !dead) yield caller === core ? callee : caller;
  }

  /** A copy of the connections that carry messages, by Core. */
  open(): ReadonlyMap<CoreModel, readonly Link[]> {
    const carries = ({ authenticatedAt, dead }: Link): boolean => authenticatedAt !== undefined && !dead;
    return new Map([...this.#byCore].map(([core, links]) => [core, [...links].filter(carries)]));
  }

  /** The connections that take the Core's slots of one direction. */
  authenticated(core: CoreModel, direction: "inbound" | "outbound"): readonly Link[] {
    const found: Link[] = [];
    for (const link of this.of(core))
      if (link.authenticatedAt !== undefined && (link.caller === core) === (direction === "outbound"))
        found.push(link);
    return found;
  }

  /** The number of authenticated peers that called the Core, and that it called. */
  slots(core: CoreModel): { readonly inbound: number; readonly outbound: number } {
    let [inbound, outbound] = [0, 0];
    for (const { caller, authenticatedAt } of this.of(core)) {
      if (authenticatedAt === undefined) continue;
      if (caller === core) outbound += 1;
      else inbound += 1;
    }
    return { inbound, outbound };
  }
}
