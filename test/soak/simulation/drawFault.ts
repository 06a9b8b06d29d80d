import { coreFaults } from "./coreFaults.ts";
import { processFaults } from "./processFaults.ts";
import { storedFaults } from "./storedFaults.ts";
import { validatorChanges } from "./validatorChanges.ts";
import type { Simulation } from "./Simulation.ts";
import type { Fault } from "./Fault.ts";

type Draw = (world: Simulation) => Fault | undefined;

/** The weight of each kind of fault. */
const kinds: readonly (readonly [number, Draw])[] = [
  [8, processFaults.weather],
  [2, processFaults.outage],
  [0.5, processFaults.resourceOutage],
  [2, processFaults.expiry],
  [4, processFaults.pause],
  [3, processFaults.kill],
  [2, processFaults.terminate],
  [1, processFaults.fleet],
  [2, processFaults.reboot],
  [2, processFaults.wallClock],
  [2, processFaults.stuckMount],
  [2, processFaults.cutOff],
  [2, storedFaults.lease],
  [2, storedFaults.list],
  [1, storedFaults.copy],
  [1, storedFaults.loss],
  [1, storedFaults.unwritable],
  [2, coreFaults.answers],
  [2, coreFaults.restart],
  [2, coreFaults.stop],
  [2, coreFaults.cut],
  [2, coreFaults.unhealthy],
  [1, coreFaults.forget],
  [1, coreFaults.amnesia],
  [1, coreFaults.flap],
  [1, coreFaults.slow],
  [1, coreFaults.otherNetwork],
  [2, validatorChanges.create],
  [2, validatorChanges.delete],
  [2, validatorChanges.suspend],
  [2, validatorChanges.resume],
  [2, validatorChanges.move],
  [3, validatorChanges.restart],
  [1, validatorChanges.collapse],
  [2, validatorChanges.vanish],
  [1, validatorChanges.forceDelete],
  [0.7, validatorChanges.crd],
];

const total = kinds.reduce((sum, [parts]) => sum + parts, 0);

/** The share of faults that hit a quorum outside the cluster, in a world that has one. */
const isOutside = 0.1;

/** The next fault; undefined when there is nothing that it could affect. */
export function drawFault(world: Simulation): Fault | undefined {
  const { outside } = world.peering;
  if (outside && world.random.chance(isOutside)) return outside.drawRestart();
  let left = world.random.next() * total;
  for (const [parts, draw] of kinds) {
    left -= parts;
    if (left < 0) return draw(world);
  }
  return undefined;
}
