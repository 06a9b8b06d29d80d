import type { Findings } from "./Findings.ts";
import type { LoopbackNetwork } from "./LoopbackNetwork.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";

/** Tracks agents' requests to their Cores across all scenarios, and whether both survived them. */
export class RequestAudit {
  readonly #repeated: string[] = [];
  readonly #hasty: string[] = [];
  readonly #ended: string[] = [];
  #crossed = 0;

  /** Call this before closing the network. */
  async note(scenario: string, { crashes, validators }: LoopbackNetwork): Promise<void> {
    this.#ended.push(...crashes);
    for (const validator of validators) {
      const name = `${scenario} ${validator.name}`;
      this.#repeated.push(...repeatedDials(validator).map((complaint) => `${name}: ${complaint}`));
      this.#hasty.push(...hastyReloads(validator).map((how) => `${name}: ${how}`));
      this.#crossed += await validator.core.redundantDials();
    }
  }

  check(find: Findings): void {
    find.none("dials of a peer that /peers had shown as connected", this.#repeated);
    find.record("dials that crossed the peer's own, by the Cores' logs", this.#crossed);
    find.none("config-reloads of a Core that was not healthy", this.#hasty);
    find.none("Cores and agents that ended unasked", this.#ended);
  }
}

function repeatedDials({ core }: ValidatorPod): readonly string[] {
  return core.requests.flatMap(({ complaint }) => complaint ?? []);
}

function hastyReloads({ core }: ValidatorPod): readonly string[] {
  const reloads = core.requests.filter(({ target }) => target.includes("config-reload"));
  const hasty = reloads.filter(
    ({ state, ledgerAgeSeconds, ledger, authenticatedPeers }) =>
      !(state === "Synced!" && ledger > 1 && ledgerAgeSeconds < 15 && authenticatedPeers > 0),
  );
  return hasty.map(({ state, ledger }) => `${state} at ledger ${ledger}`);
}
