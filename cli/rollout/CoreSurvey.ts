import { ApiError } from "../../lib/kube/ApiError.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { mapConcurrently } from "../../lib/runtime/mapConcurrently.ts";
import type { CorePorts } from "../../webhook/inject/corePorts.ts";
import { mayShareNetwork } from "../../webhook/provision/survey/podHealth.ts";
import { adminPort, describeDown } from "./coreContainer.ts";
import { type CoreReport, isBooting, isClosing, readCoreReport, reportPaths } from "./CoreReport.ts";
import type { RolloutContext } from "./RolloutApi.ts";
import { listValidators } from "./validatorPods.ts";

/** `down`: Kubernetes says that Core does not run. `unknown`: it may run, but can't be asked. */
export type CoreState =
  | { readonly state: "answers"; readonly report: CoreReport }
  | { readonly state: "down" | "terminating" | "booting" | "unknown"; readonly detail: string };

export interface Validator {
  /** `namespace/pod`. */
  readonly name: string;
  readonly pod: ClusterPod;
  readonly core: CoreState;
}

/** The validators of the cluster at one moment. */
export interface Survey {
  /** Milliseconds since 1970. */
  readonly now: number;
  readonly validators: readonly Validator[];
  /**
   * For each passphrase, the first ledger that no Core can have voted on before the last Core stopped or started. Cores
   * report a stopped validator as agreeing for two more ledgers (NUM_SLOTS_TO_CHECK_FOR_REPORTING, v27.1.0).
   */
  readonly heardSince: ReadonlyMap<string, number>;
  /** The pod of each key that was seen so far. */
  readonly names: ReadonlyMap<string, string>;
}

interface SurveyOptions {
  /** The namespace in which the user may list pods. Absent: all namespaces. */
  readonly namespace: string | undefined;
  /** The pods of the plan. Validators that are labeled with another public network are not asked. */
  readonly targets: readonly ClusterPod[];
  readonly ports: (pod: ClusterPod) => CorePorts;
}

/** Number of Cores that are asked at once. */
const concurrency = 16;

const deadline = 5_000;

/** Asks the cluster's Cores through port-forward, which reaches a pod's loopback interface with or without an agent. */
export class CoreSurvey {
  readonly #options: SurveyOptions;
  readonly #names = new Map<string, string>();
  readonly #changes = new Map<string, { readonly members: string; readonly ledger: number }>();

  constructor(options: SurveyOptions) {
    this.#options = options;
  }

  async take(context: RolloutContext): Promise<Survey> {
    const { namespace, targets } = this.#options;
    const listed = await listValidators(context, { namespace });
    const pods = listed.filter((pod) => targets.some((target) => mayShareNetwork(target, pod)));
    const validators = await mapConcurrently(pods, concurrency, async (pod) => ({
      name: objectKey(pod),
      pod,
      core: await this.#ask(pod, context),
    }));
    for (const { core, name } of validators)
      if (core.state === "answers") this.#names.set(core.report.key, name);
    const heardSince = this.#noteChanges(validators);
    return { now: context.clock.now(), validators, heardSince, names: this.#names };
  }

  #noteChanges(validators: readonly Validator[]): Survey["heardSince"] {
    const closing = validators.flatMap(({ core }) =>
      core.state === "answers" && isClosing(core.report) ? [core.report] : [],
    );
    const networks = Map.groupBy(closing, ({ network }) => network);
    for (const network of this.#changes.keys()) if (!networks.has(network)) this.#changes.delete(network);
    for (const [network, reports] of networks) {
      const members = reports.map(({ key, startedOn }) => `${key} ${startedOn}`).join();
      if (this.#changes.get(network)?.members === members) continue;
      this.#changes.set(network, { members, ledger: Math.max(...reports.map(({ ledger }) => ledger)) });
    }
    // The ledger after the last closed one may be under way already.
    return new Map([...this.#changes].map(([network, { ledger }]) => [network, ledger + 2]));
  }

  async #ask(pod: ClusterPod, { api, signal }: RolloutContext): Promise<CoreState> {
    const { namespace = "", name = "", deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) return { state: "terminating", detail: "the pod is terminating" };
    const ports = this.#options.ports(pod);
    const down = describeDown(pod, ports);
    if (down !== undefined) return { state: "down", detail: `Core does not run (${down})` };
    const port = adminPort(pod, ports);
    const get = (path: string) => api.forwardPod({ namespace, name, port }, path, { signal, deadline });
    const unknown = (why: string): CoreState => ({
      state: "unknown",
      detail: `Core can't be asked on port ${port}: ${why}`,
    });
    try {
      const info = await get(reportPaths.info);
      if (isBooting(info)) return { state: "booting", detail: "Core is booting" };
      const [quorum, transitive, peers] = await Promise.all(
        [reportPaths.quorum, reportPaths.transitive, reportPaths.peers].map(get),
      );
      const report = readCoreReport({ info, quorum, transitive, peers });
      return report ? { state: "answers", report } : unknown("its answers lack the ledger or the quorum set");
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      return unknown(error.message.slice(0, 400));
    }
  }
}
