/**
 * The polling baseline: simulates several pods in this process, each with its own connection. Every 30 s, each pod
 * lists all StellarNodes, then gets each node's slice in turn for its address. List responses are compressed, as for
 * the agent. Prints each round's duration as a JSON line.
 *
 *   node tools/bench/pollers/main.ts --kubeconfig FILE --count N
 */
import { parseArgs } from "node:util";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { loadKubeConnection } from "../../../lib/kube/loadKubeConnection.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";

const period = 30_000;
const { values } = parseArgs({
  options: { kubeconfig: { type: "string" }, count: { type: "string", default: "1" } },
});
const { signal } = new AbortController();
const count = Number(values.count);

async function readAddresses(api: HttpKubeApi): Promise<void> {
  const nodes = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" };
  const slice = { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" };
  const { items } = await api.list<KubeObject>(nodes, { signal });
  for (const { metadata } of items) {
    const { name, namespace = "" } = metadata;
    await api.get<KubeObject>({ ...slice, namespace, name: `${name}-x1` }, { signal });
  }
}

async function poll(index: number): Promise<void> {
  const api = new HttpKubeApi({
    clock,
    connection: loadKubeConnection({ clock, kubeconfig: values.kubeconfig }),
  });
  // Pods start at different times.
  let next = performance.now() + (index / count) * period;
  for (;;) {
    await clock.sleep(next - performance.now(), signal);
    const began = performance.now();
    await readAddresses(api);
    console.log(JSON.stringify({ poller: index, seconds: (performance.now() - began) / 1000 }));
    next = Math.max(next + period, performance.now());
  }
}

await Promise.all(Array.from({ length: count }, (_, index) => poll(index)));
