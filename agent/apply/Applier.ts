import type {
  ApplierStatus,
  CoreInfo,
  PeeringProblems,
  PeerStatus,
} from "../../lib/contract/status/AgentStatus.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { AgentSettings } from "../agentSettings.ts";
import type { CoreApi, CoreFailure, CorePeer, CoreResult } from "../core/CoreApi.ts";
import { NetworkProbes } from "../core/NetworkProbes.ts";
import type { PeerProbe } from "../core/PeerProbe.ts";
import type { MountedDocument } from "../files/MountedList.ts";
import type { PodEvents } from "../PodEvents.ts";
import { type ApplyMetrics, ApplyReport } from "./report/ApplyReport.ts";
import { assessPeering, type Obstacle, type Peering } from "./choose/assessPeering.ts";
import type { ChosenPeers } from "./choose/choosePeers.ts";
import { haveFailed, describePeers, withUnplanned } from "./report/describePeers.ts";
import { type PeerTarget, PeerTargets } from "./identify/PeerTargets.ts";
import { limitTenants, omitUnneeded } from "./plan/limitTargets.ts";
import { UncertainPeers } from "./identify/UncertainPeers.ts";
import { CoreActions } from "./act/takeStep.ts";
import { isSelfSufficient } from "./observe/decideHealth.ts";
import { decideStep, decideDelay, type Step } from "./plan/decideStep.ts";
import { nextDialAddress } from "./plan/nextDialAddress.ts";
import { isOutbound } from "./plan/describeOutbound.ts";
import { type DropFindings, PeerDrops } from "./plan/planDrop.ts";
import { type StaleConnection, StaleConnections } from "./identify/StaleConnections.ts";
import { findProblems } from "./report/findProblems.ts";
import type { PeerSelection } from "./choose/PeerSelection.ts";
import { ProblemLog } from "./report/ProblemLog.ts";

interface ApplierOptions {
  readonly core: CoreApi;
  readonly probe: PeerProbe;
  /** Chooses the peers. */
  readonly selection: Pick<PeerSelection, "choose" | "changesIn" | "differsFor">;
  /** The mounted list. A Core with config-reload reads it, whichever source the agent uses. */
  readonly mounted: { present(): MountedDocument | undefined };
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: AgentSettings;
  readonly metrics: ApplyMetrics;
  /** Called when the agent's network becomes known or changes. */
  readonly onNetwork?: (network: string) => void;
  readonly heartbeat?: Heartbeat;
  /** Events are only for people. */
  readonly events?: Pick<PodEvents, "record">;
}

/** Minimum milliseconds between two checks, and so between two steps. */
const minPause = 100;

const nothing: Step = { do: "nothing", dueIn: Infinity };

const noAddresses: ReadonlyMap<string, string> = new Map();

interface Observation {
  readonly peering: Peering;
  readonly info: CoreInfo | undefined;
  readonly unreadPeers: number;
  /** Of the targets; undefined if Core's connections are unknown. */
  readonly peers: readonly PeerStatus[] | undefined;
  readonly problems: PeeringProblems;
}

/** Without Core's connections, no step is possible, and the proof of health starts over. */
function withoutConnections(peering: Peering, { detail }: CoreFailure): Peering {
  if (peering.obstacle) return peering;
  const obstacle: Obstacle = { reason: "no-peers-answer", detail: `/peers: ${detail}` };
  return { ...peering, obstacle, health: { ...peering.health, proof: undefined } };
}

function withoutStale(
  connections: readonly CorePeer[],
  stale: readonly StaleConnection[],
): readonly CorePeer[] {
  return connections.filter((each) => !stale.some(({ connection }) => connection === each));
}

function addressesOf(targets: readonly PeerTarget[]): ReadonlySet<string> {
  const all = new Set<string>();
  for (const { addresses } of targets) for (const address of addresses) all.add(address);
  return all;
}

