import assert from "node:assert/strict";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { eventually, patience } from "../time/eventually.ts";

/** Returns `accepted` or the server's error message. */
export async function outcome(work: Promise<unknown>): Promise<string> {
  try {
    await work;
    return "accepted";
  } catch (error) {
    assert.ok(error instanceof ApiError, String(error));
    return error.message;
  }
}

/** Retries, because policies take effect after a delay and read the Lease from a cache in the server. */
export async function eventuallySays(expected: RegExp, act: () => Promise<string>): Promise<void> {
  let said = "";
  const matches = async (): Promise<boolean> => expected.test((said = await act()));
  await eventually(`the server says ${expected.source}`, patience, matches).catch(() =>
    assert.match(said, expected),
  );
}
