import { names } from "../../../lib/contract/names.ts";
import { defaultElectionTiming } from "../../../lib/kube/election/electionTiming.ts";
import { LeaderElector } from "../../../lib/kube/election/LeaderElector.ts";
import { WatchedLimits } from "../../../webhook/WatchedLimits.ts";
import { parseWebhookSettings } from "../../../webhook/webhookSettings.ts";
import { Provisioner } from "../../../webhook/provision/Provisioner.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import type { SimulatedProcess } from "./SimulatedProcess.ts";

const ignore = (): void => undefined;

/** A webhook replica's elected half, the provisioner, as a process of the simulated world. */
export class SimulatedWebhook {
  readonly process: SimulatedProcess;
  readonly provisioner: Provisioner;
  readonly elector: LeaderElector;

  constructor(process: SimulatedProcess, random: SeededRandom, uid: string) {
    const shared = { api: process.api, clock: process.clock, log: process.log };
    this.process = process;
    this.provisioner = new Provisioner({
      ...shared,
      random: random.fork(),
      metrics: {
        namespaces: ignore,
        problems: ignore,
        pods: ignore,
        validators: ignore,
        evicted: ignore,
        unlisted: ignore,
        missingAccounts: ignore,
        links: ignore,
        parameter: ignore,
      },
      events: { record: ignore },
      serverMinor: () => 37,
      limits: new WatchedLimits({ ...shared, random }),
      connect: () => {
        throw new Error("this world has one cluster");
      },
      settings: parseWebhookSettings(
        {
          AGENT_IMAGE: "agent:1",
          PEERS_NAMESPACE: names.namespace,
          POD_NAMESPACE: names.namespace,
          POD_NAME: process.name,
          POD_UID: uid,
        },
        "1.0.0",
      ),
    });
    this.elector = new LeaderElector({
      ...shared,
      random: random.fork(),
      timing: defaultElectionTiming,
      lease: { namespace: names.namespace, name: "provisioner" },
      identity: `${names.namespace}/${process.name}/${uid}`,
      create: true,
      lead: (_term, signal) => this.provisioner.lead(signal),
      onChange: ignore,
    });
  }
}