/**
 * Connects Core to the planned peers and verifies the result. It is level-triggered: each check reads Core's state
 * and connections, takes at most one step, and checks again, so that no step relies on outdated state. It adds
 * missing connections, and drops one only as decideDrop allows. It never bans a peer and never signals Core.
 */
export class Applier {
  readonly #options: ApplierOptions;
  readonly #changed = new Notifier();
  readonly #actions: CoreActions;
  readonly #targets: PeerTargets;
  readonly #probes: NetworkProbes;
  readonly #uncertain: UncertainPeers;
  readonly #stale: StaleConnections;
  readonly #drops: PeerDrops;
  readonly #report: ApplyReport;
  readonly #problemLog: ProblemLog;
  #last: Observation | undefined;
  #waitingFor: string | undefined;
  #streak = 0;
  #passphrase: string | undefined;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#actions = new CoreActions(options);
    const notifying = { ...options, onChange: () => this.#changed.notify() };
    this.#targets = new PeerTargets(notifying);
    this.#probes = new NetworkProbes(notifying);
    this.#uncertain = new UncertainPeers(this.#probes);
    this.#stale = new StaleConnections(notifying);
    this.#drops = new PeerDrops(options, this.#actions);
    this.#problemLog = new ProblemLog(options.log);
    this.#report = new ApplyReport(options.log, options.metrics, options.events);
  }

  /** The picture or the mounted list may have changed. */
  notify(): void {
    this.#changed.notify();
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const tasks = {
      apply: (inner: AbortSignal) => this.#loop(inner),
      targets: (inner: AbortSignal) => this.#targets.run(inner),
      stale: (inner: AbortSignal) => this.#stale.run(inner),
      networks: (inner: AbortSignal) => this.#probes.run(inner),
    };
    await runTasks(tasks, signal);
    signal.throwIfAborted();
  }

