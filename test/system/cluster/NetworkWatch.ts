import { readInfo } from "../../../agent/core/readInfo.ts";
import { type CoreInfo, maxLedgerAgeSeconds } from "../../../lib/contract/status/AgentStatus.ts";
import type { Cluster, Pod } from "./Cluster.ts";
import { podsOf, type ValidatorSet } from "./drainObjects.ts";

/** Core's own `/info`; undefined if it does not answer. */
export async function askInfo(
  cluster: Cluster,
  namespace: string,
  pod: string,
): Promise<CoreInfo | undefined> {
  const body = await cluster.core(namespace, pod, "/info").catch(() => "");
  const info = readInfo({ status: 200, body });
  return info.ok ? info.value : undefined;
}

export function isReady({ metadata, status }: Pod): boolean {
  const isPassing = status.conditions?.some((one) => one.type === "Ready" && one.status === "True");
  return isPassing === true && metadata.deletionTimestamp === undefined;
}

interface Look {
  readonly pod: Pod | undefined;
  /** Its Core closes ledgers. */
  readonly isUp: boolean;
}

/** Measures a network by what its Cores say, without the agents. */
export class NetworkWatch {
  mostDown = 0;
  /** The most pods that were Ready while their Cores did not answer. */
  mostReadyEarly = 0;
  /** The longest time for which no Core showed a new ledger. */
  longestGapMs = 0;
  ledger = 0;
  readonly #cluster: Cluster;
  readonly #network: ValidatorSet;
  #ledgerAt = performance.now();

  constructor(cluster: Cluster, network: ValidatorSet) {
    this.#cluster = cluster;
    this.#network = network;
  }

  /** Looks at each validator once, and adds that to the figures. */
  async sample(): Promise<readonly Look[]> {
    const { namespace } = this.#network;
    const pods = await this.#cluster.pods(namespace);
    const looks = await Promise.all(
      podsOf(this.#network).map(async (name) => {
        const pod = pods.find(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
        const info = pod?.status.podIP ? await askInfo(this.#cluster, namespace, name) : undefined;
        const isUp =
          info?.state === "Synced!" && info.ledgerNumber > 1 && info.ledgerAgeSeconds < maxLedgerAgeSeconds;
        return { pod, info, isUp };
      }),
    );
    const early = looks.filter(({ info, pod }) => pod && isReady(pod) && !info);
    this.mostDown = Math.max(this.mostDown, looks.filter(({ isUp }) => !isUp).length);
    this.mostReadyEarly = Math.max(this.mostReadyEarly, early.length);
    const ledger = Math.max(...looks.map(({ info }) => info?.ledgerNumber ?? 0));
    this.longestGapMs = Math.max(this.longestGapMs, performance.now() - this.#ledgerAt);
    if (ledger > this.ledger) {
      this.ledger = ledger;
      this.#ledgerAt = performance.now();
    }
    return looks;
  }
}
