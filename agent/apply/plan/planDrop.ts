import { type AnyPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import type { DropsStatus, PeerRefusal, PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import {
  type DropReason,
  dropReasons,
  type RefusalReason,
} from "../../../lib/contract/status/statusCodes.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { ChosenPeers } from "../choose/choosePeers.ts";
import type { PeerTarget } from "../identify/PeerTargets.ts";
import type { CoreActions, CoreActionsOptions } from "../act/takeStep.ts";
import type { Step } from "./decideStep.ts";
import { dialAddressOf, nextDialAddress } from "./nextDialAddress.ts";
import { decideDrop, type DropDecision, evidenceLifetime } from "./decideDrop.ts";
import { describeRefusal, makeRefusal, withRefusal } from "../report/describeRefusal.ts";
import { type BackoffNotice, DropBackoff } from "../history/DropBackoff.ts";
import { describeOutbound, isOutbound } from "./describeOutbound.ts";
import { type Refusal, Refusals, type SlotSample } from "../history/Refusals.ts";
import { type StaleConnection, validatorKey } from "../identify/StaleConnections.ts";

interface PeerDropsOptions extends CoreActionsOptions {
  readonly settings: Pick<AgentSettings, "dropPeers" | "pod" | "reload">;
}

/** What one check found. */
export interface DropFindings {
  readonly chosen: ChosenPeers;
  readonly targets: readonly PeerTarget[];
  readonly connections: readonly CorePeer[];
  readonly stale: readonly StaleConnection[];
  /** Core's own, if known. */
  readonly nodeId: string | undefined;
  readonly startedOn: string;
}

/** A drop that decideDrop has chosen, and whom it is for. */
interface DueDrop {
  readonly decision: DropDecision & { readonly drop: object };
  readonly peer: AnyPeer;
  /** The one to dial into the free slot. */
  readonly target?: PeerTarget;
}

/** Milliseconds after Core's start in which others may still hold a dead connection with its former pod. */
const staleWindow = 150_000;

/** Milliseconds between two drops of one node id as dead. Other tenants can fake a move. */
const deadPause = { own: 30_000, foreign: 1_800_000 };

/** Milliseconds between checks: while a drop is near or has no result, and while a connection may end at any time. */
const pace = { near: 500, following: 2_000 };

function isRefused({ answer, connection, isSelf, planned }: PeerTarget): boolean {
  return planned && !isSelf && answer !== undefined && connection?.authenticated !== true;
}

/** A planned peer that the agent has yet to ask who it is. */
function awaitsAnswer({ addresses, answer, connection, planned, problem }: PeerTarget): boolean {
  return planned && addresses.length > 0 && !connection && !answer && problem === undefined;
}

/** Finds out why Core refuses peers, drops what decideDrop chooses, and reports both. */
export class PeerDrops {
  readonly #options: PeerDropsOptions;
  readonly #actions: CoreActions;
  readonly #counts = { dead: 0, room: 0 };
  /** When a node id may be dropped as dead again, in monotonic milliseconds. */
  readonly #deadUntil = new Map<string, number>();
  #refusals = new Refusals();
  #backoff = this.#newBackoff();
  #quorumSet: ReadonlySet<string> | undefined;
  /** When Core's count of refusals may be asked for again after a failure, in monotonic milliseconds. */
  #countAt = -Infinity;
  /** By peerString, as of the last check. */
  #explained = new Map<string, PeerRefusal>();
  #stale: readonly StaleConnection[] = [];
  #logged: ReadonlyMap<string, string> = new Map();

  constructor(options: PeerDropsOptions, actions: CoreActions) {
    this.#options = options;
    this.#actions = actions;
  }

  status(): DropsStatus {
    return { setting: this.#options.settings.dropPeers, ...this.#counts };
  }

  /** Core restarted, perhaps with another configuration. */
  restarted(): void {
    this.#refusals = new Refusals();
    this.#backoff = this.#newBackoff();
    this.#quorumSet = undefined;
    this.#countAt = -Infinity;
  }

  /** Takes at most one step: a drop if one is due, otherwise the regular step, otherwise a dial that explains a refusal. */
  async act(findings: DropFindings, regular: Step, signal: AbortSignal): Promise<Step> {
    const refused = findings.targets.filter(isRefused);
    await this.#observe(findings, refused, signal);
    this.#explained = new Map();
    this.#stale = findings.stale;
    const due = [
      ...findings.stale.map((stale) => this.#assessStale(stale)),
      ...refused.map((target) => this.#assessRefused(target, findings)),
    ].find((each) => each !== undefined);
    this.#logRefusals();
    if (due) return this.#drop(due, findings, signal);
    const step = regular.do === "nothing" ? (this.#nextMeasurement(refused) ?? regular) : regular;
    const dialed =
      step.do === "dial" && refused.find(({ answer }) => answer?.address === step.peer.peerString);
    const before = dialed ? await this.#sample(findings, signal) : undefined;
    if (dialed && before) this.#refusals.dialed(dialed.peer.peerString, before);
    await this.#actions.take(step, signal);
    return step.do === "nothing" ? { ...step, dueIn: Math.min(step.dueIn, this.#dueIn()) } : step;
  }

  /** Adds what the last `act` found to a peer's status. */
  explain(status: PeerStatus): PeerStatus {
    const stale = this.#stale.find(({ successor }) => successor?.peerString === status.peerString);
    return withRefusal(status, this.#explained.get(status.peerString), stale);
  }

  /** With RELOAD `off`, the agent changes nothing in Core. */
  get #setting(): DropsStatus["setting"] {
    const { dropPeers, reload } = this.#options.settings;
    return reload === "off" ? "never" : dropPeers;
  }

  #isOwn(peer: AnyPeer): boolean {
    return peer.cluster === undefined && tenantOf(peer) === this.#options.settings.pod.namespace;
  }

  async #observe(findings: DropFindings, refused: readonly PeerTarget[], signal: AbortSignal): Promise<void> {
    const { clock, core } = this.#options;
    const outbound = findings.connections.filter(isOutbound).map(({ id }) => id);
    this.#refusals.observe(outbound.length, new Set(refused.map(({ peer }) => peer.peerString)));
    const ended = refused.filter(
      ({ connection, peer }) => !connection && this.#refusals.isDialing(peer.peerString),
    );
    const after = ended.length > 0 ? await this.#sample(findings, signal) : undefined;
    for (const { peer } of ended) this.#refusals.ended(peer.peerString, after, clock.monotonic());
    const evidenceOf = (validator: string) => {
      const { answer, connection, peer } =
        findings.targets.find((each) => validatorKey(each.peer) === validator) ?? {};
      return {
        address: answer?.address,
        connectedId: connection?.authenticated ? connection.id : undefined,
        refusal: peer && this.#refusals.get(peer.peerString),
      };
    };
    this.#backoff.observe(evidenceOf, outbound, clock.monotonic());
    const isFull = refused.some(({ peer }) => this.#refusals.get(peer.peerString)?.cause === "slots-full");
    if (!isFull || this.#quorumSet || this.#setting !== "auto") return;
    const answer = await core.quorumSet(signal);
    if (answer.ok) this.#quorumSet = answer.value;
  }

  async #sample({ connections }: DropFindings, signal: AbortSignal): Promise<SlotSample | undefined> {
    const { clock, core } = this.#options;
    if (clock.monotonic() < this.#countAt) return undefined;
    const count = await core.refusedOutbound(signal);
    if (count.ok) return { refused: count.value, outbound: connections.filter(isOutbound).length };
    this.#countAt = clock.monotonic() + 60_000;
    return undefined;
  }

  /** The two dials that explain a refusal don't wait for the backoff. */
  #nextMeasurement(refused: readonly PeerTarget[]): Step | undefined {
    const { clock, settings } = this.#options;
    if (settings.reload === "off" || clock.monotonic() < this.#countAt) return undefined;
    const target = refused.find(
      ({ answer, connection, peer: { peerString } }) =>
        !connection &&
        !this.#stale.some((stale) => stale.connection.address === answer?.address) &&
        !this.#isStale(peerString) &&
        (this.#refusals.get(peerString)?.count ?? 0) < 2,
    );
    const peer = target && nextDialAddress(target, this.#actions.attempts, this.#stale);
    return peer && { do: "dial", peer };
  }

  #isStale(peerString: string): boolean {
    return this.#stale.some(({ successor }) => successor?.peerString === peerString);
  }

  #assessStale({ connection: { address, id }, successor, verdict }: StaleConnection): DueDrop | undefined {
    if (!successor || verdict === "unproven") return undefined;
    if (verdict === "duplicate") {
      this.#explained.set(successor.peerString, makeRefusal("shared-id"));
      return undefined;
    }
    const backoff = (this.#deadUntil.get(id) ?? -Infinity) - this.#options.clock.monotonic();
    const decision = decideDrop({ cause: "stale-connection", id, address, setting: this.#setting, backoff });
    if (decision.drop) return { decision, peer: successor };
    this.#explained.set(successor.peerString, makeRefusal("stale-connection", decision.reason, backoff));
    return undefined;
  }

  #assessRefused(target: PeerTarget, findings: DropFindings): DueDrop | undefined {
    const { peer } = target;
    if (this.#isStale(peer.peerString)) return undefined;
    const now = this.#options.clock.monotonic();
    const refusal = this.#refusals.get(peer.peerString);
    const { cause, until = now } = this.#backoff.of(validatorKey(peer), now) ?? {};
    const explain = (...parts: Parameters<typeof makeRefusal>): undefined =>
      void this.#explained.set(peer.peerString, makeRefusal(...parts));
    if (cause !== undefined) return explain(cause, "backoff", until - now);
    if (refusal?.confirmed === undefined) return now < this.#countAt ? explain("unknown") : undefined;
    if (refusal.confirmed === "remote") return explain(this.#remoteReason(findings));
    if (refusal.confirmed === "preferred-only") return explain("preferred-only");
    const decision = this.#decideRoom(target, refusal, until - now, findings);
    return decision.drop ? { decision, peer, target } : explain("slots-full", decision.reason, until - now);
  }

  /** Only the wording depends on the wall clock. */
  #remoteReason({ startedOn }: DropFindings): RefusalReason {
    return this.#options.clock.now() - Date.parse(startedOn) < staleWindow
      ? "remote-stale"
      : "remote-refuses";
  }

  #decideRoom(target: PeerTarget, refusal: Refusal, backoff: number, findings: DropFindings): DropDecision {
    const { chosen, connections, targets, nodeId } = findings;
    const now = this.#options.clock.monotonic();
    // A sibling that Core reaches through a Service is known by its node id only.
    const isUnidentified = (other: PeerTarget): boolean =>
      awaitsAnswer(other) && this.#isOwn(other.peer) && !this.#isStale(other.peer.peerString);
    const isDialing = target.connection !== undefined || refusal.cause !== "slots-full";
    return decideDrop({
      cause: "slots-full",
      setting: this.#setting,
      backoff,
      id: target.answer?.id ?? "",
      ownId: nodeId,
      isOwnNamespace: this.#isOwn(target.peer),
      quorumSet: this.#quorumSet,
      slots: refusal.outbound,
      outbound: describeOutbound(connections, chosen, targets, (id) => this.#backoff.isPreferred(id)),
      sinceFirst: now - refusal.firstAt,
      sinceLast: now - refusal.lastAt,
      isUnsettled: isDialing || this.#backoff.isWaiting || targets.some(isUnidentified),
    });
  }

  async #drop(
    { target, decision, peer }: DueDrop,
    findings: DropFindings,
    signal: AbortSignal,
  ): Promise<Step> {
    const { clock } = this.#options;
    const { drop, reason } = decision;
    const validator = validatorKey(peer);
    const before = target && (await this.#sample(findings, signal));
    const isDropped = await this.#ask(drop, reason, validator, signal);
    const now = clock.monotonic();
    if (!target?.answer) {
      for (const [id, until] of this.#deadUntil) if (until <= now) this.#deadUntil.delete(id);
      this.#deadUntil.set(drop.id, now + (this.#isOwn(peer) ? deadPause.own : deadPause.foreign));
    } else if (isDropped) {
      this.#backoff.dropped({
        validator,
        id: target.answer.id,
        address: target.answer.address,
        droppedId: drop.id,
        at: now,
      });
      if (before) this.#refusals.dialed(peer.peerString, { ...before, outbound: before.outbound - 1 });
      // At once: within 3 s, Core gives the slot to another peer (OverlayManagerImpl::tick).
      const dial: Step = { do: "dial", peer: dialAddressOf(target.answer.address, target) };
      await this.#actions.take(dial, signal);
      return dial;
    } else this.#backoff.failed(validator, now);
    return { do: "nothing", dueIn: 0 };
  }

  async #ask(
    { address, id }: DueDrop["decision"]["drop"],
    reason: DropReason,
    validator: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { core, log, metrics } = this.#options;
    const result = await core.dropPeer(id, signal);
    const fields = { reason, nodeId: id, address, peer: validator };
    if (!result.ok) {
      log.warn(
        { event: "core.drop.failed", ...fields },
        `could not ask Core to drop ${address}: ${result.detail}`,
      );
      return false;
    }
    this.#counts[reason] += 1;
    metrics.dropped(reason);
    log.info(
      { event: "core.drop", ...fields },
      `dropped the connection with ${address}: ${dropReasons[reason]} (${validator})`,
    );
    return true;
  }

  /** Logs each peer once for each reason. While a drop is near, there is nothing to warn of. */
  #logRefusals(): void {
    if (this.#explained.size + this.#logged.size === 0) return;
    const logged = new Map<string, string>();
    for (const [peer, refusal] of this.#explained) {
      const { noDrop, reason } = refusal;
      const before = this.#logged.get(peer) ?? "";
      const said = noDrop === "waiting" ? before : `${reason} ${noDrop}`;
      if (said !== before)
        this.#options.log.warn(
          { event: "peers.rejected", peer, reason, noDrop },
          `Core is not connected to ${peer}: ${describeRefusal(refusal)}`,
        );
      logged.set(peer, said);
    }
    this.#logged = logged;
  }

  #dueIn(): number {
    const now = this.#options.clock.monotonic();
    const isNear = ([peerString, { noDrop }]: [string, PeerRefusal]): boolean =>
      noDrop === "waiting" && now - (this.#refusals.get(peerString)?.lastAt ?? now) <= evidenceLifetime;
    if (this.#backoff.isWaiting || [...this.#explained].some(isNear)) return pace.near;
    const mayEnd = this.#stale.some(({ verdict }) => verdict === "dead");
    return mayEnd || this.#backoff.isFollowing ? pace.following : Infinity;
  }

  #newBackoff(): DropBackoff {
    return new DropBackoff(({ milliseconds, validator, why }: BackoffNotice) =>
      this.#options.log.warn(
        { event: "core.drop.backoff", peer: validator, seconds: milliseconds / 1_000 },
        `dropping peers does not help ${validator}: ${why}; no further drop for ${milliseconds / 60_000} minutes`,
      ),
    );
  }
}
