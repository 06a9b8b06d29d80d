import { hash } from "node:crypto";
import { Readable } from "node:stream";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { objects } from "../fixtures/objects.ts";
import { neverAborted } from "../api/neverAborted.ts";

const { node, slice, endpoint } = objects;

/** The operator puts this label on its Services. */
const labels = { "stellar.org/node-type": "Validator" };

/** StellarNodes and their slices on a real API server, as the operator and kube-controller-manager write them. */
export class NumberedValidators {
  /** If no endpoint names a pod, every agent is a candidate, as in a fleet of up to seven. */
  namesPods = true;
  readonly #api: KubeApi;
  readonly #namespace: string;

  constructor(api: KubeApi, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
  }

  /** Creates validators v0 to v(COUNT-1), skipping the first `from`, which already exist. */
  async create(count: number, from = 0): Promise<void> {
    const shape = { namespace: this.#namespace };
    const indices = Readable.from(Array.from({ length: count - from }, (_, index) => from + index));
    await indices.forEach(
      async (index: number) => {
        const name = `v${index}`;
        await this.#api.create<KubeObject>(node(name, shape), deadline());
        await this.#api.create<KubeObject>(
          slice(name, [this.#endpoint(index, 0)], { ...shape, labels }),
          deadline(),
        );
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
    const reference = {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      namespace: this.#namespace,
    };
    const body = { endpoints: [this.#endpoint(index, generation)] };
    const name = `v${index}-x1`;
    await this.#api.patch({ ...reference, name }, { type: "merge", body }, deadline());
    return this.address(index, generation);
  }

  #endpoint(index: number, generation: number): unknown {
    return endpoint(this.address(index, generation), this.namesPods ? { pod: `v${index}-0` } : {});
  }

  address(index: number, generation: number): string {
    return fleetAddress(index, generation);
  }
}

/** The IP address of validator vINDEX after it has moved `generation` times. */
export function fleetAddress(index: number, generation: number): string {
  return `10.${generation}.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}

function deadline(): { readonly signal: AbortSignal } {
  return { signal: neverAborted };
}
