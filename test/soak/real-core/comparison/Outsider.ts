import { eventually } from "../../../../testkit/time/eventually.ts";
import type { Host } from "./Host.ts";
import { type HostedCore, peerPort } from "./HostedCore.ts";
import type { Router } from "./Router.ts";

/** A validator on a machine outside the cluster. It keeps its address, and has no agent. */
export class Outsider {
  readonly core: HostedCore;
  /** Known before it starts. */
  readonly address: string;
  readonly #host: Host;
  readonly #router: Router;

  constructor(core: HostedCore, host: Host, router: Router) {
    this.core = core;
    this.address = `${host.ip}:${peerPort}`;
    this.#host = host;
    this.#router = router;
  }

  start(): void {
    this.core.start(this.#host);
  }

  /**
   * Its peers see their connections close only once it listens again. A Core that dialed it in between would back off
   * for 1 to 20 s at random (computeBackoff in PeerManager.cpp, v27.1.0), and chance would decide a comparison.
   */
  async restart(): Promise<void> {
    await this.#router.mute(this.#host.ip, async () => {
      await this.#host.stopPrograms();
      this.start();
      await eventually("the outsider is back", 60_000, async () => (await this.core.info()).ledger > 0);
    });
  }
}
