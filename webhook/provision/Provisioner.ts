import type { LinkStatus } from "../../lib/contract/status/LinkStatus.ts";
import type { ProvisionError } from "../../lib/contract/status/ProvisionError.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { ElectionTerm } from "../../lib/kube/election/LeaderElector.ts";
import type { EventRecorder } from "../../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { planInjection } from "../inject/planInjection.ts";
import type { NamespaceLimits } from "../inject/resources/findObstacles.ts";
import { isOwn } from "./plan/ownership.ts";
import { type ProvisionMetrics, noProblems } from "./report/ProvisionMetrics.ts";
import { ListCheck } from "./survey/ListCheck.ts";
import { Surveyor } from "./survey/Surveyor.ts";
import type { WebhookSettings } from "../webhookSettings.ts";
import { AccountCheck } from "./survey/AccountCheck.ts";
import type { LinkedClusterOptions } from "./links/LinkedCluster.ts";
import { LinkedClusters } from "./links/LinkedClusters.ts";
import { ListMemory } from "./observe/ListMemory.ts";
import { findCrowdedNamespaces } from "./plan/planBindings.ts";
import { copiesWaitFor, type CopyObstacle, findCopyObstacle } from "./plan/list/planCopies.ts";
import { planProvision } from "./plan/planProvision.ts";
import { objectId } from "./plan/ProvisionAction.ts";
import type { ProvisionObservation, ProvisionSettings } from "./plan/ProvisionObservation.ts";
import { ProvisionReport } from "./report/ProvisionReport.ts";
import { ProvisionView } from "./observe/ProvisionView.ts";
import { ActionRunner } from "./write/ActionRunner.ts";
import { storeMutations } from "./write/storeMutations.ts";

export interface ProvisionerOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: Pick<WebhookSettings, "injection" | "pod" | "provisioner" | "roles">;
  readonly metrics: ProvisionMetrics;
  readonly events: Pick<EventRecorder, "record">;
  /** The API server's minor version; undefined while unknown. */
  readonly serverMinor: () => number | undefined;
  /** A namespace's rules for the resources of pods; absent: none. */
  readonly limits?: (namespace: string) => NamespaceLimits;
  /** What decides about new pods: the webhook (default), or the injection policy. */
  readonly plan?: typeof planInjection;
  readonly heartbeat?: Heartbeat;
  /** The enabled namespaces are known, or have changed. */
  readonly onNamespaces?: () => void;
  readonly connect: LinkedClusterOptions["connect"];
}

export interface ProvisionerStatus {
  readonly leading: boolean;
  /** Enabled namespaces at the last look. */
  readonly namespaces: readonly string[];
  /** Places (objectId) that objects of others take, and places that can't be written. */
  readonly foreign: readonly string[];
  readonly failed: readonly string[];
}

/** Milliseconds between two looks without a change. */
const period = 30_000;

/** Milliseconds to wait for a change's other events. */
const settle = 50;

/**
 * The controller that provides for agents: it creates the shared ConfigMap and Lease if they are missing, copies the
 * list into each enabled namespace, and binds roles to the service accounts of injected pods. It deletes copies and
 * bindings when a namespace is no longer enabled.
 *
 * It is level-triggered: after each event, and every 30 s, it compares the watched objects with the wanted ones. Writes
 * carry the observed resourceVersion or uid, so a second provisioner that still believes it leads only repeats work.
 */
export class Provisioner {
  readonly #options: ProvisionerOptions;
  readonly #settings: ProvisionSettings;
  readonly #runner: ActionRunner;
  readonly #report: ProvisionReport;
  readonly #memory = new ListMemory();
  readonly #reportedLists = new Set<string>();
  #obstacle: CopyObstacle | undefined;
  #leading = false;
  #namespaces: readonly string[] = [];
  #hasLooked = false;
  #view: ProvisionView | undefined;
  #links: LinkedClusters | undefined;

  constructor(options: ProvisionerOptions) {
    const { injection, roles } = options.settings;
    this.#options = options;
    this.#settings = { ...injection, roles, apiPorts: options.settings.provisioner.apiPorts };
    this.#runner = new ActionRunner({ ...options, peersNamespace: injection.peersNamespace });
    this.#report = new ProvisionReport(options.log, options.events);
  }

  status(): ProvisionerStatus {
    return {
      leading: this.#leading,
      namespaces: this.#namespaces,
      foreign: this.#report.foreign(),
      failed: this.#report.failed(),
    };
  }

  /** Enabled namespaces; undefined until this replica has looked at them as leader. */
  enabled(): ReadonlySet<string> | undefined {
    return this.#leading && this.#hasLooked ? new Set(this.#namespaces) : undefined;
  }

  /** The linked clusters; none while another replica leads. */
  links(): readonly LinkStatus[] {
    return this.#links?.status() ?? [];
  }

  /** What it can't read or write now, at most 100 entries; none while another replica leads. */
  errors(): readonly ProvisionError[] {
    return this.#view ? [...this.#view.errors(), ...this.#report.errors()].slice(0, 100) : [];
  }

