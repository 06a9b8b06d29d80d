import type { AgentStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { configMapKeys } from "../../../lib/contract/names.ts";
import { networkOf } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { readList } from "./readList.ts";
import type { Rules } from "./Rules.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { ValidatorPod } from "./Validator.ts";

/** Milliseconds within which the peers of a fresh view must be planned (R1). A slow Core gets extra time. */
const planWithin = 5_000;
/** Ages in seconds: a view is certainly stale from the first, and certainly fresh up to the second. */
const [surelyStale, surelyFresh] = [75, 50];
/** Milliseconds after a view goes stale within which a newer list must be planned (R2). */
const takesOverWithin = 30_000;
/** Milliseconds that an agent waits for its first view (R4). A process's clock may run 10% fast. */
const firstView = 9_000;
/**
 * Milliseconds after a swap or a start within which a healthy Core must be asked to reload (R6). An agent checks every
 * 30 s.
 */
const reloadWithin = 45_000;
/** Tolerance for concurrent events, in milliseconds. */
const slack = 3_000;
/** An agent's grace period after a pause, in milliseconds. */
const recovery = 60_000;

/** The wall clock when true time begins. */
const epoch = Date.UTC(2026, 0, 1);

/** The state kept about one agent between checks. */
interface Observed {
  hash: string | null;
  /** Hash of the peers in use. It reveals a view that came and went between two checks. */
  used: string | undefined;
  /** Its Core's latency. */
  latency: number;
  /** Since when the view has been fresh, with `hash`, `used` and `latency` unchanged. */
  freshSince: number;
  staleSince: number | undefined;
  /** Since when it has had a view, however old. */
  syncedSince: number | undefined;
  healthySince: number | undefined;
  /** Since when it has used a list that is older than its view's proof. */
  outdatedSince: number | undefined;
}

interface Reload {
  readonly start: string;
  readonly mounted: string;
  /** True if nothing kept Core's response from reaching the agent. */
  readonly heard: boolean;
}

/** Invariants for the choice of peer source: the view, the mounted list or the last view. */
export class SourceRules {
  readonly #rules: Rules;
  readonly #now: () => number;
  readonly #observed = new WeakMap<SimulatedAgent, Observed>();
  readonly #reloads = new WeakMap<SimulatedAgent, Reload>();

  /** `now`: true time. */
  constructor(rules: Rules, now: () => number) {
    this.#rules = rules;
    this.#now = now;
  }

  /** Checks the invariants that must hold at all times. */
  check(agent: SimulatedAgent, pod: ValidatorPod): void {
    const status = agent.status();
    const observed = this.#observe(agent, pod, status);
    if (agent.process.clock.stoodStill(recovery)) return;
    this.#checkView(agent, pod, status, observed);
    this.#checkFile(agent, pod, status, observed);
    this.#checkReload(agent, pod, status, observed);
  }

  /** Called before a dial. Checks R3 for an address that no Core ever had, and R4 for any address. */
  dialing(agent: SimulatedAgent, pod: ValidatorPod, address: string, known: boolean): void {
    const { name } = agent.process;
    const { ageSeconds } = agent.status().discovery;
    const waited = this.#now() - agent.process.startedAt >= firstView || agent.process.hasFailed;
    if (ageSeconds === null) {
      if (!waited) this.#rules.violated(`${name} dials ${address} while it waits for a first picture`);
      return;
    }
    const cameLater = pod.mountedAt > this.#now() - ageSeconds * 1_000 * 1.1 - slack;
    if (!known && !cameLater)
      this.#rules.violated(`${name} dials ${address}, known from a file older than its picture alone`);
  }

  /** Called before a reload. An agent may request one for each Core start and each change of the mounted list. */
  reloading(agent: SimulatedAgent, pod: ValidatorPod): void {
    const before = this.#reloads.get(agent);
    const start = pod.core.startedOn;
    const mounted = mountedAddresses(agent, pod);
    if (mounted === undefined) return;
    const isRead = before?.start === start && before.mounted === mounted && before.heard;
    if (isRead && pod.mountedAt < this.#now() - slack)
      this.#rules.violated(`${agent.process.name} has a Core reload what it has read already`);
    // If Core restarts between the agent's check and its request, the request reaches a different process.
    const startedAt = Date.parse(start) - epoch;
    const isKnown = startedAt < this.#now() - slack && !agent.process.clock.stoodStill(slack);
    const heard = pod.core.fault === undefined && pod.coreLatency < 1_000 && isKnown;
    this.#reloads.set(agent, { start, mounted, heard });
  }

  #observe(agent: SimulatedAgent, pod: ValidatorPod, status: AgentStatus): Observed {
    const { apply, discovery, peers } = status;
    const now = this.#now();
    const observed = this.#observed.get(agent) ?? {
      hash: null,
      used: undefined,
      latency: pod.coreLatency,
      freshSince: now,
      staleSince: undefined,
      syncedSince: undefined,
      healthySince: undefined,
      outdatedSince: undefined,
    };
    this.#observed.set(agent, observed);
    const { ageSeconds, hash } = discovery;
    const isFresh = ageSeconds !== null && ageSeconds < surelyFresh;
    const { hash: used } = peers;
    const { coreLatency: latency } = pod;
    const isSame = hash === observed.hash && used === observed.used && latency === observed.latency;
    if (!isSame || !isFresh) Object.assign(observed, { hash, used, latency, freshSince: now });
    const isStale = ageSeconds !== null && ageSeconds >= surelyStale;
    observed.staleSince = isStale ? (observed.staleSince ?? now) : undefined;
    if (ageSeconds !== null) observed.syncedSince ??= now;
    const isHealthy = apply.core.verdict === "healthy";
    observed.healthySince = isHealthy ? (observed.healthySince ?? now) : undefined;
    return observed;
  }

  /** Checks R1 for an agent whose Core responds. */
  #checkView(agent: SimulatedAgent, pod: ValidatorPod, status: AgentStatus, observed: Observed): void {
    const { apply, discovery, peers } = status;
    const { ageSeconds, hash } = discovery;
    const allowed = planWithin + slack + 4 * pod.coreLatency;
    const isPlain = pod.core.running && pod.core.fault === undefined && apply.core.verdict !== "waiting";
    if (!isPlain || hash === null || ageSeconds === null || ageSeconds >= surelyFresh) return;
    if (this.#now() - observed.freshSince < allowed || !this.#answersFor(pod, allowed)) return;
    if (peers.source !== "picture" || peers.hash !== hash)
      this.#rules.violated(`${agent.process.name} does not plan what it sees, but the ${peers.source}`);
  }

  /** Checks R2 and part of R3: an agent must not use a list that was mounted before its view was last proven. */
  #checkFile(agent: SimulatedAgent, pod: ValidatorPod, status: AgentStatus, observed: Observed): void {
    const { discovery, file, peers } = status;
    const { ageSeconds } = discovery;
    const isPublished = file.revision !== "0.0";
    const since = Math.max(pod.mountedAt, observed.syncedSince ?? Infinity);
    const hadTime = this.#now() - since > planWithin + 4 * pod.coreLatency;
    if (peers.source === "file" && !isPublished && hadTime)
      this.#rules.violated(`${agent.process.name} plans a list that nobody has published`);
    if (observed.staleSince === undefined || ageSeconds === null) {
      observed.outdatedSince = undefined;
      return;
    }
    const isOlder = pod.mountedAt < this.#now() - ageSeconds * 1_100 - slack;
    observed.outdatedSince =
      peers.source === "file" && isOlder ? (observed.outdatedSince ?? this.#now()) : undefined;
    // A proof that is already old on arrival has no effect until the agent's next check.
    if (this.#now() - (observed.outdatedSince ?? Infinity) > planWithin + 4 * pod.coreLatency)
      this.#rules.violated(`${agent.process.name} plans a list from before its picture's proof`);
    if (file.hash === undefined) return;
    const now = this.#now();
    const provenAt = now - ageSeconds * 900;
    const allowed = takesOverWithin + 4 * pod.coreLatency;
    const cameLater = pod.mountedAt > provenAt + slack && now - pod.mountedAt > takesOverWithin;
    const isUsable = isPublished && file.refusal === undefined && readList(pod.mounted ?? {}).ok;
    if (!cameLater || !isUsable || now - observed.staleSince < allowed || !this.#answersFor(pod, allowed))
      return;
    if (peers.source !== "file")
      this.#rules.violated(`${agent.process.name} does not plan a list that came after its picture`);
  }

  /** R6. */
  #checkReload(agent: SimulatedAgent, pod: ValidatorPod, status: AgentStatus, observed: Observed): void {
    const { onConfigReload } = pod.core.options;
    const mounted = mountedAddresses(agent, pod);
    const { file } = status;
    if (!onConfigReload || mounted === undefined || file.refusal || observed.healthySince === undefined)
      return;
    if (status.apply.network === undefined || !this.#answersFor(pod, reloadWithin)) return;
    // Until its next check, an agent considers a restarted Core healthy.
    const startedAt = Date.parse(pod.core.startedOn) - epoch;
    const since = Math.max(pod.mountedAt, pod.presentSince, observed.healthySince, startedAt);
    const last = this.#reloads.get(agent);
    const isRead = last?.start === pod.core.startedOn && last.mounted === mounted;
    if (!isRead && this.#now() - since > reloadWithin + 4 * pod.coreLatency)
      this.#rules.violated(`${agent.process.name} does not have its Core reload what was mounted`);
  }

  /** True if Core received a `/peers` request in the last `milliseconds`. */
  #answersFor({ core }: ValidatorPod, milliseconds: number): boolean {
    const last = core.requests.findLast(({ target }) => target.startsWith("/peers"));
    return last !== undefined && last.at >= this.#now() - milliseconds;
  }
}

/** The mounted list's addresses on the pod's network, excluding the pod's own; undefined if the list is unreadable. */
function mountedAddresses(agent: SimulatedAgent, pod: ValidatorPod): string | undefined {
  const { core, ip, mounted, network } = pod;
  const { peersJson, revision } = configMapKeys;
  if (mounted?.[peersJson] === undefined || mounted[revision] === undefined) return undefined;
  const parsed = readList(mounted);
  if (!parsed.ok || core.passphrase !== network.passphrase) return undefined;
  const names = new Set([network.name, networkOf(network.passphrase)]);
  const isOwn = ({ namespace, pod: name }: Peer): boolean =>
    agent.identity.startsWith(`${namespace}/${name}/`);
  // To a validator without a label for its network, a name alone says nothing.
  const isUnnamed = agent.status().apply.network === networkOf(network.passphrase);
  const isKnown = (peer: Peer): boolean =>
    !isUnnamed || peer.networkPassphrase !== undefined || peer.network === networkOf(network.passphrase);
  return parsed.document.peers
    .filter((peer) => names.has(peer.network) && isKnown(peer) && peer.ip !== ip && !isOwn(peer))
    .map(({ peerString }) => peerString)
    .join();
}
