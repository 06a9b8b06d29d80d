import { makeReview, openHandler } from "../handler/openHandler.ts";
import { openReconcile } from "./openReconcile.ts";

/** Prints the bytes that one call allocates. The arguments give the operation and its size; see countAllocations. */

const calls = 500;

function openReview(podBytes: number): () => unknown {
  const handler = openHandler();
  const body = makeReview(podBytes);
  return () => JSON.stringify(handler.answer(body).body);
}

const [what, size] = process.argv.slice(2);

const call = what === "look" ? openReconcile(Number(size)) : openReview(Number(size));

async function callOften(): Promise<void> {
  for (let count = 0; count < calls; count += 1) await call();
}

const { gc } = globalThis;

if (!gc) throw new Error("to be run with --expose-gc");

await callOften();

gc();

const before = process.memoryUsage().heapUsed;

await callOften();

console.log(Math.round((process.memoryUsage().heapUsed - before) / calls));
