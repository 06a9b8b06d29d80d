import type { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { JsonValueCounter } from "../../runtime/JsonValueCounter.ts";
import { AnswerTooLargeError } from "../../runtime/AnswerTooLargeError.ts";
import type { TransportResponse } from "./Transport.ts";

/** Limits for an answer. Its size in memory depends on its bytes and on its number of values. */
export interface AnswerBounds {
  readonly bytes: number;
  /** As JsonValueCounter counts them. */
  readonly values: number;
}

/**
 * For one object. The largest object that etcd can store is a pod of 9.4 MiB of JSON (seen on 1.37 with etcd's limit
 * of 1.5 MiB, and characters that take six bytes in JSON). Only an object made to do harm has more than half a
 * million values.
 */
export const objectBounds: AnswerBounds = { bytes: 10 * 1024 * 1024, values: 500_000 };

/** For a page of several objects: a thousand slices of 4 KB. Larger pages are requested in smaller parts. */
export const pageBounds: AnswerBounds = { bytes: 4 * 1024 * 1024, values: 250_000 };

/** True if the JSON of one object exceeds the limit of values. */
export function isOverfull(json: Buffer): boolean {
  // JSON has at most one value per byte.
  if (json.length <= objectBounds.values) return false;
  const counter = new JsonValueCounter();
  counter.add(json);
  return counter.count > objectBounds.values;
}

/** Decompresses the body. Errors of the source pass through. */
function unpacked({ headers, body }: TransportResponse): Readable {
  if (headers["content-encoding"] !== "gzip") return body;
  const gunzip = createGunzip();
  body.on("error", (error) => gunzip.destroy(error));
  return body.pipe(gunzip);
}

/** The whole body. Rejects with an AnswerTooLargeError and stops reading if the body exceeds its bounds. */
export async function readBody(response: TransportResponse, bounds: AnswerBounds): Promise<Buffer> {
  const { bytes, values } = bounds;
  const counter = new JsonValueCounter();
  const chunks: Buffer[] = [];
  let counted = 0;
  let length = 0;
  try {
    for await (const chunk of unpacked(response) as AsyncIterable<Buffer>) {
      length += chunk.length;
      if (length > bytes) throw new AnswerTooLargeError(`the answer is longer than ${bytes} bytes`);
      chunks.push(chunk);
      // JSON has at most one value per byte.
      if (length > values)
        for (; counted < chunks.length; counted += 1) counter.add(chunks[counted] ?? chunk);
      if (counter.count > values)
        throw new AnswerTooLargeError(`the answer has more than ${values} JSON values`);
    }
  } finally {
    response.body.destroy();
  }
  return Buffer.concat(chunks);
}
