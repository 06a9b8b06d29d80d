import { join } from "node:path";
import { lineProgress, prepareBinaries } from "../../testkit/api/control-plane/binaries.ts";
import { PlanePool } from "../../testkit/api/control-plane/PlanePool.ts";
import { startControlPlane } from "../../testkit/api/control-plane/startControlPlane.ts";
import { controlPlaneEnvironment } from "../../testkit/api/control-plane/useControlPlane.ts";

export interface SharedPlanes {
  /** Tells `useControlPlane` in each test file where they are, or why there are none. */
  readonly environment: NodeJS.ProcessEnv;
  readonly close: () => Promise<void>;
}

/** Makes the files that need a control plane skip their tests, or fail with CI=true. */
export function withoutPlanes(reason: string): SharedPlanes {
  return { environment: { [controlPlaneEnvironment.missing]: reason }, close: () => Promise.resolve() };
}

/** Starts one control plane for all files, and a pool for those that need their own. Builds it if necessary. */
export async function sharePlanes(directory: string, say: (line: string) => void): Promise<SharedPlanes> {
  const binaries = await prepareBinaries(process.env, lineProgress(say));
  if (!binaries) return withoutPlanes("no kube-apiserver: install Go 1.26, or set KUBEBUILDER_ASSETS");
  const started = await startControlPlane(binaries);
  const socket = join(directory, "planes.sock");
  const pool = await PlanePool.open(binaries, socket);
  return {
    environment: { [controlPlaneEnvironment.file]: started.file, [controlPlaneEnvironment.pool]: socket },
    close: async () => void (await Promise.all([started.close(), pool.close()])),
  };
}
