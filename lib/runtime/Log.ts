/** All log events with their meaning, documented in `docs/monitoring.md`. */
export const eventNames = {
  "agent.started": "the agent started with this configuration",
  "agent.stopping": "a signal asked the agent to stop",
  "agent.stopped": "the agent stopped after a signal",
  "agent.failed": "a loop of the agent failed; in a pod it starts again, elsewhere the agent exits",
  "log.lost": "earlier log lines could not be written, for example because the disk was full",
  "configuration.invalid":
    "a setting is invalid; the program exits, but an agent in a pod waits and reports it",
  "discovery.source": "the source of validators was chosen or changed",
  "discovery.static": "the static peers changed, or now come from another source",
  "discovery.synced": "the agent has read all validators from the API for the first time",
  "discovery.changed": "the validators in the API changed",
  "discovery.omitted": "a validator is not listed, and why",
  "discovery.failed": "validators can't be read from the API; the last known ones stay in use",
  "discovery.recovered": "validators can be read from the API again",
  "leader.acquired": "this process became the leader",
  "leader.lost": "this process stopped leading",
  "leader.released": "this process released the Lease",
  "leader.changed": "another process leads now",
  "leader.failed": "the Lease can't be read or written",
  "peers.published": "the leader wrote a new list to the ConfigMap",
  "peers.withheld": "the leader does not publish, and why",
  "peers.refused": "the API server refused the list",
  "peers.failed": "the ConfigMap can't be read or written; retrying",
  "peers.conflict": "another client changed the ConfigMap",
  "list.received": "a new list was mounted",
  "list.rejected": "the mounted list is invalid or unreadable; the last valid one stays in use",
  "peers.source": "the agent uses another source of peers: picture, file or last-picture",
  "core.waiting": "Core is not ready, or not healthy yet, and why",
  "core.healthy": "Core is healthy",
  "core.unhealthy": "Core is no longer healthy",
  "core.restarted": "Core restarted",
  "core.reloaded": "Core accepted a config-reload",
  "core.reload.unsupported": "Core has no config-reload",
  "core.reload.failed": "a config-reload failed",
  "core.connect": "the agent asked Core to connect to a peer",
  "core.connect.failed": "Core did not take the request to connect",
  "core.search": "the agent asked Core to connect to an outside peer that it knows",
  "core.call": "the agent called Core at its peer port, to help it to an outside peer",
  "core.call.failed": "that call failed",
  "core.drop": "the agent made Core drop a connection, and why",
  "core.drop.failed": "Core did not take the request to drop a connection",
  "core.drop.backoff": "a drop did not help; the agent drops no more for now",
  "core.drop.undone": "ledgers stopped after a drop, so the agent undid it",
  "peers.no-room": "Core lacks its quorum and dials nobody, because validators hold its slots",
  "peers.rejected": "a peer answers but is refused: why, and what cures it",
  "peers.applied": "the agent asked Core to connect to all missing peers",
  "peers.confirmed": "Core is connected to all planned peers",
  "peers.unconfirmed": "Core can't reach some peers",
  "peers.usurping": "entries that claim this validator's address are ignored",
  "peers.special": "entries with a loopback, link-local or other special address are ignored",
  "peers.omitted": "the agent's own validator is not listed, and why",
  "peers.none": "Core has no planned peer although there are other validators",
  "peers.shared-id": "two pods have the same node id",
  "peers.shared-address": "Core sees several peers at one address, as behind a mesh proxy",
  "network.mismatch": "Core is on another network than its StellarNode says",
  "object.dropped": "an API object is too large and ignored",
  "http.listening": "the HTTP server accepts requests",
  "http.unavailable":
    "the agent can't listen on its port; the agent works without its HTTP server until it restarts",
  "http.failed": "a request failed",
  "webhook.started": "the webhook started with this configuration",
  "webhook.stopping": "a signal asked the webhook to stop",
  "webhook.stopped": "the webhook stopped after a signal",
  "webhook.failed": "the webhook exits after a fatal error",
  "pod.injected": "a pod got an agent",
  "pod.skipped": "a pod got no agent, and why",
  "pod.rejected": "a pod was denied, and why",
  "review.invalid": "a request was not an AdmissionReview",
  "tls.ca": "the CA was created, adopted or renewed",
  "tls.leaf": "a serving certificate was issued",
  "tls.cabundle": "the webhook configuration got a new caBundle",
  "tls.failed": "certificates could not be updated",
  "server.version": "the API server's version became known or changed",
  "server.failed": "the API server's version can't be read",
  "pods.surveyed": "validator pods without an agent, or with one of another version",
  "pods.unlisted": "running validator pods that the list lacks",
  "pod.evicted": "a pod without an agent was evicted, so that its replacement gets one",
  "eviction.failed": "a pod without an agent could not be evicted",
  "eviction.waiting": "pods without an agent are not evicted for now, and why",
  "limits.failed": "LimitRanges or ResourceQuotas can't be read; the last known ones stay in use",
  "event.failed": "an Event could not be written",
  "provision.created": "an object was created",
  "provision.updated": "an object was updated",
  "provision.deleted": "an object was deleted",
  "provision.repaired": "the list or the Lease blocked all writers and was repaired",
  "provision.adopted": "an existing object of another owner is used",
  "provision.withheld": "the list is not what an agent writes, so it is not copied",
  "provision.foreign": "an object of another owner is in the way",
  "provision.contested":
    "another client keeps changing or deleting an object; it is restored at most every 30 s",
  "provision.crowded": "a namespace has more service accounts than get rights",
  "provision.account": "the service account of injected pods is missing, or exists again",
  "link.truncated": "a linked cluster has more validators than a link carries",
  "link.followed": "the list of a linked cluster is followed",
  "link.failed": "the list of a linked cluster can't be followed, and why; its validators stay",
  "policy.parameter.missing": "the injection policy's ConfigMap is missing: pods get no agent",
  "policy.parameter.found": "the injection policy's ConfigMap exists again",
  "policy.parameter.failed": "the injection policy's ConfigMap can't be read or written",
  "provision.failed": "an object could not be updated",
} as const;

export type EventName = keyof typeof eventNames;

/** Fields of a log line. Errors go under `err`. */
export interface LogFields {
  readonly event: EventName;
  readonly err?: unknown;
  readonly [field: string]: unknown;
}

/** The log, as JSON lines. pino's Logger implements it. */
export interface Log {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
}
