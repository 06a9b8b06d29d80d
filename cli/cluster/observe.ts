import { ApiError } from "../../lib/kube/ApiError.ts";

/** The result of a read: a value, a confirmed absence, or unknown. */
export type Observed<T> =
  | { readonly state: "seen"; readonly value: T }
  | { readonly state: "absent" }
  | { readonly state: "unknown"; readonly detail: string };

/**
 * Maps a 404 to `absent` and a 403 to `unknown`, so that other reads can continue. Rejects on any other error, which
 * means that the cluster can't be read at all.
 */
export async function observe<T>(call: Promise<T>): Promise<Observed<T>> {
  try {
    return { state: "seen", value: await call };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 404) return { state: "absent" };
    if (error.status === 403) return { state: "unknown", detail: error.message };
    throw error;
  }
}

/** The objects of a list; none if it is absent or can't be read. */
export function seenItems<T>(observed: Observed<readonly T[]>): readonly T[] {
  return observed.state === "seen" ? observed.value : [];
}
