/**
 * Runs several agents in one process, each with its own connection and a Core that does not answer. Prints a line of
 * JSON when an agent gets its first view, sees a change or becomes leader.
 *
 *   node tools/bench/agents/main.ts --kubeconfig FILE --pods NAME,NAME
 */
import { parseArgs } from "node:util";
import { keptFields } from "../../../agent/keptFields.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { loadKubeConnection } from "../../../lib/kube/loadKubeConnection.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { RunningAgent } from "../../../testkit/programs/RunningAgent.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { MilestoneLog } from "./MilestoneLog.ts";

const { values } = parseArgs({
  options: {
    kubeconfig: { type: "string" },
    pods: { type: "string", default: "" },
  },
});

for (const pod of values.pods.split(",")) {
  const agent = new RunningAgent({
    api: new HttpKubeApi({
      clock,
      keep: keptFields,
      connection: loadKubeConnection({ clock, kubeconfig: values.kubeconfig }),
    }),
    identity: `validators/${pod}/uid-of-${pod}`,
    peers: "stellar-system",
    log: new MilestoneLog(pod, (milestone) => console.log(JSON.stringify(milestone))),
  });
  // Each start lists all validators: too many at once would miss their deadlines.
  await eventually(`${pod} has its view`, 120_000, () => agent.synced());
}
