import type { LinkStatus } from "../../../lib/contract/status/LinkStatus.ts";
import { names } from "../../../lib/contract/names.ts";
import type { EventRecorder } from "../../../lib/kube/EventRecorder.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import { type Task, runTasks } from "../../../lib/runtime/runTasks.ts";
import type { LinkObservation } from "../plan/ProvisionObservation.ts";
import { describeOmitted, type MirrorChoice, mostMirrored } from "./chooseMirrored.ts";
import { LinkedCluster, type LinkedClusterOptions } from "./LinkedCluster.ts";
import { type LinkFault, faultOf } from "./LinkFault.ts";

export interface LinkedClustersOptions extends Omit<LinkedClusterOptions, "name"> {
  readonly clusters: readonly string[];
  readonly log: Log;
  readonly events: Pick<EventRecorder, "record">;
  readonly onStatus: (links: readonly LinkStatus[]) => void;
}

/** Milliseconds between two reports. */
const period = 10_000;

/** Milliseconds before a token's expiry in which the log tells of it. */
const lastDays = 7 * 86_400_000;

/** Follows the lists of all linked clusters, each independently of the others. */
export class LinkedClusters {
  readonly #options: LinkedClustersOptions;
  readonly #clusters: readonly LinkedCluster[];
  /** The last reported state of each link, and the uid of its list. */
  readonly #told = new Map<string, string>();
  readonly #lists = new Map<string, string>();
  /** Uid of this cluster's own list. */
  #ownList: string | undefined;

  constructor(options: LinkedClustersOptions) {
    this.#options = options;
    this.#clusters = options.clusters.map((name) => new LinkedCluster({ ...options, name }));
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const follow = this.#clusters.map((cluster): [string, Task] => [
      `link to cluster ${cluster.name}`,
      (inner) => cluster.run(inner),
    ]);
    await runTasks({ ...Object.fromEntries(follow), links: (inner) => this.#report(inner) }, signal);
    signal.throwIfAborted();
  }

  /** `ownList` is the uid of this cluster's ConfigMap: a link that leads to it mirrors nothing. */
  observe(ownList: string | undefined): readonly LinkObservation[] {
    this.#ownList = ownList;
    return this.#clusters.map((cluster) => ({
      cluster: cluster.name,
      peers: this.#choiceOf(cluster)?.mirrored,
    }));
  }

  status(): readonly LinkStatus[] {
    return this.#clusters.map((cluster) => {
      const { expiresAt, list, name } = cluster;
      const age = cluster.age();
      const trouble = this.#faultOf(cluster);
      const { mirrored = [], omitted = [] } = this.#choiceOf(cluster) ?? {};
      return {
        cluster: name,
        ageSeconds: Number.isFinite(age) ? Math.round(age / 1_000) : null,
        listed: list?.peers.length ?? 0,
        mirrored: mirrored.length,
        ...(omitted.length > 0 && {
          omitted: omitted.length,
          omittedDetail: `a link carries at most ${mostMirrored} validators; left out: ${describeOmitted(omitted)}`,
        }),
        ...trouble,
        ...(expiresAt !== undefined && { expiresAt: new Date(expiresAt).toISOString() }),
      };
    });
  }

  /** Undefined while nothing is known: what is mirrored then stays. */
  #choiceOf(cluster: LinkedCluster): MirrorChoice | undefined {
    if (cluster.unlinked || this.#mistakeOf(cluster)) return { mirrored: [], omitted: [] };
    return cluster.choice;
  }

  /** A link that must not be used, although it works. */
  #mistakeOf(cluster: LinkedCluster): LinkFault | undefined {
    const uid = cluster.list?.uid;
    if (uid === undefined) return undefined;
    if (uid === this.#ownList) return faultOf("itself");
    const first = this.#clusters.find(({ list }) => list?.uid === uid);
    return first === cluster ? undefined : faultOf("repeated", first?.name);
  }

  #faultOf(cluster: LinkedCluster): LinkFault | undefined {
    return this.#mistakeOf(cluster) ?? cluster.trouble();
  }

  async #report(signal: AbortSignal): Promise<void> {
    const { clock, onStatus } = this.#options;
    try {
      for (;;) {
        const links = this.status();
        onStatus(links);
        for (const [index, link] of links.entries()) this.#tell(link, this.#clusters[index]?.list?.uid);
        await clock.sleep(period, signal);
      }
    } finally {
      onStatus([]);
    }
  }

  /** Logs each change of a link's state once, and problems also as Events of its Service. */
  #tell(link: LinkStatus, uid: string | undefined): void {
    const { cluster, detail, listed, mirrored, problem } = link;
    const expires = this.#expiresSoon(link) ? `; its token expires at ${link.expiresAt}: link it again` : "";
    const state = problem ?? `${uid} ${listed} ${mirrored} ${link.omitted}${expires}`;
    if (state === this.#told.get(cluster) || (problem === undefined && uid === undefined)) return;
    this.#told.set(cluster, state);
    if (problem === undefined) {
      const isOther = (this.#lists.get(cluster) ?? uid) !== uid;
      this.#lists.set(cluster, uid ?? "");
      const remark = isOther ? "; it has another list than before: do two clusters have this name?" : expires;
      const sentence = `mirroring ${mirrored} of ${listed} validators of cluster ${cluster}${remark}`;
      this.#options.log.info({ event: "link.followed", cluster, list: uid, listed, mirrored }, sentence);
      this.#tellOmitted(link);
      return;
    }
    const kept = mirrored > 0 ? `; its ${mirrored} validators stay listed` : "";
    const note = `cluster ${cluster} is not followed: ${detail}${kept}`;
    this.#options.log.warn({ event: "link.failed", cluster, reason: problem }, note);
    this.#record(cluster, { type: "Warning", reason: "LinkFailing", action: "Follow", note });
  }

  #tellOmitted({ cluster, omitted, omittedDetail }: LinkStatus): void {
    if (omitted === undefined) return;
    const note = `cluster ${cluster} has too many validators: ${omittedDetail}`;
    this.#options.log.warn({ event: "link.truncated", cluster, omitted }, note);
    this.#record(cluster, { type: "Warning", reason: "LinkTruncated", action: "Follow", note });
  }

  #record(cluster: string, event: Omit<Parameters<EventRecorder["record"]>[0], "regarding">): void {
    const service = { apiVersion: "v1", kind: "Service", namespace: this.#options.peersNamespace };
    const regarding = { ...service, name: `${names.linkService}${cluster}` };
    this.#options.events.record({ ...event, regarding });
  }

  #expiresSoon({ expiresAt }: LinkStatus): boolean {
    return expiresAt !== undefined && Date.parse(expiresAt) - this.#options.clock.now() < lastDays;
  }
}
