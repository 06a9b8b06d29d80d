import type { ValidatorPod } from "../ValidatorPod.ts";
import type { RoutedNetwork } from "./RoutedNetwork.ts";

/** Actions and queries on several validators' Cores at once. */

/** The kubelet starts Core's container first. An agent that follows this much later misses Core's first dials. */
export const agentDelaySeconds = 2;

/** Starts them half a second apart. In the same instant, two would dial each other, refuse both calls, and back off. */
export async function startCores(
  network: RoutedNetwork,
  validators: readonly ValidatorPod[] = network.validators,
): Promise<void> {
  for (const [index, validator] of validators.entries()) {
    if (index > 0) await network.pass(0.5);
    validator.startCore();
  }
}

/** Waits until the validator's agent, if it has one, knows its peers. On a busy machine, that takes many seconds. */
export async function agentIsUp(
  network: RoutedNetwork,
  validator: ValidatorPod,
  since?: number,
): Promise<void> {
  if (!validator.hasAgent) return;
  await network.until(
    `the agent of ${validator.name} has the peers`,
    async () => validator.log.about("peers.source", since).length > 0,
  );
}

export async function slotsFill(
  network: RoutedNetwork,
  slots: number,
  validators = network.validators,
): Promise<void> {
  await network.until(`the ${slots} outbound slots are full`, async () => {
    const all = await Promise.all(validators.map(({ core }) => core.peers()));
    return all.every(({ outbound }) => outbound.length === slots);
  });
}

/** Each validator's last ledger; 0 for one that does not answer. */
export function ledgers(validators: readonly ValidatorPod[]): Promise<readonly number[]> {
  return Promise.all(validators.map(async ({ core }) => (await core.info()).ledger));
}

/** Resolves with the number of the next ledger, as soon as all these validators have closed it. */
export async function nextLedger(
  network: RoutedNetwork,
  validators: readonly ValidatorPod[] = network.validators,
): Promise<number> {
  const next = Math.max(1, ...(await ledgers(validators))) + 1;
  await network.until(`ledger ${next} closes`, async () => Math.min(...(await ledgers(validators))) >= next);
  return next;
}

/** How many peers each validator's Core has been told to drop, by its own log. */
export function drops({ validators }: RoutedNetwork): Promise<readonly number[]> {
  return Promise.all(validators.map(({ core }) => core.drops()));
}

/** The fewest outbound connections that any validator has to public peers. */
export async function fewestPublicPeers({ validators }: RoutedNetwork): Promise<number> {
  const keys = new Set(validators.map(({ core }) => core.key));
  const all = await Promise.all(validators.map(({ core }) => core.peers()));
  return Math.min(...all.map(({ outbound }) => outbound.filter(({ id }) => !keys.has(id)).length));
}
