/**
 * Runs LeaderElector candidates for one Lease, with the agent's settings; tools/bench/peers/client-go is the client-go
 * equivalent. Each candidate prints a JSON line when it leads or follows a leader. SIGTERM stops them gracefully.
 *
 * node tools/bench/candidates/main.ts --kubeconfig FILE --namespace NS --name LEASE --identity PREFIX [--candidates N]
 */
import { once } from "node:events";
import { parseArgs } from "node:util";
import { defaultElectionTiming } from "../../../lib/kube/election/electionTiming.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { LeaderElector } from "../../../lib/kube/election/LeaderElector.ts";
import { loadKubeConnection } from "../../../lib/kube/loadKubeConnection.ts";
import { createLog } from "../../../lib/runtime/createLog.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { systemRandom as random } from "../../../lib/runtime/Random.ts";

const { values } = parseArgs({
  options: {
    kubeconfig: { type: "string" },
    namespace: { type: "string", default: "" },
    name: { type: "string", default: "" },
    identity: { type: "string", default: "" },
    candidates: { type: "string", default: "1" },
  },
});
const { kubeconfig, namespace, name, identity } = values;
const ending = new AbortController();
process.once("SIGTERM", () => ending.abort());

/** One candidate, with its own connection, as in a pod. */
async function runCandidate(candidate: string): Promise<void> {
  const api = new HttpKubeApi({ clock, connection: loadKubeConnection({ clock, kubeconfig }) });
  const elector = new LeaderElector({
    api,
    clock,
    random,
    log: createLog({ level: "error", base: { candidate }, context: () => ({}) }),
    timing: defaultElectionTiming,
    lease: { namespace, name },
    identity: candidate,
    // Agents may not create the Lease, but client-go does. The election is otherwise the same.
    create: true,
    lead: async (_term, signal) => {
      if (!signal.aborted) await once(signal, "abort");
    },
    onChange: (leadership) => {
      const leads = leadership.role === "leading";
      const follows = leadership.role === "following" ? leadership.holder : "";
      console.log(JSON.stringify({ candidate, leads, follows }));
    },
  });
  try {
    await elector.run(ending.signal);
  } catch (error) {
    if (!ending.signal.aborted) throw error;
  } finally {
    api.close();
  }
}

const count = Number(values.candidates);
await Promise.all(Array.from({ length: count }, (_, index) => runCandidate(`${identity}-${index}`)));