  /** Runs until the signal aborts. Needs no fencing by the term's epoch: see above. */
  async lead(_term: ElectionTerm, signal: AbortSignal): Promise<void> {
    const { api, clock, metrics, random, settings } = this.#options;
    const changed = new Notifier();
    const podsChanged = new Notifier();
    const links = this.#openLinks(() => changed.notify());
    this.#links = links;
    const view = new ProvisionView({
      api,
      clock,
      random,
      settings: this.#settings,
      memory: this.#memory,
      links,
      namespaceSelector: settings.provisioner.namespaceSelector,
      podSelector: settings.provisioner.podSelector,
      onChange: () => changed.notify(),
      onPods: () => podsChanged.notify(),
      onFailure: (what, error) => this.#reportWatchFailure(what, error),
    });
    const surveyor = new Surveyor({
      ...this.#options,
      settings: settings.injection,
      remediation: settings.provisioner.remediation,
      lease: { namespace: settings.pod.namespace, name: settings.provisioner.lease },
      observe: () => view.observePods(),
      changed: podsChanged,
    });
    const accounts = new AccountCheck({ ...this.#options, observe: () => view.observePods() });
    const listing = new ListCheck({
      ...this.#options,
      observe: () => view.observePods(),
      list: () => this.#memory.last,
    });
    this.#view = view;
    this.#leading = true;
    this.#hasLooked = false;
    try {
      await runTasks(
        {
          "provisioner's watches": (inner) => view.run(inner),
          provisioning: (inner) => this.#provision(view, changed, inner),
          "other policies' changes": (inner) =>
            storeMutations({ api, clock, settings: this.#settings }, inner),
          surveying: (inner) => surveyor.run(inner),
          "unlisted pods": (inner) => listing.run(inner),
          "service accounts": (inner) => accounts.run(inner),
          ...(links && { "linked clusters": (inner: AbortSignal) => links.run(inner) }),
        },
        signal,
      );
    } finally {
      this.#leading = false;
      this.#links = undefined;
      this.#view = undefined;
      metrics.namespaces(0);
      metrics.problems(noProblems);
    }
  }

  #openLinks(onChange: () => void): LinkedClusters | undefined {
    const { metrics, settings } = this.#options;
    const { linkedClusters: clusters } = settings.provisioner;
    if (clusters.length === 0) return undefined;
    const { peersNamespace } = this.#settings;
    const onStatus = (links: readonly LinkStatus[]): void => metrics.links(links);
    return new LinkedClusters({ ...this.#options, clusters, peersNamespace, onChange, onStatus });
  }

  async #provision(view: ProvisionView, changed: Notifier, signal: AbortSignal): Promise<void> {
    const { clock, heartbeat } = this.#options;
    for (;;) {
      heartbeat?.beat();
      const observed = view.observe();
      if (observed) await this.#look(observed, signal);
      const copiesDue = observed ? copiesWaitFor(observed) : Infinity;
      await changed.wait(clock, Math.min(period, this.#runner.untilNext(), copiesDue), signal);
      await clock.sleep(settle, signal);
    }
  }

  async #look(observed: ProvisionObservation, signal: AbortSignal): Promise<void> {
    const { metrics, onNamespaces } = this.#options;
    const isNews = !this.#hasLooked || observed.namespaces.join() !== this.#namespaces.join();
    this.#namespaces = observed.namespaces;
    this.#hasLooked = true;
    if (isNews) onNamespaces?.();
    this.#reportForeignList(observed);
    this.#reportObstacle(findCopyObstacle(observed));
    const actions = planProvision(observed, this.#settings);
    const round = await this.#runner.run(actions, signal);
    this.#report.add(round.outcomes, new Set(actions.map(({ object }) => objectId(object))));
    this.#report.addContested(round.withheld, this.#runner.contested());
    this.#report.addCrowded(findCrowdedNamespaces(observed), this.#settings.roles.events);
    metrics.namespaces(observed.namespaces.length);
    metrics.problems(this.#report.problems());
  }

  /** Logs once that the provisioner did not create the shared ConfigMap. */
  #reportForeignList({ original }: ProvisionObservation): void {
    const { peersNamespace, peersConfigMap } = this.#settings;
    const uid = original?.metadata.uid ?? "";
    if (!original || isOwn(original, peersNamespace) || this.#reportedLists.has(uid)) return;
    this.#reportedLists.add(uid);
    this.#options.log.info(
      { event: "provision.adopted", object: `ConfigMap ${peersNamespace}/${peersConfigMap}` },
      `using ConfigMap ${peersNamespace}/${peersConfigMap}, which this provisioner did not create`,
    );
  }

  /** Logs once that the list was edited. onFailure has reported an outdated one. */
  #reportObstacle(obstacle: CopyObstacle | undefined): void {
    const { peersNamespace, peersConfigMap } = this.#settings;
    if (obstacle === "edited" && this.#obstacle !== "edited")
      this.#options.log.warn(
        { event: "provision.withheld", object: `ConfigMap ${peersNamespace}/${peersConfigMap}` },
        `ConfigMap ${peersNamespace}/${peersConfigMap} was edited: its hash or revision does not match; copies keep the last valid list until the leading agent repairs it`,
      );
    this.#obstacle = obstacle;
  }

  #reportWatchFailure(what: string, error: ApiError): void {
    this.#options.log.warn(
      { event: "provision.failed", err: error },
      `can't watch ${what}: ${error.message}; retrying, and deleting nothing meanwhile`,
    );
  }
}
