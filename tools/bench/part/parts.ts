import { join } from "node:path";
import {
  type BinarySet,
  lineProgress,
  prepareBinaries,
} from "../../../testkit/api/control-plane/binaries.ts";
import { measureAgent } from "../agent/measureAgent.ts";
import { measureAllocations } from "../allocations/countAllocations.ts";
import { measureBundles } from "../bundles/measureBundles.ts";
import { measureCli } from "../cli/measureCli.ts";
import { measureConnect } from "../connect/measureConnect.ts";
import { measureDelays } from "../delays/measureDelays.ts";
import { measureFence } from "../delays/measureFence.ts";
import { measureNamespaces } from "../delays/measureNamespaces.ts";
import { measureElection } from "../election/measureElection.ts";
import type { Figure } from "../../report/Figure.ts";
import { tables } from "../../report/tables.ts";
import { measureFleet } from "../fleet/measureFleet.ts";
import { measureGrowth } from "../growth/measureGrowth.ts";
import { measureInjection } from "../injection/measureInjection.ts";
import { measureInputs } from "../inputs/measureInputs.ts";
import { clientGo, configReloader, controllerRuntime } from "../peers/binaries.ts";
import { preparePepr } from "../peers/preparePepr.ts";
import { measureRollout } from "../rollout/measureRollout.ts";
import { measureScale } from "../scale/measureScale.ts";
import { onControlPlane } from "../server/onControlPlane.ts";
import type { Settings } from "../settings.ts";
import { measureWebhook } from "../webhook/measureWebhook.ts";

export const say = (line: string): void => console.error(`# ${line}`);

/** The folder of these programs, by default the control plane's. Builds them if they are not in the cache. */
async function built(set?: BinarySet): Promise<string> {
  const folder = await prepareBinaries(process.env, lineProgress(say), set);
  if (folder === undefined) throw new Error("this part needs programs that are built with Go; install Go");
  return folder;
}

/** Builds or finds what a part needs, and returns the measurement. */
type Part = () => Promise<(settings: Settings) => Promise<readonly Figure[]>>;

function withControlPlane(
  measure: (settings: Settings, folder: string, report: typeof say) => Promise<readonly Figure[]>,
): Part {
  return async () => {
    const folder = await built();
    return (settings) => measure(settings, folder, say);
  };
}

/** The parts that run unless others are named: those whose figures the documentation gives. */
export const usualParts = [...Object.keys(tables), "fence"];

/** In the order of a run with `--all`: the parts with aims come first. */
export const parts: Readonly<Record<string, Part>> = {
  agent: async () => {
    const reloader = join(await built(configReloader), "prometheus-config-reloader");
    const controlPlane = await built();
    return (settings) => measureAgent(settings, { controlPlane, reloader }, say);
  },
  webhook: async () => {
    const places = {
      controlPlane: await built(),
      controllerRuntime: await built(controllerRuntime),
      pepr: await preparePepr(process.env),
    };
    return (settings) => measureWebhook(settings, places, say);
  },
  scale: withControlPlane(measureScale),
  bundles: async () => measureBundles,
  allocations: async () => measureAllocations,
  inputs: async () => async () => measureInputs(),
  cli: async () => measureCli,
  rollout: async () => async () => measureRollout(),
  injection: withControlPlane(measureInjection),
  fence: withControlPlane((settings, folder) =>
    onControlPlane(folder, (plane) => measureFence(plane, settings)),
  ),
  connect: withControlPlane(measureConnect),
  election: async () => {
    const peer = join(await built(clientGo), "client-go-candidates");
    const controlPlane = await built();
    return (settings) => measureElection(settings, { controlPlane, peer }, say);
  },
  growth: withControlPlane(measureGrowth),
  fleet: withControlPlane(measureFleet),
  namespaces: withControlPlane((settings, folder) => measureNamespaces(folder, settings, say)),
  delays: withControlPlane((settings, folder) =>
    onControlPlane(folder, (plane) => measureDelays(plane, settings, say)),
  ),
};
