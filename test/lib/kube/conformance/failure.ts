import assert from "node:assert/strict";
import { ApiError } from "../../../../lib/kube/ApiError.ts";

/** Returns the ApiError that `work` rejects with. Any other outcome fails the test. */
export async function failure(work: Promise<unknown>): Promise<ApiError> {
  const error = await work.then(
    () => undefined,
    (error: unknown) => error,
  );
  assert.ok(error instanceof ApiError, `expected an ApiError, not ${String(error)}`);
  return error;
}
