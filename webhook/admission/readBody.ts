import type { Readable } from "node:stream";
import { JsonValueCounter } from "../../lib/runtime/JsonValueCounter.ts";
import type { AdmissionLimits } from "./admissionLimits.ts";
import type { BodyBudget } from "./BodyBudget.ts";
import { UnreadBodyError } from "./UnreadBodyError.ts";

export interface ReadBodyOptions {
  readonly limits: Pick<AdmissionLimits, "body" | "values">;
  readonly budget: BodyBudget;
  /** The client's IP address. */
  readonly address: string;
}

/** A body, or why it was refused. */
export type ReadBody =
  | { readonly ok: true; readonly body: Buffer }
  | {
      readonly ok: false;
      readonly reason: "too-large" | "too-many-values" | "busy";
      readonly detail: string;
    };

type Refusal = Extract<ReadBody, { ok: false }>;

/** Bytes of memory for each chunk besides its content: a client may send one byte at a time. */
const overhead = 512;
/** Reads up to this many times the limit: the API server may send twice the limit for a pod that etcd can't store. */
const readFactor = 2;

/**
 * Passes each chunk to `take`. Rejects if the stream breaks; if `take` throws, it also stops reading. Events cost less
 * CPU time than `for await`.
 */
function readChunks(stream: Readable, take: (chunk: Buffer) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.on("end", resolve);
    stream.on("error", (cause) => {
      reject(
        new UnreadBodyError("incomplete", "the client disconnected or timed out during the body", { cause }),
      );
    });
    stream.on("data", (chunk: Buffer) => {
      try {
        take(chunk);
      } catch (error) {
        stream.pause();
        reject(error);
      }
    });
  });
}

/**
 * Reads a request's body. Reads a refused body to its end, too, and drops it: a client that is still sending would
 * otherwise see a reset instead of the response. Rejects with UnreadBodyError beyond twice the limit, or if the
 * connection ends first.
 */
export async function readBody(
  stream: Readable,
  { limits, budget, address }: ReadBodyOptions,
): Promise<ReadBody> {
  const counter = new JsonValueCounter();
  let chunks: Buffer[] = [];
  let counted = 0;
  let length = 0;
  let refusal: Refusal | undefined;
  const refuse = (reason: Refusal["reason"], detail: string): void => {
    refusal ??= { ok: false, reason, detail };
    chunks = [];
    share.release();
  };
  const share = budget.open(address, () => refuse("busy", "other bodies need the memory"));
  try {
    await readChunks(stream, (chunk) => {
      length += chunk.length;
      if (length > limits.body * readFactor)
        throw new UnreadBodyError("too-large", `the body has more than ${limits.body * readFactor} bytes`);
      if (refusal) return;
      if (length > limits.body) refuse("too-large", `the body has more than ${limits.body} bytes`);
      else if (!share.take(chunk.length + overhead)) refuse("busy", "there is no memory for the body now");
      else chunks.push(chunk);
      // A body has at most one value for each byte.
      if (length > limits.values)
        for (; counted < chunks.length; counted += 1) counter.add(chunks[counted] ?? chunk);
      if (counter.count > limits.values)
        refuse("too-many-values", `the body has more than ${limits.values} JSON values`);
    });
    return refusal ?? { ok: true, body: Buffer.concat(chunks) };
  } finally {
    share.release();
  }
}
