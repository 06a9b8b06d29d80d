/**
 * The load generator for `npm run bench -- webhook`: a separate process that keeps requests in flight on the given
 * number of connections and prints a LoadResult as JSON.
 */
import { readFile } from "node:fs/promises";
import { parseArgs } from "node:util";
import { quantile } from "../../../report/summarize.ts";
import { LoadConnection } from "./LoadConnection.ts";
import type { LoadResult } from "../runLoad.ts";

const text = { type: "string", default: "" } as const;
const { values } = parseArgs({
  options: { port: text, path: text, ca: text, body: text, connections: text, warm: text, seconds: text },
});

const body = await readFile(values.body);
const target = { port: Number(values.port), path: values.path, ca: await readFile(values.ca, "utf8") };
const connections = await Promise.all(
  Array.from({ length: Number(values.connections) }, () => LoadConnection.open(target, body)),
);

const first = await connections[0]?.call();
if (first?.status !== 200 || !first.body.includes('"patch"'))
  throw new Error(`no patch: ${first?.status} ${first?.body.toString("utf8", 0, 500)}`);
const length = first.body.length;

/**
 * Calls once more on a new connection if the server has closed this one, as the API server would. Node closes a
 * connection after 5 s without a request, and an overloaded pepr may not read one for that long.
 */
async function call(index: number): ReturnType<LoadConnection["call"]> {
  const answer = await connections[index]?.call().catch(() => undefined);
  if (answer) return answer;
  connections[index]?.close();
  const reopened = await LoadConnection.open(target, body);
  connections[index] = reopened;
  return reopened.call();
}

/** Sends requests back to back until `end`, and returns their durations in milliseconds. */
async function callUntil(end: number, index: number): Promise<number[]> {
  const took: number[] = [];
  for (let start = performance.now(); start < end;) {
    const answer = await call(index);
    const now = performance.now();
    // The same review gets the same response, except for the order of the patch operations.
    if (answer.status !== 200 || answer.body.length !== length)
      throw new Error(`another answer: ${answer.status} ${answer.body.toString("utf8", 0, 500)}`);
    took.push(now - start);
    start = now;
  }
  return took;
}

async function all(seconds: number): Promise<{ took: Float64Array; seconds: number }> {
  const start = performance.now();
  const end = start + seconds * 1000;
  const took = await Promise.all(connections.map((_, index) => callUntil(end, index)));
  return { took: Float64Array.from(took.flat()), seconds: (performance.now() - start) / 1000 };
}

const warm = await all(Number(values.warm));
const before = process.cpuUsage();
const { took, seconds } = await all(Number(values.seconds));
const spent = process.cpuUsage(before);
for (const connection of connections) connection.close();
took.sort();
const result: LoadResult = {
  callsPerSecond: took.length / seconds,
  allCalls: warm.took.length + took.length,
  p50: quantile(took, 0.5),
  p99: quantile(took, 0.99),
  p999: quantile(took, 0.999),
  busy: (spent.user + spent.system) / 1e6 / seconds,
};
console.log(JSON.stringify(result));
