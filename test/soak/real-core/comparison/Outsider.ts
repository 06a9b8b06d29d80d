import { eventually } from "../../../../testkit/time/eventually.ts";
import type { Router } from "./Router.ts";
import type { Host } from "../../../../testkit/core/real/Host.ts";
import type { RealCore } from "../../../../testkit/core/real/RealCore.ts";

/** A validator on a machine outside the cluster. It keeps its address, and has no agent. */
export class Outsider {
  readonly core: RealCore;
  /** Known before it starts. */
  readonly address: string;
  readonly #host: Host;
  readonly #router: Router;

  constructor(core: RealCore, host: Host, router: Router) {
    this.core = core;
    this.address = `${host.ip}:${core.peerPort}`;
    this.#host = host;
    this.#router = router;
  }

  start(): void {
    this.core.launch(this.#host);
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
