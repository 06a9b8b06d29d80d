import { parse } from "yaml";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";

/** Applies the output of `kubectl stellar-peers link`, as `kubectl apply` does. */
export async function applyLink(api: KubeApi, printed: string): Promise<void> {
  const call = { signal: AbortSignal.timeout(30_000) };
  const secret = parse(printed) as KubeObject;
  try {
    await api.create(secret, call);
  } catch (error) {
    if (!(error instanceof ApiError && error.reason === "AlreadyExists")) throw error;
    await api.update(secret, call);
  }
}