  async #loop(signal: AbortSignal): Promise<void> {
    const { clock, heartbeat } = this.#options;
    for (;;) {
      heartbeat?.beat();
      const delay = await this.look(signal);
      await clock.sleep(minPause, signal);
      await this.#changed.wait(clock, Math.max(0, delay - minPause), signal);
    }
  }

  /** Checks once and takes at most one step. Resolves with the milliseconds until the next check. */
  async look(signal: AbortSignal): Promise<number> {
    const { clock, core, selection, settings } = this.#options;
    const info = await core.info(signal);
    const answeredAt = clock.monotonic();
    if (info.ok && this.#actions.see(info.value)) {
      this.#report.restarted();
      this.#drops.restarted();
    }
    if (info.ok && info.value.network !== "") this.#passphrase = info.value.network;
    const answer = info.ok ? await core.peers(signal) : undefined;
    // Choose peers only after Core has answered, which may take a while, so that no outdated peer is dialed.
    const chosen = selection.choose();
    const assessed = this.#assess(chosen, info, answeredAt);
    this.#announce(assessed);
    const peering = answer?.ok === false ? withoutConnections(assessed, answer) : assessed;
    this.#report.health(peering);
    const connections = answer?.ok ? answer.value.connections : undefined;
    const stale = this.#findStale(peering, chosen, connections);
    const found = connections && this.#find(peering, chosen, withoutStale(connections, stale));
    const targets = found && this.#limit(peering, found, connections);
    const { nodeId } = this.#targets;
    const findings =
      info.ok && chosen && targets && !peering.obstacle
        ? { chosen, targets, connections, stale, nodeId, startedOn: info.value.startedOn }
        : undefined;
    const step = findings
      ? await this.#drops.act(findings, this.#decide(peering, findings), signal)
      : nothing;
    const { attempts } = this.#actions;
    const described = targets && describePeers(targets, (each) => attempts.at(each), clock.monotonic());
    const peers = findings ? described?.map((status) => this.#drops.explain(status)) : described;
    const problems = findProblems(
      {
        peering,
        omissions: chosen?.omissions,
        targets,
        connections: connections ?? [],
        silent: this.#uncertain.silent(),
        nodeId,
        stale,
      },
      settings,
    );
    const unreadPeers = answer?.ok ? answer.value.unread : 0;
    this.#last = { peering, info: info.ok ? info.value : undefined, unreadPeers, peers, problems };
    const isAsking = this.#uncertain.isAsking(targets ?? []);
    this.#report.look({ chosen, peering, peers, problems, isAsking, now: clock.monotonic() });
    this.#gauge(chosen);
    // An excluded address may have got another owner.
    if (peering.basis && peering.basis.excluded !== this.#uncertain.excluded()) this.notify();
    return Math.min(
      this.#plan(peering, step, peers ?? [], connections ?? []),
      this.#problemLog.see(problems, clock.monotonic()),
    );
  }

  /** The passphrase that Core last reported. It outlasts a restart of Core. */
  passphrase(): string | undefined {
    return this.#passphrase;
  }

  status(): ApplierStatus {
    const last = this.#last;
    const { health, obstacle, own, otherNetworks = 0, usurping = [], special = [] } = last?.peering ?? {};
    return {
      network: own?.network,
      core: {
        verdict: health?.verdict ?? "unknown",
        reason: obstacle?.reason ?? health?.reason ?? "unchecked",
        detail: obstacle?.detail ?? health?.detail ?? "",
        info: last?.info,
        unreadPeers: last?.unreadPeers ?? 0,
        reload: this.#actions.attempts.reload.state,
      },
      ...this.#report.progress,
      listed: last?.peering.isListed,
      ...last?.problems,
      peers: last?.peers ? withUnplanned(last.peers, last.peering.others) : [],
      nodeId: this.#targets.nodeId,
      drops: this.#drops.status(),
      otherNetworks,
      usurping: usurping.map(({ namespace, name }) => `${namespace}/${name}`),
      special: special.map(({ namespace, name, peerString }) => `${namespace}/${name} at ${peerString}`),
      lastError: this.#actions.lastError,
    };
  }

  #assess(chosen: ChosenPeers | undefined, info: CoreResult<CoreInfo>, answeredAt: number): Peering {
    const { settings } = this.#options;
    const mounted = this.#options.mounted.present()?.document.peers;
    const excluded = this.#uncertain.excluded();
    return assessPeering({ chosen, excluded, mounted, info, answeredAt }, settings, this.#last?.peering);
  }

  #announce({ own }: Peering): void {
    if (own && this.#report.isNewNetwork(own.network)) this.#options.onNetwork?.(own.network);
  }

  #findStale(
    { basis, entriesAt, obstacle, others }: Peering,
    chosen: ChosenPeers | undefined,
    connections: readonly CorePeer[] | undefined,
  ): readonly StaleConnection[] {
    if (obstacle || !basis || !connections) return this.#stale.pause();
    const podAddresses = chosen?.podAddresses ?? noAddresses;
    return this.#stale.find(connections, { others, entriesAt, podAddresses }, basis.passphrase);
  }

  #find(
    { basis, entriesAt, health, others, planned, uncertain }: Peering,
    chosen: ChosenPeers | undefined,
    connections: readonly CorePeer[],
  ): readonly PeerTarget[] {
    const { attempts } = this.#actions;
    const now = this.#options.clock.monotonic();
    const known = {
      podAddresses: chosen?.podAddresses ?? noAddresses,
      connections,
      passphrase: basis?.passphrase ?? "",
      isUnreached: (address: string): boolean => {
        const dials = attempts.dial(address);
        return dials !== undefined && haveFailed(dials, now);
      },
    };
    const addresses = new Set(planned.map(({ peerString }) => peerString));
    const found = this.#targets.find({ ...known, others, entriesAt, planned: addresses });
    const targets = this.#uncertain.admit({ ...known, uncertain, targets: found });
    this.#stale.remember(targets, known);
    return health.verdict === "healthy" ? omitUnneeded(targets) : targets;
  }

  /** Brings what is known of earlier dials up to date, and applies the limit per tenant. */
  #limit(
    { obstacle, planned: { length } }: Peering,
    targets: readonly PeerTarget[],
    connections: readonly CorePeer[],
  ): readonly PeerTarget[] {
    if (obstacle) return targets;
    const { clock, settings } = this.#options;
    const { attempts, dials } = this.#actions;
    const now = clock.monotonic();
    const planned = targets.filter((target) => target.planned && !target.isSelf);
    if (!attempts.isEmpty) {
      // A pending handshake does not reset the backoff: a peer that never authenticates has one now and then.
      const authenticated = planned.filter(({ connection }) => connection?.authenticated);
      attempts.prune(addressesOf(planned), addressesOf(authenticated), now);
    }
    if (planned.every(({ connection }) => connection)) return targets;
    dials.see(planned, connections, now);
    // A planned peer that called by itself needs no outbound slot.
    const callers = planned.filter(({ connection }) => connection?.direction === "inbound").length;
    const spare = settings.maxDialedPeers - length + callers;
    return limitTenants(targets, dials.former, { spare, namespace: settings.pod.namespace });
  }

  /** The next step, apart from drops. */
  #decide({ health, mounted }: Peering, { targets, stale }: DropFindings): Step {
    const { clock, settings } = this.#options;
    const { attempts, dials } = this.#actions;
    const { former } = dials;
    const now = clock.monotonic();
    const planned = targets.filter((target) => target.planned && !target.isSelf);
    // Core refuses a node id that it holds a connection with. Once that is gone, the peer is dialed at once.
    const blocked = planned.filter(({ peer }) =>
      stale.some(
        ({ successor, verdict }) => verdict !== "unproven" && successor?.peerString === peer.peerString,
      ),
    );
    for (const { addresses } of blocked) attempts.forget(addresses);
    const missing = planned
      .filter((target) => !target.connection && !blocked.includes(target))
      .flatMap((target) => nextDialAddress(target, attempts, stale) ?? []);
    const { verdict } = health;
    const setting = settings.reload;
    const step = decideStep({
      setting,
      verdict,
      planned: planned.length,
      missing,
      mounted,
      attempts,
      former,
      now,
    });
    if (missing.length === 0 && step.do === "nothing" && step.dueIn === Infinity) this.#actions.settled();
    return step;
  }

  #plan(
    { health, obstacle }: Peering,
    step: Step,
    peers: readonly PeerStatus[],
    connections: readonly CorePeer[],
  ): number {
    const waitingFor = obstacle?.reason ?? (health.verdict === "healthy" ? undefined : health.reason);
    this.#streak = waitingFor !== undefined && waitingFor === this.#waitingFor ? this.#streak + 1 : 0;
    this.#waitingFor = waitingFor;
    const sinceAction = this.#options.clock.monotonic() - this.#actions.lastAt;
    const dialed = peers.filter(({ direction, state }) => state === "connected" && direction === "outbound");
    const isCrowded = connections.filter(isOutbound).length > dialed.length;
    const next = decideDelay({ step, waitingFor, streak: this.#streak, peers, sinceAction, isCrowded });
    return Math.min(next, this.#options.selection.changesIn());
  }

  #gauge(chosen: ChosenPeers | undefined): void {
    const { info, peering, problems = {}, unreadPeers = 0, peers = [] } = this.#last ?? {};
    const { metrics, selection } = this.#options;
    const planned = peers.filter((peer) => peer.planned);
    const healthy = peering?.health.verdict === "healthy" && !peering.obstacle;
    // A standalone Core has no /peers.
    const isUsable = !peering?.obstacle || peering.obstacle.reason === "no-peers-answer";
    const isAlone = isUsable && planned.length === 0 && info !== undefined && isSelfSufficient(info);
    metrics.reconciled({
      healthy: healthy || isAlone,
      source: chosen?.source,
      planned: planned.length,
      connected: planned.filter(({ state }) => state === "connected").length,
      refusals: peers.flatMap(({ refusal }) => refusal?.reason ?? []),
      unread: unreadPeers,
      differs: selection.differsFor(),
      quorum: healthy ? info?.quorum : undefined,
      problems,
    });
  }
}
