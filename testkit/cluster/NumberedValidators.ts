import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { labels } from "../../lib/contract/names.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { objects } from "../fixtures/objects.ts";
import { neverAborted } from "../api/neverAborted.ts";
import { SliceController } from "./SliceController.ts";
import { podOf, runningPod, serviceOf } from "./workloads.ts";

/**
 * Validators v0, v1 and so on as agents see them: StellarNodes, and the slices of a Service for each. No pod exists.
 */
export class NumberedValidators {
  /** If no endpoint names a pod, every agent is a candidate, as in a fleet of up to seven. */
  namesPods = true;
  readonly #api: KubeApi;
  readonly #namespace: string;
  readonly #slices: SliceController;

  constructor(api: KubeApi, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
    this.#slices = new SliceController(api);
  }

  /** Creates validators v0 to v(COUNT-1), skipping the first `from`, which already exist. */
  async create(count: number, from = 0): Promise<void> {
    const indices = Readable.from(Array.from({ length: count - from }, (_, index) => from + index));
    await indices.forEach(
      async (index: number) => {
        await this.#api.create(this.#node(index), { signal: neverAborted });
        await this.move(index, 0);
      },
      { concurrency: 16 },
    );
  }

  /** The pods of validators v0 to v(COUNT-1), in the order in which their agents become candidates. */
  pods(count: number): readonly string[] {
    const rank = (pod: string): string => hash("sha256", `${this.#namespace}/${pod}`);
    const pods = Array.from({ length: count }, (_, index) => `v${index}-0`);
    return pods.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
  }

  /** Gives one validator's pod a new address. */
  async move(index: number, generation: number): Promise<string> {
    const node = this.#node(index);
    const ip = this.address(index, generation);
    const pod = podOf(node);
    const { name: _name, ...unnamed } = pod.metadata;
    const service = serviceOf(node, { labels: { [labels.nodeType]: "Validator" } });
    await this.#slices.sync(service, [
      runningPod(this.namesPods ? pod : { ...pod, metadata: unnamed }, { ip }),
    ]);
    return ip;
  }

  address(index: number, generation: number): string {
    return fleetAddress(index, generation);
  }

  #node(index: number): KubeObject {
    return objects.node(`v${index}`, { namespace: this.#namespace });
  }
}

/** The IP address of validator vINDEX after it has moved `generation` times. */
export function fleetAddress(index: number, generation: number): string {
  return `10.${generation}.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}
