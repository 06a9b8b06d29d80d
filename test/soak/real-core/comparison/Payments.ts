import { Account } from "../../../../testkit/core/real/Account.ts";
import type { RealCore } from "../../../../testkit/core/real/RealCore.ts";
import { atLeast, type BoundedRow } from "../Row.ts";
import { passphrase, type RoutedNetwork } from "./RoutedNetwork.ts";

const perSecond = 5;

/** Core queues one transaction for each account (TransactionQueue::canAdd, v27.1.0), so many pay in turn. */
const payerCount = 100;

const balanceStroops = 10n ** 10n;

/** A watcher whose last ledger is older has lost the network. */
const staleSeconds = 10;

const root = Account.root(passphrase);

interface Payer {
  readonly account: Account;
  /** Of the last payment that a Core accepted. */
  sequence: bigint;
}

/**
 * Five payments a second, until the network closes. They enter at watchers, which propose no ledgers, so each payment in
 * a ledger has been flooded.
 */
export class Payments {
  readonly #watchers: readonly RealCore[];
  readonly #witness: RealCore;
  readonly #startedAt = performance.now();

  private constructor(watchers: readonly RealCore[], witness: RealCore) {
    this.#watchers = watchers;
    this.#witness = witness;
  }

  /** Funds the payers from the root account, and resolves once payments reach the ledgers of `witness`. */
  static async start(
    network: RoutedNetwork,
    watchers: readonly RealCore[],
    witness: RealCore,
  ): Promise<Payments> {
    const payers = await fund(network, watchers, witness);
    const payments = new Payments(watchers, witness);
    payments.#run(network, payers).catch(() => undefined);
    await network.until("payments are in a ledger", async () => (await payments.rate()) > 0);
    return payments;
  }

  /** Payments in the witness's ledgers, for each second since the first was sent. */
  async rate(): Promise<number> {
    const transactions = (await this.#witness.agreedLedgers()).reduce(
      (sum, each) => sum + each.transactions,
      0,
    );
    // The first transaction funded the payers.
    return (transactions - 1) / this.#elapsedSeconds;
  }

  get #elapsedSeconds(): number {
    return (performance.now() - this.#startedAt) / 1_000;
  }

  async #run(network: RoutedNetwork, payers: readonly Payer[]): Promise<never> {
    let following: readonly RealCore[] = [];
    for (let turn = 0; ; turn += 1) {
      await network.pass(Math.max(0, turn / perSecond - this.#elapsedSeconds));
      if (turn % perSecond === 0) following = await findFollowing(this.#watchers);
      const payer = payers[turn % payers.length];
      const watcher = following[turn % following.length];
      // The amounts differ, because Core bans the hash of a transaction that has expired.
      if (payer && watcher) await pay(payer, BigInt(turn + 1), watcher);
    }
  }
}

async function findFollowing(watchers: readonly RealCore[]): Promise<readonly RealCore[]> {
  const follows = (await Promise.all(watchers.map((watcher) => watcher.info()))).map(
    ({ authenticatedPeers, ledger, ledgerAgeSeconds }) =>
      authenticatedPeers > 0 && ledger > 1 && ledgerAgeSeconds < staleSeconds,
  );
  return watchers.filter((_, index) => follows[index]);
}

/** A new account's sequence number has the number of its ledger in the upper half. */
async function fund(
  network: RoutedNetwork,
  watchers: readonly RealCore[],
  witness: RealCore,
): Promise<readonly Payer[]> {
  const accounts = Array.from({ length: payerCount }, () => new Account(passphrase));
  const creation = root.create(accounts, balanceStroops, 1n);
  await network.until("a watcher accepts the payers' creation", async () => {
    const [watcher] = await findFollowing(watchers);
    return watcher !== undefined && watcher.submit(creation);
  });
  let createdIn = 0;
  await network.until("the payers exist", async () => {
    createdIn = (await witness.agreedLedgers()).find(({ transactions }) => transactions > 0)?.ledger ?? 0;
    return createdIn > 0;
  });
  return accounts.map((account) => ({ account, sequence: BigInt(createdIn) << 32n }));
}

/** If the last payment was lost with a dropped watcher, its sequence number is still free. */
async function pay(payer: Payer, stroops: bigint, watcher: RealCore): Promise<void> {
  if (await watcher.submit(payer.account.pay(root, stroops, payer.sequence + 1n))) payer.sequence += 1n;
  else await watcher.submit(payer.account.pay(root, stroops, payer.sequence));
}

type Runs = readonly { readonly paymentRate: number }[];

/** Fails a scenario whose payments stopped. The bound allows for those that are under way, or fall into a gap. */
export function paymentRow(measured: string, agents: Runs, alone: Runs): BoundedRow {
  const describe = (runs: Runs): string => runs.map(({ paymentRate }) => paymentRate.toFixed(1)).join(", ");
  const rates = agents.map(({ paymentRate }) => paymentRate);
  return { measured, agents: describe(agents), alone: describe(alone), bound: atLeast(rates, 3) };
}
