import { names } from "../../../lib/contract/names.ts";
import type { LinkStatus } from "../../../lib/contract/status/LinkStatus.ts";
import type { EventNote, EventRecorder } from "../../../lib/kube/EventRecorder.ts";
import { ChangeFilter } from "../../../lib/runtime/ChangeFilter.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";

interface LinkReportOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly events: Pick<EventRecorder, "record">;
  /** The namespace of the links' Services. */
  readonly peersNamespace: string;
}

/** The log mentions a token's expiry this many milliseconds ahead. */
const expiryNoticeMs = 7 * 86_400_000;

/** Logs each change of a link's state once, and records its problems as Events on its Service. */
export class LinkReport {
  readonly #options: LinkReportOptions;
  readonly #reported = new ChangeFilter();
  /** The uid of each cluster's last list. */
  readonly #lists = new Map<string, string>();

  constructor(options: LinkReportOptions) {
    this.#options = options;
  }

  /** `uid` is that of the linked cluster's list, if it is known. */
  add(link: LinkStatus, uid: string | undefined): void {
    const { cluster, detail, listed, mirrored, problem } = link;
    const expires = this.#expiresSoon(link) ? `; its token expires at ${link.expiresAt}: link it again` : "";
    const state = problem ?? `${uid} ${listed} ${mirrored} ${link.omitted}${expires}`;
    if (problem === undefined && uid === undefined) return;
    if (!this.#reported.changed(cluster, state)) return;
    if (problem === undefined) {
      const isOther = (this.#lists.get(cluster) ?? uid) !== uid;
      this.#lists.set(cluster, uid ?? "");
      const remark = isOther ? "; it has another list than before: do two clusters have this name?" : expires;
      const sentence = `mirroring ${mirrored} of ${listed} validators of cluster ${cluster}${remark}`;
      this.#options.log.info({ event: "link.followed", cluster, list: uid, listed, mirrored }, sentence);
      this.#reportOmitted(link);
      return;
    }
    const kept = mirrored > 0 ? `; its ${mirrored} validators stay listed` : "";
    const note = `cluster ${cluster} is not followed: ${detail}${kept}`;
    this.#options.log.warn({ event: "link.failed", cluster, reason: problem }, note);
    this.#record(cluster, { type: "Warning", reason: "LinkFailing", action: "Follow", note });
  }

  #reportOmitted({ cluster, omitted, omittedDetail }: LinkStatus): void {
    if (omitted === undefined) return;
    const note = `cluster ${cluster} has too many validators: ${omittedDetail}`;
    this.#options.log.warn({ event: "link.truncated", cluster, omitted }, note);
    this.#record(cluster, { type: "Warning", reason: "LinkTruncated", action: "Follow", note });
  }

  #record(cluster: string, event: Omit<EventNote, "regarding">): void {
    const service = { apiVersion: "v1", kind: "Service", namespace: this.#options.peersNamespace };
    const regarding = { ...service, name: `${names.linkService}${cluster}` };
    this.#options.events.record({ ...event, regarding });
  }

  #expiresSoon({ expiresAt }: LinkStatus): boolean {
    return expiresAt !== undefined && Date.parse(expiresAt) - this.#options.clock.now() < expiryNoticeMs;
  }
}
