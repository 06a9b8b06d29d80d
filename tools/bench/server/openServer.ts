import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { openPeersObjects } from "../../../testkit/api/memory/openNamespace.ts";
import { tokenConnection } from "../../../testkit/api/tokenConnection.ts";
import { NumberedValidators } from "../../../testkit/cluster/NumberedValidators.ts";
import {
  type ControlPlaneOptions,
  type RunningControlPlane,
  startControlPlane,
} from "../../../testkit/api/control-plane/startControlPlane.ts";

export interface BenchServer extends RunningControlPlane {
  readonly port: number;
  /** As the cluster's administrator. */
  readonly api: KubeApi;
  readonly fleet: NumberedValidators;
  readonly close: () => Promise<void>;
}

/** Starts a kube-apiserver with the given number of validators, an empty list and a free Lease. */
export async function openServer(
  binaries: string,
  validators: number,
  options: ControlPlaneOptions = {},
): Promise<BenchServer> {
  const started = await startControlPlane(binaries, options);
  const { url } = started.running;
  const api = new HttpKubeApi({ clock: systemClock, connection: tokenConnection(started.running) });
  const close = async (): Promise<void> => {
    api.close();
    await started.close();
  };
  const fleet = new NumberedValidators(api, "validators");
  try {
    await openPeersObjects(api, "validators");
    await fleet.create(validators);
  } catch (error) {
    await close();
    throw error;
  }
  return { ...started.running, port: Number(new URL(url).port), api, fleet, close };
}

/** Runs `measure` on a new server with this many validators, and closes the server. */
export async function onServer<T>(
  binaries: string,
  validators: number,
  measure: (server: BenchServer) => Promise<T>,
  options: ControlPlaneOptions = {},
): Promise<T> {
  const server = await openServer(binaries, validators, options);
  try {
    return await measure(server);
  } finally {
    await server.close();
  }
}
