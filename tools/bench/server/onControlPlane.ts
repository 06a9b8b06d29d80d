import { startControlPlane } from "../../../testkit/api/control-plane/startControlPlane.ts";
import {
  type ControlPlane,
  openControlPlane,
  readMinorVersion,
} from "../../../testkit/api/control-plane/useControlPlane.ts";

/** Runs `measure` on a new, empty kube-apiserver, so that it can use the test kit. */
export async function onControlPlane<T>(
  binaries: string,
  measure: (control: ControlPlane) => Promise<T>,
): Promise<T> {
  const { running, close } = await startControlPlane(binaries);
  try {
    return await measure(
      openControlPlane(running, { prefix: "bench", minor: await readMinorVersion(running), close }),
    );
  } finally {
    await close();
  }
}
