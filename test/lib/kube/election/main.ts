/**
 * Runs a candidate in its own process, for tests that pause or kill it: `node main.ts NAMESPACE IDENTITY`, with
 * KUBECONFIG. Prints `leads EPOCH` when it leads, and `ended` when its work is aborted.
 */
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import { loadKubeConnection } from "../../../../lib/kube/loadKubeConnection.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { Candidate } from "../../../../testkit/programs/Candidate.ts";

const [namespace = "", identity = ""] = process.argv.slice(2);
const connection = loadKubeConnection({ clock, kubeconfig: process.env["KUBECONFIG"] });
new Candidate({
  api: new HttpKubeApi({ connection, clock }),
  clock,
  identity,
  lease: { namespace, name: "election" },
  work: async ({ epoch }, signal) => {
    console.log(`leads ${epoch}`);
    await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    console.log("ended");
  },
}).start();
