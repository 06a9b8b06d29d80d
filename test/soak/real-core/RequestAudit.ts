import type { Findings } from "./Findings.ts";
import type { PrivateNetwork } from "./PrivateNetwork.ts";
import type { Validator } from "./Validator.ts";

/** Tracks agents' requests to their Cores across all scenarios, and whether the Cores survived them. */
export class RequestAudit {
  readonly #repeated: string[] = [];
  readonly #hasty: string[] = [];
  readonly #ended: string[] = [];
  #crossed = 0;

  /** Call this before closing the network. */
  async note(scenario: string, { validators }: PrivateNetwork): Promise<void> {
    for (const validator of validators) {
      const name = `${scenario} ${validator.name}`;
      this.#repeated.push(...repeatedDials(validator).map((complaint) => `${name}: ${complaint}`));
      this.#hasty.push(...hastyReloads(validator).map((how) => `${name}: ${how}`));
      this.#ended.push(...validator.core.crashes.map((code) => `${name}: ${code}`));
      this.#crossed += await validator.core.countRedundantDials();
    }
  }

  check(find: Findings): void {
    find.none("dials of a peer that /peers had shown as connected", this.#repeated);
    find.record("dials that crossed the peer's own, by the Cores' logs", this.#crossed);
    find.none("config-reloads of a Core that was not healthy", this.#hasty);
    find.none("Cores that ended unasked", this.#ended);
  }
}

function repeatedDials({ core }: Validator): readonly string[] {
  return core.requests.flatMap(({ complaint }) => complaint ?? []);
}

function hastyReloads({ core }: Validator): readonly string[] {
  const reloads = core.requests.filter(({ target }) => target.includes("config-reload"));
  const hasty = reloads.filter(
    ({ state, ledgerAgeSeconds, ledger, authenticatedPeers }) =>
      !(state === "Synced!" && ledger > 1 && ledgerAgeSeconds < 15 && authenticatedPeers > 0),
  );
  return hasty.map(({ state, ledger }) => `${state} at ledger ${ledger}`);
}
