import { setTimeout as pass } from "node:timers/promises";
import { AuditLog } from "../../../testkit/api/control-plane/AuditLog.ts";
import type { Figure } from "../../report/Figure.ts";
import { type BenchServer, onServer } from "../server/openServer.ts";
import { changeFigures, restFigures } from "./fleetFigures.ts";
import { type CrowdOptions, measureCrowd } from "./measureCrowd.ts";
import { measurePlain } from "./measurePlain.ts";
import { ServerMeter } from "./ServerMeter.ts";
import { simulateFleet } from "./simulateFleet.ts";
import { mostValidators, documentBytes } from "./documentBytes.ts";

interface FleetSettings {
  /** Fleet sizes. Each validator has an agent. */
  readonly fleets: readonly number[];
  /** Address changes in each fleet. */
  readonly changes: number;
}

const simulated = [1_000, 10_000];

/** Maximum bytes of a ConfigMap's values (Kubernetes 1.37, ValidateConfigMap). */
const configMapLimit = 1024 * 1024;

/** Measures the load of agents and of polling pods on the API server, and how fast a change reaches the agents. */
export async function measureFleet(
  settings: FleetSettings,
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const agents of settings.fleets)
    await onFleet(controlPlane, agents, async (scene) => {
      const crowd = await measureCrowd(scene, settings, say);
      say("pods that poll");
      const plain = await measurePlain(scene);
      figures.push(...restFigures(agents, crowd, plain), ...changeFigures(agents, crowd));
    });
  for (const count of simulated) {
    say(`${count} validators in simulation`);
    figures.push(...(await simulation(count)));
  }
  const fitting = mostValidators(configMapLimit);
  return [
    ...figures,
    { part: "fleet", what: "validators that a ConfigMap holds", of: "agent", unit: "", values: [fitting] },
  ];
}

function onFleet(
  controlPlane: string,
  agents: number,
  work: (scene: CrowdOptions) => Promise<void>,
): Promise<void> {
  const measure = async (server: BenchServer): Promise<void> => {
    const meter = new ServerMeter(server);
    await work({ server, fleet: server.fleet, meter, ownBytes: await ownBytes(meter), agents });
  };
  return onServer(controlPlane, agents, measure, { auditPolicy: AuditLog.policy });
}

/** Bytes a second of the server's own Lease, over one of its renewals. */
async function ownBytes(meter: ServerMeter): Promise<number> {
  const from = await meter.read();
  await pass(10_000);
  const to = await meter.read();
  return (to.leaseBytes - from.leaseBytes) / ((to.at - from.at) / 1000);
}

async function simulation(validators: number): Promise<Figure[]> {
  const { synced, changed, outcome } = await simulateFleet(validators);
  const of = "agent";
  const what = `${validators} in memory, list ${outcome}`;
  return [
    { part: "fleet", what: `${what}, picture`, of, unit: "s", values: [synced] },
    { part: "fleet", what: `${what}, change`, of, unit: "s", values: [changed] },
    {
      part: "fleet",
      what: `list of ${validators} validators`,
      of,
      unit: "KB",
      values: [documentBytes(validators) / 1000],
    },
  ];
}
