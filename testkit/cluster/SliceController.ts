import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import { type ClusterPod, type EndpointSlice, objectKey, type Service } from "../../lib/kube/KubeObject.ts";
import { neverAborted } from "../api/neverAborted.ts";
import { slicesOfService } from "./slicesOfService.ts";

function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ApiError && error.status === status;
}

/**
 * Stands in for the endpoint slice controller. It watches nothing: its owner says when a Service or its pods have
 * changed. So it does not repair a slice that others edit.
 */
export class SliceController {
  readonly #api: KubeApi;
  readonly #call: { readonly signal: AbortSignal };
  /** The slices as last written, by Service. */
  readonly #written = new Map<string, readonly EndpointSlice[]>();

  constructor(api: KubeApi, signal = neverAborted) {
    this.#api = api;
    this.#call = { signal };
  }

  /** Makes the Service's slices show those of `pods` that it selects. It writes only the slices that change. */
  async sync(service: Service, pods: readonly ClusterPod[]): Promise<void> {
    if (!service.spec?.selector) return;
    const before = this.#written.get(objectKey(service)) ?? [];
    const slices = slicesOfService(service, pods);
    for (const [index, slice] of slices.entries()) {
      if (index >= before.length) await this.#create(slice);
      else if (JSON.stringify(slice) !== JSON.stringify(before[index])) await this.#update(slice);
    }
    for (const slice of before.slice(slices.length)) await this.#delete(slice);
    this.#written.set(objectKey(service), slices);
  }

  /** The slice exists if the request was repeated, or another controller wrote it. */
  async #create(slice: EndpointSlice): Promise<void> {
    await this.#api.create(slice, this.#call).catch((error: unknown) => {
      if (!hasStatus(error, 409)) throw error;
      return this.#api.update(slice, this.#call);
    });
  }

  /** The slice may be gone if the API server came back from a backup. */
  async #update(slice: EndpointSlice): Promise<void> {
    await this.#api.update(slice, this.#call).catch((error: unknown) => {
      if (!hasStatus(error, 404)) throw error;
      return this.#api.create(slice, this.#call);
    });
  }

  async #delete({ apiVersion, kind, metadata: { name = "", namespace = "" } }: EndpointSlice): Promise<void> {
    await this.#api.delete({ apiVersion, kind, namespace, name }, this.#call).catch((error: unknown) => {
      if (!hasStatus(error, 404)) throw error;
    });
  }
}
