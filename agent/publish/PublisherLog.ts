import { formatRevision } from "../../lib/contract/revision.ts";
import type { WithholdReason } from "../../lib/contract/status/statusCodes.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import { ChangeFilter } from "../../lib/runtime/ChangeFilter.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { PodEvent, PodEvents } from "../PodEvents.ts";
import type { PublicationPlan } from "./planPublication.ts";

type Write = Extract<PublicationPlan, { readonly action: "write" }>;

/** Logs each write and each change of state. Problems that need action are also Events. */
export class PublisherLog {
  readonly #log: Log;
  readonly #configMap: string;
  readonly #events: Pick<PodEvents, "record"> | undefined;
  readonly #reported = new ChangeFilter();

  /** `configMap` is NAMESPACE/NAME. */
  constructor(log: Log, configMap: string, events?: Pick<PodEvents, "record">) {
    this.#log = log;
    this.#configMap = configMap;
    this.#events = events;
  }

  written(plan: Write): void {
    this.current();
    this.#reported.forget("refused");
    const { count, hash } = plan;
    const revision = formatRevision(plan.revision);
    const fields = {
      event: "peers.published",
      configMap: this.#configMap,
      revision,
      peers: count,
      hash,
    } as const;
    this.#log.info(fields, `published ${count} validators as revision ${revision}`);
  }

  /** The stored document is current, so all problems are over. */
  current(): void {
    this.#reported.forget("withheld");
    this.#reported.forget("failed");
  }

  /** Returns true if the reason is new. */
  withheld(reason: WithholdReason, detail: string): boolean {
    if (!this.#reported.changed("withheld", reason)) return false;
    const fields = { event: "peers.withheld", configMap: this.#configMap, reason } as const;
    const sentence = `nothing is published: ${detail}`;
    if (reason === "no-picture") this.#log.info(fields, sentence);
    else this.#log.warn(fields, sentence);
    return true;
  }

  failed(err: unknown): void {
    const fields = { event: "peers.failed", configMap: this.#configMap, err } as const;
    const sentence = `can't read or write ConfigMap ${this.#configMap}; retrying`;
    if (this.#reported.changed("failed")) this.#log.warn(fields, sentence);
    else this.#log.debug(fields, sentence);
  }

  conflict(): void {
    const fields = { event: "peers.conflict", configMap: this.#configMap } as const;
    this.#log.debug(fields, "another client changed the ConfigMap; reading it again");
  }

  restoring(writer: string): void {
    const fields = { event: "peers.conflict", configMap: this.#configMap, writer } as const;
    const sentence = `${writer} changed ConfigMap ${this.#configMap}; the agents restore their list at most every 30 s. Stop the other writer`;
    if (this.#reported.changed("writer", writer)) {
      this.#log.warn(fields, sentence);
      this.#warn({ reason: "OtherWriter", note: sentence });
    } else this.#log.debug(fields, sentence);
  }

  /** Logs each distinct message of the server once. */
  refused(error: ApiError): void {
    if (!this.#reported.changed("refused", error.message)) return;
    const { status, reason } = error;
    const fields = { event: "peers.refused", configMap: this.#configMap, status, reason } as const;
    const sentence = `the API server refuses the list in ConfigMap ${this.#configMap}; retrying with backoff: ${error.message}`;
    this.#log.error(fields, sentence);
    this.#warn({ reason: "PublicationRefused", note: sentence });
  }

  #warn({ reason, note }: Pick<PodEvent, "reason" | "note">): void {
    this.#events?.record({ type: "Warning", reason, action: "Publish", note });
  }
}
